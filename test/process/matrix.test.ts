// `trellis chaos run --on FILE` of an experiment with a matrix, on real nodes: a testnet for the runs, one table of what came
// of them, and nothing left.
// @module-tag full
// @module-tag judging
import { mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { type CommandLine, commandLine, realNodes } from '../local/command-line.ts'

const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: tiny }
spec:
  chain: { blockInterval: 300ms, finality: { checkpointInterval: 2 } }
  network: { stack: websocket, topology: { shape: full } }
  groups:
    - { name: miner, role: miner, count: 2 }
`
const experiment = (matrix: string): string => `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: shares }
spec:
  testnet: another
  steadyState: { samples: 2 }
  variations:
${matrix}
  faults:
    - { name: far, duration: 2s, select: { groups: [miner] }, latency: { delay: 50ms } }
  heal: { samples: 2, observe: 2s }
`

let cli: CommandLine
let temporary: string
beforeAll(() => {
  cli = commandLine(realNodes)
  cli.file('testnet.yaml', testnet)
  temporary = join(cli.home, '../temporary')
  mkdirSync(temporary)
})
afterAll(() => cli.remove())

test('an interrupt ends the current run, and each run so far has its row, its record and its test suite', async () => {
  const file = cli.file('long.yaml', experiment('    faults.far.duration: [1s, 60s, 61s]'))
  const run = cli.start(
    [
      'chaos',
      'run',
      file,
      '--on',
      'testnet.yaml',
      '--jobs',
      '1',
      '--record',
      'run.json',
      '--junit',
      'all.xml',
      '--report',
      'all.html',
    ],
    { TMPDIR: temporary },
  )
  const says = (pattern: RegExp) =>
    expect.poll(() => run.output().stderr, { timeout: 60_000, interval: 100 }).toMatch(pattern)
  await Promise.race([says(/run 1 of 3, duration 1s: (.|\n)*fault far, 5\d s left/), run.ended])
  run.child.kill('SIGTERM')
  const { code, stdout, stderr } = await run.ended
  expect(stdout, stderr).toMatch(/^run +duration +result .*\n1 +1s .*(\n +.*)*\n2 +60s +○ Inconclusive .*\n +aborted/)
  expect(stdout).toMatch(/shares on tiny: .*1 not run\n$/)
  expect(code).toBe(2)
  const records = [1, 2].map(number => parseRunRecord(cli.read(`run-${number}.json`)))
  expect(records.map(({ experiment }) => experiment.faults[0]!.durationMs)).toEqual([1_000, 60_000])
  expect(cli.read('all.xml').match(/<testsuite name="tiny\/shares-\d"/g)).toHaveLength(2)
  expect(cli.read('all.xml')).toContain('<testsuite name="tiny/not-run"')
  expect(cli.read('all.html').match(/<summary>Run \d: /g)).toHaveLength(2)
  expect(readdirSync(temporary)).toEqual([])
})

test('runs go on side by side on testnets of their own, the longest first, and an interrupt leaves none', async () => {
  const file = cli.file('three.yaml', experiment('    faults.far.duration: [1s, 2s, 120s]'))
  const options = ['--on', 'testnet.yaml', '--jobs', '2', '--record', 'side.json']
  const run = cli.start(['chaos', 'run', file, ...options], { TMPDIR: temporary })
  const hasTwo = expect.poll(() => run.output().stderr, { timeout: 180_000 }).toMatch(/run 2 of 3, duration 1s/)
  await Promise.race([hasTwo, run.ended])
  run.child.kill('SIGINT')
  const { stdout, stderr } = await run.ended
  expect(stdout, stderr).toMatch(/\n3 +120s +○ Inconclusive .*\n +aborted/)
  const [short, middle, long] = [1, 2, 3].map(number => parseRunRecord(cli.read(`side-${number}.json`)).windows[0]!)
  expect(middle!.injectedAt).toBeLessThan(short!.injectedAt!)
  expect(long!.injectedAt).toBeLessThan(short!.injectedAt!)
  expect(long!.liftedAt).toBeGreaterThan(short!.liftedAt!)
  expect(readdirSync(temporary)).toEqual([])
})
