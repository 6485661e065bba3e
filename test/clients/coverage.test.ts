// Coverage and failpoints in the programs of real compilers, and on a testnet. process/native-breakpoints.test.ts has the mechanism.
// @module-tag full
// @module-tag judging
import { once } from 'node:events'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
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
    // A quick program may end within the present millisecond.
    const { programs, unseen } = (await client.host.code!.coverage(Date.now() + 1_000))!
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
    // The compiler moves and merges instructions, and a `case` that does not match runs its comparison. With Go 1.27 that is 1.3 %.
    expect(wrong.length / compared.length).toBeLessThan(0.02)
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

const functionsIn = ({ files }: ProgramCoverage): string[] =>
  files.flatMap(({ functions }) => functions.map(({ name }) => name)).sort()

/** Writes these files into a new folder, and returns a shell that runs there. */
function projectWith(files: Record<string, string>) {
  const { root, remove } = temporaryRoot()
  onTestFinished(remove)
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  return { root, shell: $({ cwd: root, quiet: true, env: { ...process.env, CARGO_HOME: join(root, 'cargo') } }) }
}

describe('the code of others does not count', { timeout: 120_000 }, () => {
  const manifest = (name: string) => `[package]\nname = "${name}"\nversion = "0.1.0"\nedition = "2024"\n`

  test.each([
    ['whose panics name it', 'false', 'values[index]'],
    ['that only the debug information names', 'true', '*values.get(index).unwrap_or(&0)'],
  ])('in a git dependency %s', async (_, debug, body) => {
    const { root, shell } = projectWith({
      'machine/Cargo.toml': manifest('machine-core'),
      'machine/src/lib.rs': `#[inline(never)] pub fn step(values: &[u8], index: usize) -> u8 { ${body} }`,
      'chain/src/main.rs': 'fn main() { println!("{}", machine_core::step(&[1, 2], std::env::args().count())) }',
    })
    const dependency = `[dependencies]\nmachine-core = { git = "file://${root}/machine" }\n`
    writeFileSync(
      join(root, 'chain/Cargo.toml'),
      `${manifest('chain')}${dependency}[profile.release]\ndebug = ${debug}\n`,
    )
    await shell`cd machine && git init && git add . && git -c user.name=a -c user.email=a@example.com commit -m a`
    await shell`cd chain && cargo build --release`
    const program = join(root, 'chain/target/release/chain')
    expect(functionsIn(await (await clientWith([])).coverageOf(program))).toEqual(['chain::main'])
    const named = await (await clientWith(['machine_core'])).coverageOf(program)
    expect(functionsIn(named)).toEqual(['chain::main', 'machine_core::step'])
  })

  test.each(['false', 'true'])('but a client that Cargo has checked out does, with debug = %s', async debug => {
    const { root, shell } = projectWith({
      'ledger/Cargo.toml': `${manifest('ledgerd')}[dependencies]\nledger-state = { path = "state" }\n[profile.release]\ndebug = ${debug}\n`,
      'ledger/src/main.rs': 'fn main() { println!("{}", ledger_state::step(&[1, 2], std::env::args().count())) }',
      'ledger/state/Cargo.toml': manifest('ledger-state'),
      'ledger/state/src/lib.rs': '#[inline(never)] pub fn step(values: &[u8], index: usize) -> u8 { values[index] }',
    })
    await shell`cd ledger && git init && git add . && git -c user.name=a -c user.email=a@example.com commit -m a`
    await shell`cargo install --git file://${root}/ledger ledgerd`
    const coverage = await (await clientWith([])).coverageOf(join(root, 'cargo/bin/ledgerd'))
    expect(functionsIn(coverage)).toEqual(['ledger_state::step', 'ledgerd::main'])
  })

  test('in the Rust library of a C program, whose own functions do', async () => {
    const { root, shell } = projectWith({
      'proofs.rs': '#[unsafe(no_mangle)] pub extern "C" fn check_proof() { println!("checked") }',
      'chain.c': 'void check_proof(void); void connect_block(void) { check_proof(); } int main() { connect_block(); }',
    })
    await shell`rustc --edition=2024 -O --crate-type=staticlib proofs.rs && cc -o chain chain.c libproofs.a`
    const names = functionsIn(await (await clientWith([])).coverageOf(join(root, 'chain')))
    expect(names).toEqual(expect.arrayContaining(['connect_block', 'main']))
    expect(names.filter(name => /^<?(std|core|alloc)::/.test(name))).toEqual([])
  })
})

test('a readable helper does not hide that Trellis cannot see inside the client that it starts', async () => {
  const { root, shell } = projectWith({
    'helper.c': '#include <unistd.h>\nint main(int count, char **words) { execv(words[1], words + 1); }',
  })
  await shell`cc -o helper helper.c`
  const client = await clientWith([])
  const child = client.start([
    join(root, 'helper'),
    process.execPath,
    '-e',
    'console.log(); setInterval(() => {}, 1e3)',
  ])
  await once(child.stdout, 'data')
  expect(await client.host.code!.coverage(0)).toMatchObject({
    programs: [{ name: 'helper' }],
    unseen: [expect.stringContaining('cannot see inside a process of the client: node runs JavaScript')],
  })
})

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
