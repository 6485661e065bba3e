import { expect, test } from 'vitest'
import type { LogLine } from '../../../api/observing/log-line.ts'
import { dumpNote, IN_KERNEL, threadText, UNKNOWN_PLACE } from '../../../api/observing/thread-dump.ts'
import type { Verdict } from '../../../api/results/verdict.ts'
import {
  aborted,
  all,
  ends,
  endsAt,
  finalizedAt,
  idleFault,
  reorgsUpTo,
  runWith,
  testnet,
  withoutEvents,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { expectOneScreen } from '../../../test/support/one-screen.ts'
import type { RunRecord } from '../../journal/record.ts'
import { judge } from '../../verdict/judge.ts'

const crashed = () => runWith(ends(['d'], 30_000, 2, 'panic'), reorgsUpTo(0))
const line = (at: number, node: string, text: string): LogLine => ({ at, node, source: 'client', text })
const textOf = (record: RunRecord, logs: LogLine[] = []): string => expectOneScreen(judge(record), { record, logs })

test('a failure begins with its cause, and has one line for what else failed', () => {
  const text = textOf(crashed())
  expect(text).toMatch(/^✘ Failed: d crashed .*\nNodes +d\nWhen +00:00:30.000 UTC\n/s)
  expect(text).toMatch(/\nAlso +a limit was broken .*\nRun .*\n.*\nReport +runs\/1\/report.html\n/)
})

const stack = threadText('main', 'running', ['commit (store.js:12)'])
const inKernel =
  threadText('chain', 'sleeping', [`futex_wait${IN_KERNEL}`]) + threadText('chain', 'running', [UNKNOWN_PLACE])

test.each([
  [[stack + inKernel, inKernel], 'the report groups the stacks of 1 node'],
  [[dumpNote('it keeps running') + inKernel, ''], "no stacks; the report has only the kernel's view of 1 node"],
  [[dumpNote('it does not answer')], 'no node gave its stacks; the report says why'],
])('only nodes that gave stacks count as such, %#', (texts, expected) => {
  const threads = texts.map((text, index) => ({ node: `n${index}`, text }))
  expect(expectOneScreen(judge(crashed()), { threads })).toContain(expected)
})

test('the scene of a failure takes the room of log lines, and warns of the keys', () => {
  const record = crashed()
  const logs = [...'abcdefghijklmnopqrstuvwxyz'].map(letter => line(29_000, 'd', `ERROR no ${letter.repeat(4)}z`))
  const scene = { threads: [{ node: 'a', text: stack }], restore: 'trellis up --from 1.tgz' }
  expect(expectOneScreen(judge(record), { record, logs, ...scene })).toMatch(
    /\nThreads +.* of 1 node\nData +trellis up --from 1.tgz\n +.*the file has their keys.*\nReport /,
  )
})

test('the new kinds of lines of the named node and near the bad moment are shown', () => {
  const others = ['one', 'two', 'three', 'four'].map(word => line(29_000, 'a', `ERROR peer ${word}`))
  const early = ['five', 'six', 'seven', 'eight'].map(word => line(21_000, 'd', `dialled ${word}`))
  const logs = [line(1_000, 'd', 'ERROR usual'), ...early, ...others, line(29_500, 'd', 'ERROR usual')]
  const text = textOf(crashed(), [...logs, line(29_900, 'd', 'undo data is gone')])
  expect(text).toContain('4 of 9 kinds')
  expect(text).toContain('\n  00:00:29.900 d: undo data is gone\n')
  expect(text).not.toContain('ERROR')
})

test('a rare line of one node is shown among the errors that all nodes write, without its own time', () => {
  const noise = ['one', 'two', 'three', 'four'].flatMap(word =>
    [...'cd'].map(node => line(29_000, node, `ERROR ${word}`)),
  )
  const text = textOf(crashed(), [line(22_000, 'd', '1970-01-01T00:00:22.000Z INFO params file is empty'), ...noise])
  expect(text).toContain('\n  00:00:22.000 d: INFO params file is empty\n')
  expect(text.match(/d \(2x on 2 nodes\): ERROR/g)).toHaveLength(3)
})

test('a rule that was not tested is named with its reason', () => {
  const record = runWith(({ samples }) => {
    for (const { status } of samples) delete status?.state
  })
  expect(textOf(record)).toContain('\nNot tested    the rule `state`: the clients reported no state root\n')
})

test('only a run that has checked for forks has a tick for safety', () => {
  const neverFinal = all(finalizedAt(0, Infinity, names, 'm0', 0), withoutEvents('finalized'))
  const accepted = runWith(neverFinal, testnet({ finality: 'reported', acceptGaps: ['fork'] }), run => {
    Object.assign(run.experiment.steadyState, { finalizing: false })
  })
  expect(textOf(runWith())).toMatch(/\nSafety +✔ no fork/)
  for (const record of [accepted, runWith(testnet({ finality: 'none' }))]) {
    expect(textOf(record)).toMatch(/\nConsistency +✔ one state/)
    expect(textOf(record)).not.toContain('Safety')
  }
})

test('a pass shows an effect that needs several lines, and still its remarks', () => {
  const verdict = judge(runWith())
  const value = 'full-0 joined the validator set with the weight 100 at height 30; validator-2 left it at height 36'
  const findings = verdict.findings.map(finding => (finding.id === 'effect' ? { ...finding, value } : finding))
  const text = expectOneScreen({ ...verdict, findings, remarks: [{ id: 'pace', text: 'slow' }] }, {})
  expect(text).toMatch(/\nEffect +✔ full-0 joined .*\n +.*left it at height 36\nRemarks +slow\n/)
})

test('an inconclusive run says what to do, and an interrupted one little more', () => {
  expect(textOf(runWith(idleFault))).toMatch(/\nTo do +remove the cause, if one is named; otherwise run it again/)
  expect(textOf(runWith(aborted, endsAt(30_000))).split('\n').length).toBeLessThanOrEqual(6)
})

test.each([
  ['passed', runWith()],
  ['failed', crashed()],
  ['inconclusive', runWith(idleFault)],
])('a run that is %s fits on one screen, however long its texts are', (result, record) => {
  const long = `\u001b[31m${'f'.repeat(300)}\n${'漢字 '.repeat(200)}`
  const nodes = Array.from({ length: 1_000 }, (_, index) => `validator-${index}`)
  const verdict = judge(record)
  const swollen: Verdict = {
    ...verdict,
    experiment: long,
    reason: long,
    simulation: { seed: long, hash: long },
    targets: nodes.map(fault => ({ fault, nodes, sides: [] })),
    remarks: verdict.findings.map(({ id }) => ({ id, text: long })),
    gaps: verdict.findings.map(({ id }) => ({ id, reason: long, fix: long, status: 'accepted' })),
    findings: verdict.findings.map(finding => ({
      ...finding,
      title: long,
      value: `${finding.id} ${long}`,
      limit: long,
      output: long.repeat(9),
      evidence: nodes,
      nodes,
      passed: result === 'passed' || (result === 'failed' ? false : null),
    })),
  }
  const logs = [...'abcdefgh'].map(letter => line(30_000, nodes[0]!, `x${letter.repeat(3)}y ${long}`))
  expect(expectOneScreen(swollen, { record, logs })).not.toContain('\u001b')
})

test.each(['no-steady-state', 'interrupted'] as const)('after %s, attached nodes are sent to their own logs', kind => {
  const record = runWith(idleFault)
  const verdict = judge(record)
  const text = expectOneScreen({ ...verdict, fidelity: 'commands', cause: { ...verdict.cause!, kind } }, { record })
  expect(text).toMatch(/\nTo do .* own log/)
})
