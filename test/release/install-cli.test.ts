// `npm run install-cli`, the package that it installs, and the error that an older Node gets.
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join, resolve } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { $, type Shell } from 'zx'
import { shellLine } from '../../foundation/text/command-line.ts'

const folder = mkdtempSync(join(tmpdir(), 'trellis-install-cli-'))
const project = join(folder, 'project')
const OLD_VERSION = '20.19.0'
const oldBin = join(folder, 'node_modules/old-node/bin')
const ownBin = dirname(process.execPath)

/** Returns the shell of a user who has the Node in that folder, and whose compilers fail. */
function shellWith(nodeFolder: string, more: NodeJS.ProcessEnv = {}) {
  const system = process.env.PATH!.split(delimiter).filter(entry => !entry.includes('node_modules'))
  const own = Object.entries(process.env).filter(([name]) => !/^(VITEST|NODE_(?!EXTRA)|npm_(?!config_))/.test(name))
  const env = {
    ...Object.fromEntries(own),
    PATH: [nodeFolder, join(folder, 'compilers'), ...system].join(delimiter),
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
  const oldNode = `old-node@npm:node-linux-${process.arch}@${OLD_VERSION}`
  await $({ quiet: true })`npm install --prefix ${folder} --no-bin-links --no-audit --prefer-offline ${oldNode}`
  const scripts = { test: 'node node_modules/vitest/vitest.mjs run' }
  writeFileSync(join(project, 'package.json'), JSON.stringify({ type: 'module', scripts }))
  await installCli(shellWith(ownBin), '--project', project)

  symlinkSync(resolve('node_modules/vitest'), join(project, 'node_modules/vitest'))
  cpSync(join(project, 'node_modules/trellis/examples/tutorial'), project, { recursive: true })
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

test('the command judges a run', { timeout: 180_000 }, async () => {
  expect(await shellWith(ownBin)`node_modules/.bin/trellis chaos judge run.json`.text()).toContain('Passed')
})

test('the library starts a testnet from Vitest', { timeout: 180_000 }, async () => {
  await shellWith(ownBin)`npm test`
})

test('`trellis check` names the faults that work without a compiler, and how to get a client', async () => {
  const { stdout } = await shellWith(ownBin)({ nothrow: true })`node_modules/.bin/trellis check -o json`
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

const callLibrary = `import { judge } from 'trellis'
await judge('run.json').catch(error => { console.error('✗', error.message); process.exit(3) })`

test.each([
  ['the setup of a clone', ['node', resolve('tools/setup.mjs')]],
  ['the command of a clone', [resolve('bin/trellis'), '--version']],
  ['the installed command', ['node_modules/.bin/trellis', '--version']],
  ['the library', ['node', '--input-type=module', '--eval', callLibrary]],
])('on an older Node, %s says which version it needs', async (_, command) => {
  expect(await shellWith(oldBin)({ nothrow: true })`${command}`).toMatchObject({
    exitCode: 3,
    stderr: `✗ Trellis needs Node 26 or newer, but this is v${OLD_VERSION}; install it from https://nodejs.org\n`,
  })
})

test('the command runs on the Node that TRELLIS_NODEJS names', async () => {
  const run = shellWith(oldBin, { TRELLIS_NODEJS: process.execPath })
  expect(await run`node_modules/.bin/trellis chaos judge run.json`.text()).toContain('Passed')
})

test("where npm's global folder cannot be written, it installs below ~/.local", { timeout: 300_000 }, async () => {
  const home = join(folder, 'home')
  const [cache, userconfig] = await Promise.all(
    ['cache', 'userconfig'].map(async name => (await $`npm config get ${name}`).stdout.trim()),
  )
  // Not even root may write to /proc/sys.
  const npm = { prefix: '/proc/sys', cache, userconfig }
  const settings = Object.fromEntries(Object.entries(npm).map(([name, value]) => [`npm_config_${name}`, value]))
  const run = shellWith(ownBin, { HOME: home, ...settings })
  const line = /export PATH=.*/.exec(await installCli(run))![0]
  const found = await run`sh -c ${`${line}; command -v trellis; command -v kubectl-trellis`}`
  expect(found.lines()).toEqual([join(home, '.local/bin/trellis'), join(home, '.local/bin/kubectl-trellis')])
  // `trellis install` builds the images there.
  expect(readFileSync(join(home, '.local/lib/node_modules/trellis/dist/clone'), 'utf8')).toBe(resolve('.'))
})
