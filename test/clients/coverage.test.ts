// Coverage and failpoints in the programs of real compilers, and on a testnet. process/native-breakpoints.test.ts has the mechanism.
// @module-tag full
// @module-tag judging
import { mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { $ } from 'zx'
import { NEVER_RAN, type ProgramCoverage } from '../../api/observing/coverage.ts'
import { findNativeTracer } from '../../foundation/programs/native-program.ts'
import { exampleOf } from '../guide-examples.ts'
import { commandLine } from '../local/command-line.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'
import { smallTestnet, testnetText } from '../sites/site.ts'
import { tracedClient } from '../support/traced-client.ts'
import { expectVerdict, experimentFile, faultOn, runExperiment, withoutWaiting } from './experiment.ts'
import { clientYaml, hasClient } from './testnet.ts'

const tracer = findNativeTracer()
const sources = join(import.meta.dirname, 'inside')
const { root: built, remove } = temporaryRoot()
afterAll(remove)

async function clientWith(packages: string[]) {
  const { root: dataDir, remove } = temporaryRoot()
  onTestFinished(remove)
  const client = await tracedClient({ tracer, dataDir, coverage: { packages } })
  const coverageOf = async (program: string): Promise<ProgramCoverage> => {
    await client.run([program])
    const { programs, unseen } = (await client.host.code!.coverage(Date.now()))!
    expect(unseen).toEqual([])
    return programs[0]!
  }
  return { ...client, coverageOf }
}

describe('a Go program', { timeout: 600_000 }, () => {
  const PACKAGES = ['go/parser', 'go/printer', 'go/scanner', 'text/template', 'text/template/parse', 'text/tabwriter']
  const go = (env = {}) =>
    $({ cwd: join(sources, 'go'), env: { ...process.env, CGO_ENABLED: '0', ...env }, quiet: true })

  /** Returns for each line whether it ran, by Go's own counters. A line that is in several blocks ran if one of them did. */
  async function countedByGo(): Promise<Map<string, boolean>> {
    const counters = join(built, 'counters')
    mkdirSync(counters)
    await go()`go build -cover -coverpkg=${['.', ...PACKAGES].join(',')} -o ${built}/counting`
    await go({ GOCOVERDIR: counters })`${built}/counting`
    await go()`go tool covdata textfmt -i ${counters} -o ${built}/profile`
    const lines = new Map<string, boolean>()
    const blocks = readFileSync(join(built, 'profile'), 'utf8').matchAll(/^(.+):(\d+)\.\d+,(\d+)\.\d+ \d+ (\d+)$/gm)
    for (const [, file, from, to, count] of blocks)
      for (let line = Number(from); line <= Number(to); line++)
        lines.set(`${file}:${line}`, lines.get(`${file}:${line}`) || count !== '0')
    return lines
  }
  let expected: ReturnType<typeof countedByGo> | undefined

  test.each([
    ['that is stripped', ['-trimpath', '-ldflags=-s -w'], {}],
    ['that is position-independent', ['-buildmode=pie', '-ldflags=-s -w'], {}],
    ['that a C linker has made', ['-buildmode=pie', '-ldflags=-s -w -linkmode=external'], { CGO_ENABLED: '1' }],
  ])('%s has nearly the coverage of `go build -cover`', async (_, flags, env) => {
    expected ??= countedByGo()
    const byGo = await expected
    await go(env)`go build ${flags} -o ${built}/plain`
    const { files } = await (await clientWith(PACKAGES)).coverageOf(join(built, 'plain'))
    expect(files).toContainEqual(expect.objectContaining({ path: 'main.go', package: 'example.org/inside' }))
    const compared = files.flatMap(({ path, lines, ranAfterMs }) =>
      lines.flatMap((line, index) => {
        const hasRun = byGo.get(`${path}:${line}`)
        return hasRun === undefined ? [] : { hasRun, isSeen: ranAfterMs[index] !== NEVER_RAN }
      }),
    )
    const ran = compared.filter(({ hasRun }) => hasRun)
    const wrong = compared.filter(({ hasRun, isSeen }) => hasRun !== isSeen)
    expect(ran.length).toBeGreaterThan(1_000)
    // The compiler moves and merges instructions, and a `case` that does not match runs its comparison. With Go 1.26 that is 2.6 %.
    expect(wrong.length / compared.length).toBeLessThan(0.04)
  })
})

test.each([
  ['Rust', ['rustc', '--edition=2024', '-O', 'store.rs'], 'store::store::', undefined],
  [
    'Rust with debug information',
    ['rustc', '--edition=2024', '-O', '-g', 'store.rs'],
    'store::store::',
    /inside\/store\.rs$/,
  ],
  ['C++', ['c++', '-std=c++23', '-O2', 'store.cc'], 'store::', undefined],
  ['C++ with debug information', ['c++', '-std=c++23', '-O0', '-g', 'store.cc'], 'store::', /inside\/store\.cc$/],
])(
  'a program in %s has coverage and failpoints by function',
  { timeout: 120_000 },
  async (_, compiler, scope, path) => {
    const program = join(built, 'store')
    await $({ cwd: sources, quiet: true })`${compiler} -o ${program}`
    const client = await clientWith([])
    const { files } = await client.coverageOf(program)
    const functions = files.flatMap(file => file.functions.map(({ name, ranAfterMs }) => [name, ranAfterMs === 0]))
    const own = Object.fromEntries(functions.filter(([name]) => !/main$/.test(`${name}`)))
    expect(own).toEqual({ [`${scope}Db::commit`]: true, [`${scope}repair`]: false })
    if (path) expect(files).toEqual([expect.objectContaining({ path: expect.stringMatching(path) })])
    await client.host.apply([{ kind: 'failpoint', id: 'f', endsAt: Date.now() + 60_000, name: 'Db::commit' }])
    client.start([program])
    await expect.poll(() => client.events, { timeout: 30_000 }).toEqual(['held in one thread at Db::commit'])
  },
)

describe.skipIf(!(await hasClient('cometbft')))('CometBFT', { timeout: 600_000 }, () => {
  const cli = commandLine()
  afterAll(() => cli.remove())
  const on = ['--on', cli.file('net.yaml', testnetText(smallTestnet({ protocol: 'cometbft' }).spec))]
  const at = (name: string, more = {}) => ({
    when: { event: 'function', name, nodes: { roles: ['full'] }, ...more },
    select: { pick: 'event-node' },
  })

  test('survives a hold and a crash at a function, and its coverage shows the recovery', async () => {
    const faults = [
      { name: 'late', ...at('State.finalizeCommit'), duration: '7s', hold: {} },
      { name: 'crash', stage: 2, ...at('BlockExecutor.Commit', { delay: '250ms' }), duration: '3s', kill: {} },
    ]
    const run = await expectVerdict(
      cli,
      'passed',
      { steadyState: { within: '2m' }, faults },
      ...on,
      '--coverage',
      'ran.lcov',
    )
    expect(run.finding('effect').evidence.join('\n')).toContain('was held in one thread at BlockExecutor.Commit')
    const underFaults = cli.read('ran.lcov').split('TN:only_under_faults\n').slice(1).join('')
    // The block was stored but not committed, so the next start executes it again.
    expect(underFaults).toContain('FNDA:1,github.com/cometbft/cometbft/consensus.Handshaker.replayBlock\n')
    expect(underFaults).toContain('SF:consensus/replay.go\n')
    const packages = run.coverage!.programs[0]!.packages
    const shareOf = (name: string) => packages.flatMap(it => (it.name === name ? it.ran / it.all : []))[0]
    expect(shareOf('consensus')).toBeGreaterThan(0.4)
    expect(shareOf('statesync')).toBeLessThan(0.15)
  })

  test('is held at a function after one that never came', async () => {
    const faults = [
      { name: 'never', ...at('State.catchupReplay', { within: '2s' }), duration: '1s', hold: {} },
      { name: 'next', ...at('State.finalizeCommit', { after: 'never' }), duration: '1s', hold: {} },
    ]
    const run = await runExperiment(cli, { ...withoutWaiting, faults }, on)
    expect(run.finding('effect')).toMatchObject({ passed: null, value: expect.stringContaining('not injected: never') })
    expect(run.finding('effect').evidence.join('\n')).toContain('was held in one thread at State.finalizeCommit')
  })

  test('reports its coverage with the command of the guide', async () => {
    const guide = exampleOf('docs/guides/coverage.md')
    const [command = ''] = guide.commands({ 'examples/clients/cometbft.yaml': guide.fileOf('Testnet') })
    const { code, stdout, stderr } = await cli.run(...command.split(' ').slice(1))
    expect(code, stdout + stderr).toBe(0)
    expect(stdout.replace(/\s+/g, ' ')).toMatch(/\d+ % of cometbft ran: .* of them only under faults/)
    expect(cli.read('ran.lcov')).toContain('TN:only_under_faults\n')
  })

  test('refuses a function that exists only inlined, before any fault', async () => {
    const faults = [{ name: 'late', ...at('types.NewEventBus'), duration: '1s', hold: {} }]
    const { code, stderr } = await cli.run('chaos', 'run', experimentFile(cli, { faults }), ...on)
    expect(stderr.replace(/\s+/g, ' ')).toContain(
      'fault late: cometbft has `types.NewEventBus` only inlined in its callers',
    )
    expect(code).toBe(3)
  })
})

test.skipIf(!(await hasClient('geth')))('an execution client has coverage', { timeout: 600_000 }, async () => {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  const on = [
    '--on',
    cli.file('net.yaml', clientYaml('geth', 'net', '    - { name: validator, role: miner, count: 2 }')),
  ]
  const faults = [faultOn('validator-1', 'crash', { kill: {} })]
  const { coverage } = await runExperiment(cli, { ...withoutWaiting, faults }, [...on, '--coverage', 'ran.lcov'])
  expect(coverage?.programs, coverage?.unseen.join()).toEqual([expect.objectContaining({ name: 'geth' })])
  expect(cli.read('ran.lcov')).toContain('FNDA:1,github.com/ethereum/go-ethereum/core.NewBlockChain\n')
})
