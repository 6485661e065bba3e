// @module-tag full
// @module-tag judging
// `init` on Compose projects in real Docker, and runs on the files that it writes, without any edit.
import { cpSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { parseAllDocuments } from 'yaml'
import type { Verdict } from '../../api/results/verdict.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { exampleOf } from '../guide-examples.ts'
import { commandLine, experimentYaml } from '../local/command-line.ts'
import { enginePrograms, startEngine, type TestEngine } from './engines.ts'
import { testImage } from './images.ts'

const programs = await enginePrograms()
if ('missing' in programs) console.warn(`skipped: ${programs.missing}`)

const repository = join(import.meta.dirname, '../..')
const BROKEN_QUORUM = '1'

/**
 * Returns a project with two chains of the stand-in. The first has a broken quorum, its blocks name no producer, and
 * `watcher` says that it is mining. The second has the headers of QBFT. Its nodes have another key for their peers, so only
 * a file shows which one validates.
 */
function twoChains(image: string, program: string) {
  const recorded = JSON.parse(readFileSync(join(repository, 'test/fixtures/sealed-headers.json'), 'utf8'))
  const { validator, first } = recorded['GoQuorum with QBFT']
  const HEADER = JSON.stringify({ ...first, logsBloom: `0x${'00'.repeat(256)}` })
  const common = { image, user: 'root', volumes: [`${program}:/chain.mjs:ro`, 'keys:/keys'] }
  const chain = (names: string[], settingsOf: (name: string) => object = () => ({})) =>
    names.map(name => {
      const peers = names.flatMap(other => (other === name ? [] : `${other}:30303`)).join()
      const entrypoint = ['node', '/chain.mjs', name, '0.0.0.0', '30303', '8545', peers, BROKEN_QUORUM]
      return [name, { ...common, entrypoint, ...settingsOf(name) }]
    })
  const sealed = (name: string) => ({
    environment: { HEADER, KEY_FILE: `/keys/${name}`, NODE_ADDRESS: `0x${name.slice(-1).repeat(40)}` },
    depends_on: { setup: { condition: 'service_completed_successfully' } },
  })
  const writeKeys = `echo ${'12'.repeat(32)} > /keys/root1; echo ${validator} > /keys/root2`
  const services = Object.fromEntries([
    ['setup', { ...common, entrypoint: ['sh', '-c', writeKeys] }],
    ...chain(['validator1', 'validator2', 'watcher']),
    ...chain(['root1', 'root2'], sealed),
  ])
  return { services, volumes: { keys: {} } }
}

describe.skipIf('missing' in programs)('the file that `init` writes', () => {
  let own: TestEngine
  beforeAll(async () => {
    own = await startEngine()
  })
  afterAll(() => own?.stop())

  function newCommandLine(env: NodeJS.ProcessEnv = {}) {
    const cli = commandLine({ ...own.env, ...env })
    onTestFinished(() => cli.remove())
    return cli
  }

  test('tests safety, durability, a wipe and the workload of CometBFT', async () => {
    const cli = newCommandLine({ IMAGE: await testImage(own.engine, 'cometbft-alpine') })
    const file = join(own.shared, 'comet/compose.yaml')
    mkdirSync(join(own.shared, 'comet/build'), { recursive: true })
    cpSync(join(repository, 'examples/compose/compose.yaml'), file)
    const written = await cli.run('init', '--from', file)
    expect(written.code, written.stderr).toBe(0)
    for (const check of ['forks', 'state', 'validators', 'durability', 'wipe', 'workload'])
      expect(written.stdout).toMatch(new RegExp(`^${check} +● ok`, 'm'))
    // The kvstore answers the queries of every module, but has none.
    expect(written.stdout).not.toContain('the module')

    const faults = [
      '{ name: cut, duration: 5s, partition: { shape: halves } }',
      '{ name: lost, at: 12s, duration: 2s, select: { names: [node1] }, kill: { wipe: true } }',
      '{ name: outage, at: 35s, duration: 2s, powerLoss: {} }',
    ]
    const experiment = cli.file('run.yaml', experimentYaml('comet', faults.join('\n    - ')))
    const { stdout, stderr } = await cli.run('chaos', 'run', experiment, '--on', 'testnet.yaml', '-o', 'json')
    expect(stdout, stderr).toContain('"result"')
    const { result, reason, findings, gaps = [] }: Verdict = JSON.parse(stdout)
    expect(result, reason).toBe('passed')
    const tested = findings.map(({ id }) => id).filter(id => !gaps.some(gap => gap.id === id))
    expect(tested).toEqual(expect.arrayContaining(['fork', 'state', 'validators', 'durability', 'transactions']))
  })

  test('is not written if the nodes end with an error, which it shows without secrets', async () => {
    const cli = newCommandLine()
    const image = await testImage(own.engine, 'chain-debian')
    const services = {
      node: {
        image,
        restart: 'on-failure',
        entrypoint: ['sh', '-c', 'echo the genesis is missing for $MADE_UP_DSN and $$PHRASE; exit 1'],
        environment: { PHRASE: 'made-up-4711-phrase' },
      },
      grafana: { image, entrypoint: ['node', '-e', 'require("net").createServer().listen(3000)'] },
    }
    cli.file('compose.yaml', JSON.stringify({ services }))
    cli.file('.env', 'MADE_UP_DSN=made-up-4711-value')
    const { code, stderr } = await cli.run('init', '--from', 'compose.yaml', '--wait', '3s')
    expect(stderr).not.toContain('4711')
    expect(stderr).toMatch(/no standard API answers, and node ended with an error.*the genesis is missing/s)
    expect(code).not.toBe(0)
  })

  test('is not written if a setup service fails, whose output it shows without secrets', async () => {
    const cli = newCommandLine()
    const image = await testImage(own.engine, 'chain-debian')
    const script = `echo funding with $$PHRASE; echo private key ${'47'.repeat(32)}; exit 1`
    const services = {
      setup: { image, entrypoint: ['sh', '-c', script], env_file: 'setup.env' },
      node: {
        image,
        entrypoint: ['sleep', '99'],
        depends_on: { setup: { condition: 'service_completed_successfully' } },
      },
    }
    cli.file('compose.yaml', JSON.stringify({ services }))
    cli.file('setup.env', 'PHRASE=made-up-4711-phrase')
    const { code, stderr } = await cli.run('init', '--from', 'compose.yaml')
    expect(stderr).toMatch(/funding with \(redacted\).*private key \(redacted\)/s)
    expect(stderr).not.toMatch(/4711|474747/)
    expect(code).not.toBe(0)
  })

  test('finds a broken quorum with the printed command, in a project with two chains', async () => {
    const cli = newCommandLine()
    const program = join(own.shared, 'chain.mjs')
    cpSync(join(repository, 'test/fixtures/quorum-chain.mjs'), program)
    cli.file('compose.yaml', JSON.stringify(twoChains(await testImage(own.engine, 'chain-debian'), program)))
    const [init, run] = exampleOf('docs/guides/init.md').commands()
    const written = await cli.shell(init!).ended
    expect(written.stdout.trimEnd().split('\n').at(-1), written.stderr).toBe(`  ${run}`)

    const text = cli.read('testnet.yaml')
    const [plain, sealed] = parseAllDocuments(text).map(document => (document.toJS() as Testnet).spec)
    expect(plain!.chain.promises).toEqual({ finality: 'instant', survivesCrash: 'finalized' })
    expect(text).toMatch(/role: validator # guessed.*\n.*validator1, validator2 \].*role: full # guessed.*watcher/s)
    expect(written.stdout).toContain('validators: no block names its producer')
    expect(text).toContain('finality: instant # found: the headers are those of QBFT')
    expect(sealed!.groups).toMatchObject([
      { role: 'validator', containers: { services: ['root2'], keyFiles: { root2: '/keys/root2' } } },
      { role: 'full', containers: { services: ['root1'] } },
    ])

    const { stdout, stderr } = await cli.shell(`${run} -o json`).ended
    expect(stdout, stderr).toContain('"result"')
    const { result, reason, cause }: Verdict = JSON.parse(stdout)
    expect([result, cause?.finding], reason).toEqual(['failed', 'fork'])
  })
})
