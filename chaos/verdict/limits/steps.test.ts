import { expect, test } from 'vitest'
import type { CheckTry } from '../../../api/experiment/user-checks.ts'
import {
  all,
  anotherFault,
  finding,
  forked,
  headAt,
  heal,
  limited,
  type RecordChange,
  reorgsUpTo,
  runWith,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { testFinding, testResult } from '../../../test/fixtures/chaos/verdict-tables.ts'
import { verdictJunit } from '../../report/formats/junit.ts'
import { verdictHtml } from '../../report/html/page.ts'
import { verdictText } from '../../report/terminal/text.ts'
import { judge } from '../judge.ts'

const command = { command: ['mine'], timeoutMs: 5_000 }
const check =
  (end?: Partial<CheckTry>): RecordChange =>
  run => {
    run.experiment = { ...run.experiment, checks: [{ name: 'fault-1', ...command }] }
    const tried = { [end?.exitCode === 0 ? 'passes' : 'misses']: [{ from: 0, to: 2_000, output: '', ...end }] }
    if (end) run.checks = [{ name: 'fault-1', tries: 1, slowestMs: 0, passes: [], misses: [], ...tried }]
  }
const step = (exitCode: number, to = 40_500) =>
  all(anotherFault({ kind: 'run', ...command }, ['a'], 30_000, to), run => {
    run.commands = [{ name: 'fault-1', node: 'a', output: '', startedAt: 0, endedAt: 2_000, exitCode }]
  })
const slowHeal = all(reorgsUpTo(undefined), forked(40_000, 46_000), heal({ withinMs: 4_000 }))

testFinding('check-fault-1', [
  ['exit code 0', 'passed', 'succeeded', check({ exitCode: 0 })],
  ['exit code 1', 'promise', 'the check fault-1 ended with exit code 1 after 2', check({ exitCode: 1 })],
  ['exit code 124', 'promise', 'exit code 124', check({ exitCode: 124 })],
  ['it cannot tell', 'failed-command', 'exit code 125', check({ exitCode: 125 })],
  ['its program is missing', 'failed-command', 'could not start a program', check({ exitCode: 127 })],
  ['it was killed', 'failed-command', 'SIGKILL', check({ problem: 'was ended by SIGKILL' })],
  ['it timed out', 'failed-command', 'took longer', check({})],
  ['it did not run', 'failed-command', /did not run;/, check()],
  ['it did not run after a failed step', 'failed-command', 'because a step failed', step(1), check()],
])

testResult([
  ['a check fails', 'failed', /^the check fault-1/, check({ exitCode: 1 })],
  ['a step succeeds', 'passed', 'on one chain', step(0)],
  ['a step fails', 'inconclusive', /^the step fault-1 ended with exit code 1/, step(1)],
  ['a check of what a failed step was to do', 'inconclusive', /^the step/, step(1), check({ exitCode: 1 })],
  ['a heal is slow', 'failed', 'healed only', slowHeal],
  [
    'a step that outlasts the faults does not hide that',
    'inconclusive',
    'outlasted the faults',
    slowHeal,
    step(0, 45_000),
  ],
])

test('limits with `during: faults` do not apply while only a step runs', () => {
  const lag = all(
    reorgsUpTo(undefined),
    limited({ figure: 'lag', atMost: 6 }),
    headAt(45_000, 47_000, ['b'], 'm12', 12),
  )
  expect(finding('limits', lag, step(0, 50_000))).toMatchObject({ passed: true })
})

test.each([0, 1, 125])('every report has the output of a check with exit code %i', exitCode => {
  const record = runWith(check({ exitCode, output: 'first\n<b>last</b>' }))
  const verdict = judge(record)
  expect(verdictText(verdict, { color: false, verbose: true })).toContain('  | first\n  | <b>last</b>\n')
  expect(verdictJunit(verdict, 1)).toContain('first\n&lt;b&gt;last&lt;/b&gt;</system-out>')
  expect(verdictHtml(record, verdict)).toContain('<pre>first\n&lt;b>last&lt;/b></pre>')
})
