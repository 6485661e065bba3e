// `npm run install-cli`, and the package that it installs for users of Node 20, 24 and 26.
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join, resolve } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { $, type Shell } from 'zx'
import { shellLine } from '../../sdk/shell-line.ts'

const folder = mkdtempSync(join(tmpdir(), 'trellis-install-cli-'))
const project = join(folder, 'project')
/** 20.19 is the oldest on which Vitest 4 runs. The tests themselves run on Node 26. */
const olderVersions = ['20.19.0', '24.24.0']
const binOf = (version: string): string =>
  olderVersions.includes(version) ? join(folder, `node_modules/node-${version}/bin`) : dirname(process.execPath)

/** Returns the shell of a user who has that Node, and whose compilers fail. */
function shellWith(version: string, more: NodeJS.ProcessEnv = {}) {
  const system = process.env.PATH!.split(delimiter).filter(entry => !entry.includes('node_modules'))
  const own = Object.entries(process.env).filter(([name]) => !/^(VITEST|NODE_(?!EXTRA)|npm_(?!config_))/.test(name))
  const env = {
    ...Object.fromEntries(own),
    PATH: [binOf(version), join(folder, 'compilers'), ...system].join(delimiter),
    NO_COLOR: '1',
    TRELLIS_HOME: join(folder, 'state'),
    XDG_CACHE_HOME: join(folder, 'cache'),
    ...more,
  }
  return $({ cwd: project, env, quiet: true, stdio: ['ignore', 'pipe', 'pipe'] })
}

/** Runs the script as `npm run` does, but without its `npm ci`, which would replace the packages of the running tests. */
async function installCli(run: Shell, ...args: string[]): Promise<string> {
  const { scripts } = JSON.parse(readFileSync('package.json', 'utf8'))
  const script = `${/^node tools\/setup\.mjs && (.*)/.exec(scripts['install-cli'])![1]} ${shellLine(...args)}`
  return (await run({ cwd: '.' })`npm exec --call ${script}`).stdout
}

beforeAll(async () => {
  for (const name of ['project', 'compilers']) mkdirSync(join(folder, name))
  for (const name of ['cc', 'gcc', 'c++', 'g++']) symlinkSync('/bin/false', join(folder, 'compilers', name))
  const nodes = olderVersions.map(version => `node-${version}@npm:node-linux-${process.arch}@${version}`)
  await $({ quiet: true })`npm install --prefix ${folder} --no-bin-links --no-audit --prefer-offline ${nodes}`
  const scripts = { version: 'node --version', test: 'node node_modules/vitest/vitest.mjs run' }
  writeFileSync(join(project, 'package.json'), JSON.stringify({ type: 'module', scripts }))
  await installCli(shellWith('20.19.0'), '--project', project)

  symlinkSync(resolve('node_modules/vitest'), join(project, 'node_modules/vitest'))
  cpSync(join(project, 'node_modules/trellis/examples/tutorial'), project, { recursive: true })
  const noteVersion = `;(await import('node:fs')).writeFileSync(${JSON.stringify(join(folder, 'of-client'))}, process.version)`
  appendFileSync(join(project, 'client.mjs'), noteVersion)
  writeFileSync(
    join(project, 'net.test.js'),
    `import { judge } from 'trellis'
import { startInTest } from 'trellis/vitest'
import { expect, test } from 'vitest'
test('a testnet', { timeout: 120_000 }, async context => {
  await startInTest(context, 'testnet.yaml')
  expect(await judge('run.json')).toPass()
})`,
  )
  await $`gzip -dc test/clients/records/cometbft-halves.json.gz > ${join(project, 'run.json')}`
}, 600_000)
afterAll(() => rmSync(folder, { recursive: true, force: true }))

describe.each([...olderVersions, process.versions.node])('in a project on Node %s', { timeout: 180_000 }, version => {
  const run = shellWith(version)

  test('the command judges a run, and the scripts of the project keep their Node', async () => {
    expect(await run`node_modules/.bin/trellis chaos judge run.json`.text()).toContain('Passed')
    expect(await run`node node_modules/trellis/dist/trellis.js chaos judge run.json`.text()).toContain('Passed')
    expect(existsSync(join(project, 'node_modules/.bin/node'))).toBe(false)
    expect(await run`npm run --silent version`.text()).toBe(`v${version}\n`)
  })

  test('the library starts a testnet from Vitest, whose clients keep their Node', async () => {
    await run`npm test`
    expect(readFileSync(join(folder, 'of-client'), 'utf8')).toBe(`v${version}`)
  })
})

test('`trellis check` names the faults that work without a compiler, and how to get a client', async () => {
  const { stdout } = await shellWith('20.19.0')({ nothrow: true })`node_modules/.bin/trellis check -o json`
  expect(JSON.parse(stdout)).toEqual(
    expect.arrayContaining([
      ...['powerLoss', 'disk faults', 'clock faults'].map(name => expect.objectContaining({ name, state: 'ok' })),
      expect.objectContaining({
        name: 'cosmos',
        state: 'without',
        fix: expect.stringContaining('trellis fetch cosmos'),
      }),
    ]),
  )
})

test('without the package of its platform, the command says what to do', async () => {
  const alone = join(folder, 'alone')
  cpSync(join(project, 'node_modules/trellis'), alone, { recursive: true })
  const { exitCode, stderr } = await shellWith('24.24.0')({ nothrow: true })`${join(alone, 'bin/trellis')} --version`
  expect([exitCode, stderr]).toEqual([3, expect.stringMatching(/trellis-linux-\w+ is missing.*or install Node 26/)])
})

test("where npm's global folder cannot be written, it installs below ~/.local", { timeout: 300_000 }, async () => {
  const home = join(folder, 'home')
  const [cache, userconfig] = await Promise.all(
    ['cache', 'userconfig'].map(async name => (await $`npm config get ${name}`).stdout.trim()),
  )
  // Not even root may write to /proc/sys.
  const npm = { prefix: '/proc/sys', cache, userconfig }
  const settings = Object.fromEntries(Object.entries(npm).map(([name, value]) => [`npm_config_${name}`, value]))
  const run = shellWith('20.19.0', { HOME: home, ...settings })
  const line = /export PATH=.*/.exec(await installCli(run))![0]
  const found = await run`sh -c ${`${line}; command -v trellis; command -v kubectl-trellis; node --version`}`
  expect(found.lines()).toEqual([
    join(home, '.local/bin/trellis'),
    join(home, '.local/bin/kubectl-trellis'),
    'v20.19.0',
  ])
  // `trellis install` builds the images there.
  expect(readFileSync(join(home, '.local/lib/node_modules/trellis/dist/clone'), 'utf8')).toBe(resolve('.'))
})
