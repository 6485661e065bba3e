// `trellis chaos run --on FILE` of an experiment with a matrix, on real nodes: a testnet for the runs, one table of what came
// of them, and nothing left.
// @module-tag full
// @module-tag judging
// @module-tag long
import { mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Comparison } from '../../api/verdict.ts'
import { parseRunRecord } from '../../chaos/record.ts'
import { type CommandLine, commandLine, realNodes } from '../local/command-line.ts'

const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: tiny }
spec:
  chain: { blockInterval: 300ms, finality: { checkpointInterval: 2 } }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 3 }
`
const experiment = (matrix: string): string => `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: shares }
spec:
  testnet: another
  steadyState: { samples: 2 }
  matrix:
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

test('every combination of a matrix gets a run, a record and a test suite', async () => {
  const file = cli.file(
    'shares.yaml',
    experiment(`    - { field: faults.far.select.percent, values: [30%, 100%] }
    - { field: faults.far.duration, values: [2s, 3s] }`),
  )
  const reports = ['--record', 'run.json', '--junit', 'all.xml', '--report', 'all.html', '-o', 'json']
  const { code, stdout, stderr } = await cli.start(['chaos', 'run', file, '--on', 'testnet.yaml', ...reports], {
    TMPDIR: temporary,
  }).ended
  const all = JSON.parse(stdout || '{}') as Comparison
  expect(all, stderr).toMatchObject({ experiment: 'shares', testnet: 'tiny', combinations: 4 })
  expect(all.runs.map(({ values }) => Object.values(values))).toEqual([
    ['30%', '2s'],
    ['30%', '3s'],
    ['100%', '2s'],
    ['100%', '3s'],
  ])
  expect([all.result, code], stderr).toEqual(['passed', 0])
  const records = [1, 2, 3, 4].map(number => parseRunRecord(cli.read(`run-${number}.json`)))
  expect(records.map(({ windows }) => windows[0]?.targets.length)).toEqual([1, 1, 3, 3])
  expect(cli.read('all.xml').match(/<testsuite name="tiny\/shares-\d"/g)).toHaveLength(4)
  expect(cli.read('all.html').match(/<summary>Run \d: /g)).toHaveLength(4)
  expect(readdirSync(temporary)).toEqual([])
})

test('an interrupt ends the current run, and the table shows the runs so far', async () => {
  const file = cli.file('long.yaml', experiment('    - { field: faults.far.duration, values: [1s, 60s, 61s] }'))
  const run = cli.start(['chaos', 'run', file, '--on', 'testnet.yaml'], { TMPDIR: temporary })
  const says = (pattern: RegExp) =>
    expect.poll(() => run.output().stderr, { timeout: 60_000, interval: 100 }).toMatch(pattern)
  await Promise.race([says(/run 1 of 3, duration 1s: (.|\n)*fault far, 5\d s left/), run.ended])
  run.child.kill('SIGTERM')
  const { code, stdout, stderr } = await run.ended
  expect(stdout, stderr).toMatch(/^run +duration +result .*\n1 +1s .*(\n +.*)*\n2 +60s +○ Inconclusive .*\n +aborted/)
  expect(stdout).toMatch(/shares on tiny: .*1 not run\n$/)
  expect(code).toBe(2)
  expect(readdirSync(temporary)).toEqual([])
})
