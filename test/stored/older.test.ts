// What earlier releases have stored opens with the same results and blocks.
import { globSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { exitCodes, type Verdict } from '../../api/results/verdict.ts'
import { callCommand } from '../local/call-command.ts'
import type { CommandLine } from '../local/command-line.ts'
import { checksumsIn, type Specimen, unpackSpecimen } from './specimens.ts'

const json = async (cli: CommandLine, ...args: string[]) => {
  const { code, stdout, stderr } = await callCommand(cli, ...args, '-o', 'json')
  expect(stdout, stderr).not.toBe('')
  return { code, printed: JSON.parse(stdout) }
}

/** The words of a verdict may change, and it may gain findings. */
function expectSameVerdict(verdict: Verdict, { experiment, testnet, result, cause, findings }: Verdict) {
  expect({ ...verdict, cause: verdict.cause }).toMatchObject({ experiment, testnet, result, cause })
  const passed = (all: Verdict['findings']) => Object.fromEntries(all.map(({ id, passed }) => [id, passed]))
  expect(passed(verdict.findings)).toMatchObject(passed(findings))
}

function unpackForTest(name: Specimen): CommandLine {
  const cli = unpackSpecimen(name)
  onTestFinished(() => cli.remove())
  return cli
}

const SEARCH =
  'explore tiny.yaml --simulated --faults partition --limits limits.yaml --runs 1 --seed 1 --jobs 1 --for 3s'

describe.each([
  { name: 'c404069c-data', runCount: 3, recorded: '20270110-043224-cut' },
  { name: 'f27f74ee2-data', runCount: 4, recorded: '20270109-234147-cut' },
] as const)('$name', ({ name, runCount, recorded }) => {
  const cli = unpackSpecimen(name)
  const before = checksumsIn(join(cli.folder, '..'))
  afterAll(() => cli.remove())
  const folders = globSync('**/journal.jsonl', { cwd: cli.folder }).map(file => join(file, '..'))
  const storedIn = (folder: string): Verdict => JSON.parse(cli.read(join(folder, 'verdict.json')))

  test('lists each run with its result', async () => {
    const { printed } = await json(cli, 'chaos', 'list')
    expect(printed).toHaveLength(runCount)
    for (const { name, phase } of printed) expect(phase.toLowerCase()).toBe(storedIn(`runs/${name}`).result)
  })

  test.each(folders)('judges and reports %s as it was judged then', async folder => {
    const stored = storedIn(folder)
    const judged = await json(cli, 'chaos', 'judge', `./${folder}`)
    expectSameVerdict(judged.printed, stored)
    expect(judged.code).toBe(exitCodes[stored.result])
    const { code, stdout } = await callCommand(cli, 'chaos', 'report', `./${folder}`, '--verbose')
    expect([code, stdout]).toEqual([0, expect.stringContaining(stored.findings[0]!.title)])
  })

  test('judges the file of --record', async () => {
    expectSameVerdict((await json(cli, 'chaos', 'judge', 'record.json')).printed, storedIn(`runs/${recorded}`))
  })

  test('plans the files of a find', async () => {
    const plan = ['plan', 'found/1-limits/experiment.yaml', '--on', 'found/1-limits/testnet.yaml']
    expect(await callCommand(cli, ...plan)).toMatchObject({ code: 0 })
  })

  test('shows the kept testnet, and all this reading has changed no file', async () => {
    expect((await callCommand(cli, 'status')).stdout).toMatch(/^tiny +.*stopped/im)
    expect(checksumsIn(join(cli.folder, '..'))).toEqual(before)
  })

  test('resumes the search with its counts and its find, twice', async () => {
    const own = unpackForTest(name)
    const { seed, runs, finds } = JSON.parse(own.read('search-result.json'))
    for (const _ of ['upgraded', 'stored again']) {
      const { code, stdout, stderr } = await own.run(...SEARCH.split(' '), '--out', 'found', '--resume', '-o', 'json')
      expect(code, stderr).toBe(exitCodes.failed)
      const report = JSON.parse(stdout)
      expect(report).toMatchObject({ seed, runs, finds: [{ verdict: { cause: finds[0].verdict.cause } }] })
      expect(basename(report.finds[0].folder)).toBe(basename(finds[0].folder))
    }
  })
})

test.each([
  ['heights-with-gaps', 'passed'],
  ['rename-not-synced', 'failed'],
  ['monero-crashes', 'inconclusive'],
  ['bystander-hangs.isolate-miner', 'failed'],
])('the record %s, of the first forms of version 1, is still %s', async (record, result) => {
  const cli = unpackForTest('c404069c-data')
  expect((await json(cli, 'chaos', 'judge', `records/${record}.json.gz`)).printed.result).toBe(result)
})

test('merges shards from their files and from their folders', async () => {
  const cli = unpackForTest('f27f74ee2-data')
  const files = ['shard-1.json', 'shard-2.json']
  const stored = files.flatMap(file => JSON.parse(cli.read(file)).runs)
  for (const shards of [files, globSync('runs/suites/*', { cwd: cli.folder })]) {
    const { code, printed } = await json(cli, 'chaos', 'merge', ...shards)
    expect([code, printed.runs.length]).toEqual([0, 2])
    for (const [index, { verdict }] of stored.entries()) expectSameVerdict(printed.runs[index].verdict, verdict)
  }
})

test.each([
  ['c404069c-data', 'cut.yaml --on tiny.yaml --simulated --seeds 2 --rerun seeds.json'],
  ['f27f74ee2-data', 'suite --on tiny.yaml --simulated --seed 1 --shard 1/2 --rerun shard-1.json'],
] as const)('--rerun repeats nothing that has passed in %s', async (name, line) => {
  const cli = unpackForTest(name)
  const runs = () => globSync('runs/2*', { cwd: cli.folder })
  const before = runs()
  const { code, stderr } = await cli.run('chaos', 'run', ...line.split(' '))
  expect(code, stderr).toBe(0)
  expect(runs()).toEqual(before)
})

test.each([
  ['damaged', (file: string) => writeFileSync(file, '{"line":1}\n')],
  ['missing', (file: string) => rmSync(file)],
])('shows the stored verdict and report of a run whose journal is %s', async (_, spoil) => {
  const cli = unpackForTest('f27f74ee2-data')
  const folder = 'runs/20270109-234209-cut'
  spoil(join(cli.folder, folder, 'journal.jsonl'))
  const { code, stdout } = await callCommand(cli, 'chaos', 'report', folder, '--report', 'page.html')
  expect([code, stdout]).toEqual([0, expect.stringMatching(/Failed: the chain forked/)])
  expect(cli.read('page.html')).toBe(cli.read(`${folder}/report.html`))
})

const onBoth = (block: string) => [block, block]
test.each([
  ['c404069c-data', 'tiny.yaml', 4, onBoth('935299bc1d5a629f9f93c5dca8c64d9d03db8cfe03385fc2c3373094fbde5c5f')],
  ['c404069c-data', 'saved.tgz', 4, onBoth('935299bc1d5a629f9f93c5dca8c64d9d03db8cfe03385fc2c3373094fbde5c5f')],
  ['f27f74ee2-data', 'tiny.yaml', 18, onBoth('4978d9c61e24ca8ff580969e1bce701fe4c21fdb8d521cb9c7d0d340d604e7b9')],
  ['f27f74ee2-data', 'saved.tgz', 8, onBoth('5584ef5aa59fc3234c19a3ad01647399fb6f5e692aec6bc17ea77787bd6c2c1d')],
  [
    'f27f74ee2-data',
    '../state/.failures/20270109-234220-cut-ce41.tgz',
    16,
    [
      'c63caea12833b368ce5fbdb9925ddeed6e1d1be51879fb13299c2787142940c5',
      '23b220897eb6aee0c4daf1553b04afc207f72d10fd639097e01ca33b5cebd899',
    ],
  ],
] as const)('the nodes of %s continue the chain of %s', async (specimen, source, height, hashes) => {
  const cli = unpackForTest(specimen)
  const isKept = source === 'tiny.yaml'
  const name = isKept ? 'tiny' : 'restored'
  const started = await cli.run(
    'up',
    ...(isKept ? [source] : ['--from', source, '--name', name]),
    '--detach',
    '--timeout',
    '3m',
  )
  expect(started.code, started.stderr).toBe(0)
  const { printed: nodes } = await json(cli, 'nodes', name)
  const hashAt = async ({ endpoints }: { endpoints: { trellis: string } }) =>
    ((await (await fetch(`${endpoints.trellis}/v1/blocks/${height}`)).json()) as { hash: string }).hash
  expect(await Promise.all(nodes.map(hashAt))).toEqual(hashes)
  // What this release has written names its version and its build.
  for (const file of ['testnet.json', 'nodes/miner-0/config.json', 'nodes/miner-0/data/.trellis-host/version.json'])
    expect(JSON.parse(cli.read(`../state/${name}/${file}`))).toMatchObject({
      version: 1,
      writtenBy: { release: expect.any(String), build: expect.any(String) },
    })
})
