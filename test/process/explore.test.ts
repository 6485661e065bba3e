// `trellis explore` and `shrink` on our node in virtual time. A limit that the node cannot keep stands for a bug.
// @module-tag untimed
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test, vi } from 'vitest'
import { parse } from 'yaml'
import type { SearchReport } from '../../api/results/search.ts'
import { commandLine, experimentYaml, testnetYaml } from '../local/command-line.ts'

const cli = commandLine()
afterAll(() => cli.remove())

const chain = '{ blockInterval: 500ms, finality: { checkpointInterval: 4 } }'
const testnet = cli.file(
  'net.yaml',
  testnetYaml('net', { miner: 4 }, chain).replace('network: {', 'network: { stack: websocket,'),
)
/** Shrinking and confirming a find take dozens of runs, so these have few nodes and no workload. */
const idleTestnet = cli.file('idle.yaml', `${cli.read(testnet).replace('count: 4', 'count: 3')}  load: { rate: 0 }\n`)
const strict = (...faults: string[]): string =>
  cli.file(
    'strict.yaml',
    `${experimentYaml('net', faults.join('\n    - '))}  limits: [{ figure: reorgDepth, during: recovery, atMost: 1 }]\n`,
  )
const repeatable = ['--simulated', '--seed', 'one', '--jobs', '1']
const explore = (...more: string[]) => ['explore', testnet, ...repeatable, ...more]

test('a short search that finds nothing is no pass, and says what it has tried and what not', async () => {
  const { code, stdout, stderr } = await cli.run(...explore('--faults', 'wipe', '--runs', '1', '--junit', 'none.xml'))
  expect(code, stdout).toBe(2)
  expect(stdout).toMatch(/^Tried:\n {2}\d faults? that took effect, \d without repetitions: \d wipe\n/)
  expect(stdout).toMatch(
    /[1-9] restarts?, \d\d+ blocks\n {2}the oldest chain had \d\d+ blocks, and the oldest process ran for \d+s\n/,
  )
  expect(stdout).toMatch(
    /No run reached:.*a\s+write\s+that\s+failed.*Inconclusive: explore on net: nothing found with \d faults? in 1 run,\s+and\s+a\s+pass\s+needs\s+50\s+different/s,
  )
  expect(stdout).not.toMatch(/a\s+sync\s+from\s+scratch/)
  expect(stderr).toMatch(/\d runs? done, \d faults?, 0 finds, \w+ left/)
  expect(cli.read('none.xml')).toContain('<testsuites tests="1" failures="0" errors="1"')
})

test('a simulation that crashes once is a failure, which its repetition does not confirm', {
  tags: 'full',
}, async () => {
  // The first simulator ends as Node does when its heap is full, after it has reported that its run has begun.
  const crashOnce = cli.file(
    'crash-once.cjs',
    `const fs = require('node:fs')
    const send = process.send?.bind(process)
    // The simulator later replaces it with the ids of its virtual processes.
    const { pid } = process
    if (process.argv[1].endsWith('sim.js') && !fs.existsSync(__filename + '.done')) process.send = message => {
      fs.writeFileSync(__filename + '.done', '')
      return send(message, () => process.kill(pid, 'SIGABRT'))
    }`,
  )
  const { ended } = cli.start(explore('--faults', 'pause', '--runs', '1', '--out', 'crashed', '-o', 'json'), {
    NODE_OPTIONS: `--require ${join(cli.folder, crashOnce)}`,
  })
  expect(JSON.parse((await ended).stdout)).toMatchObject({
    result: 'inconclusive',
    unconfirmed: [{ finding: 'crash', why: 'it failed only 1 of 4 runs' }],
  })
})

test('a search that is killed continues, and the command of its find repeats the same run', {
  tags: 'full',
}, async () => {
  const header = 'apiVersion: trellis.dev/v1alpha1\nkind: ChaosExperiment\nmetadata: { name: limits }'
  const limits = cli.file(
    'limits.yaml',
    `${header}\nspec: { limits: [{ figure: reorgDepth, during: recovery, atMost: 1 }] }`,
  )
  const search = ['--faults', 'partition,pause', '--limits', limits, '--finds', '1', '--out', 'a b']
  const options = ['explore', idleTestnet, ...repeatable, ...search]
  const first = cli.start(options)
  await vi.waitFor(() => expect(first.output().stderr).toContain('found a b/1-limits'), 600_000)
  // A stopped search keeps its lock, and cannot finish while the second one starts.
  first.child.kill('SIGSTOP')
  const second = await cli.run(...options, '--resume')
  first.child.kill('SIGKILL')
  await first.ended
  expect(second).toMatchObject({ code: 3, stderr: expect.stringContaining('another search uses a b') })
  expect(await cli.run(...options)).toMatchObject({ code: 3, stderr: expect.stringContaining('--resume continues it') })
  const other = await cli.run(...options, '--resume', '--timers', '9s')
  expect(other).toMatchObject({ code: 3, stderr: expect.stringContaining('differs in --timers (then: none)') })

  const { code, stdout } = await cli.run(...options, '--resume', '-o', 'json', '--junit', 'found.xml')
  expect(code, stdout).toBe(1)
  const [find] = (JSON.parse(stdout) as SearchReport).finds
  expect(find).toMatchObject({ finding: 'limits', faults: [expect.any(String)], of: 10, isShrunk: true })
  expect(readdirSync(join(cli.folder, find!.folder)).sort()).toEqual([
    'experiment.yaml',
    'journal.jsonl',
    'logs',
    'original',
    'report.html',
    'summary.md',
    'testnet.yaml',
    'verdict.json',
    'verdict.txt',
  ])
  expect(cli.read('a b/1-limits/summary.md')).toContain(`fails ${find!.fails} of 10 runs`)
  expect(cli.read('found.xml')).toMatch(/<testsuite name="net\/1-limits".*<failure type="limits"/s)
  const again = await cli.shell(`${find!.command} -o json`).ended
  expect(again.code).toBe(1)
  expect(JSON.parse(again.stdout).simulation).toEqual(find!.verdict.simulation)
})

test('an interrupted search is inconclusive, and a damaged state is refused', async () => {
  const started = cli.start(explore('--out', 'cut'))
  await vi.waitFor(() => expect(existsSync(join(cli.folder, 'cut/search.json'))).toBe(true), 600_000)
  started.child.kill('SIGINT')
  expect(await started.ended).toMatchObject({ code: 2, stdout: expect.stringContaining('it was interrupted') })
  cli.file('cut/search.json', cli.read('cut/search.json').replace('"furtherRuns":0', '"furtherRuns":null'))
  expect(await cli.run(...explore('--out', 'cut', '--resume'))).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('is damaged'),
  })
})

test('a folder whose files a search might overwrite is refused', async () => {
  const mine = cli.file('1-notes', 'mine')
  expect(await cli.run(...explore('--out', '.'))).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('1-notes is damaged, or no search'),
  })
  expect(cli.read(mine)).toBe('mine')
})

test("a person's experiment shrinks to the fault that matters", { tags: 'full' }, async () => {
  const file = strict(
    '{ name: slow, duration: 6s, latency: { delay: 20ms } }',
    '{ name: split, when: { after: slow }, duration: 23.4s, partition: { shape: random-halves } }',
    '{ name: again, at: 35s, duration: 3s, select: { count: 1 }, restart: {} }',
  )
  const { code, stdout } = await cli.run(
    'shrink',
    file,
    '--on',
    idleTestnet,
    '--simulated',
    '--seed',
    '5',
    '--jobs',
    '1',
  )
  expect(code, stdout).toBe(1)
  expect(parse(cli.read('shrunk/1-limits/experiment.yaml')).spec).toMatchObject({
    faults: [{ name: 'split', duration: expect.stringMatching(/^\d+s$/), partition: { shape: 'isolate' } }],
    limits: [{ figure: 'reorgDepth', during: 'recovery', atMost: 1 }],
  })
})
