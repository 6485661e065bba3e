import { expect, test } from 'vitest'
import type { CommandRun } from '../../api/commands.ts'
import {
  all,
  anotherFault,
  forked,
  heal,
  judgeWith,
  type RecordChange,
} from '../../test/fixtures/chaos/record-changes.ts'
import { healthyRun } from '../../test/fixtures/chaos/recorded-runs.ts'
import { verdictHtml } from '../report/html/page.ts'
import { verdictJunit } from '../report/junit.ts'
import { verdictText } from '../report/text.ts'
import { judge } from './judge.ts'
import { observe } from './observations.ts'
import { inForce } from './phases.ts'

const command = { command: ['mine'], timeoutMs: 5_000 }
const ran =
  (kind: CommandRun['kind'], end: Partial<CommandRun> | undefined): RecordChange =>
  run => {
    const times = { startedAt: 0, endedAt: 2_000 }
    if (end)
      run.commands = [...(run.commands ?? []), { kind, name: 'fault-1', node: 'a', output: '', ...times, ...end }]
  }
const check = (end?: Partial<CommandRun>) => all(heal({ checks: [{ name: 'fault-1', ...command }] }), ran('check', end))
const step = (end: Partial<CommandRun>) =>
  all(anotherFault({ kind: 'run', ...command }, ['a'], 30_000, 40_500), ran('step', end))

test.each<[string, RecordChange, string, RegExp]>([
  ['a check with exit code 0', check({ exitCode: 0 }), 'passed', /one head/],
  ['a check with exit code 1', check({ exitCode: 1 }), 'failed', /^Check fault-1: it ended with exit code 1 after 2/],
  ['a check with exit code 124', check({ exitCode: 124 }), 'failed', /exit code 124/],
  ['a check that cannot tell', check({ exitCode: 125 }), 'inconclusive', /exit code 125/],
  ['a check whose program is missing', check({ exitCode: 127 }), 'inconclusive', /could not start a program/],
  ['a check that was killed', check({ problem: 'was ended by SIGKILL' }), 'inconclusive', /SIGKILL/],
  ['a check that did not run', check(), 'inconclusive', /did not run/],
  ['a step with exit code 0', step({ exitCode: 0 }), 'passed', /one head/],
  ['a step with exit code 1', step({ exitCode: 1 }), 'inconclusive', /^the step fault-1 ended with exit code 1/],
  [
    'a failed check after a failed step',
    all(step({ exitCode: 1 }), check({ exitCode: 1 })),
    'inconclusive',
    /^the step/,
  ],
])('%s', (_, change, result, reason) => {
  expect(judgeWith(change)).toMatchObject({ result, reason: expect.stringMatching(reason) })
})

test('a step that outlasts the faults does not hide a slow heal', () => {
  const slow = all(forked(40_000, 46_000), heal({ withinMs: 4_000 }))
  const waiting = all(anotherFault({ kind: 'run', ...command }, ['a'], 30_000, 45_000), ran('step', { exitCode: 0 }))
  expect(judgeWith(slow).result).toBe('failed')
  expect(judgeWith(all(slow, waiting))).toMatchObject({
    result: 'inconclusive',
    reason: expect.stringContaining('it outlasted the faults'),
  })
})

test('limits with `during: faults` apply while a fault is in force, not while only a step runs', () => {
  const record = healthyRun()
  const before = inForce(observe(record).windows)
  step({ exitCode: 0 })(record)
  expect(observe(record).windows.at(-1)!.to).toBeGreaterThan(before.at(-1)!.to)
  expect(inForce(observe(record).windows)).toEqual(before)
})

test.each([0, 1, 125])('every report has the output of a check with exit code %i', exitCode => {
  const record = healthyRun()
  check({ exitCode, output: 'first\n<b>last</b>' })(record)
  const verdict = judge(record)
  expect(verdictText(verdict, { color: false })).toContain('  | first\n  | <b>last</b>\n')
  expect(verdictJunit(verdict, 1)).toContain('first\n&lt;b&gt;last&lt;/b&gt;</system-out>')
  expect(verdictHtml(record, verdict)).toContain('<pre>first\n&lt;b&gt;last&lt;/b&gt;</pre>')
})
