import type { CheckRun, CheckTry, UserCheck } from '../../../api/experiment/user-checks.ts'
import {
  all,
  anotherFault,
  changedAt,
  lastWindow,
  lateTimers,
  type RecordChange,
  runnerStalled,
  silent,
  stoppedBy,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'

const passesAt = (...times: number[]) => ({ passes: times.map(from => ({ from, to: from + 100 })) })
const check =
  (fields?: Partial<CheckRun>): RecordChange =>
  run => {
    run.experiment = { ...run.experiment, checks: [{ name: 'p', command: ['p'], everyMs: 1_000, timeoutMs: 4_000 }] }
    if (fields)
      run.checks = [{ name: 'p', tries: 40, slowestMs: 100, misses: [], ...passesAt(19_000, 21_000), ...fields }]
  }
const miss = (to: number, exitCode?: number): CheckTry => ({
  from: to - (exitCode ? 100 : 4_000),
  to,
  ...(exitCode && { exitCode }),
  output: 'stale',
})
const missed = (...misses: CheckTry[]) => check({ misses })
const busyRunner: RecordChange = run => void Object.assign(run, { contention: [{ at: 29_000, share: 0.8 }] })
const changed = changedAt(25_000, 'a', 'restarted')
const failedRollback = all(stoppedBy({ kind: 'restart', maintenance: { timeoutMs: 1 } }, ['b'], 35_000), run => {
  run.commands = [{ name: 'fault-1', node: 'b', startedAt: 35_100, endedAt: 35_200, exitCode: 1, output: '' }]
})

testFinding('check-p', [
  ['it always succeeds', 'passed', 'succeeded 40 times', check({})],
  ['it breaks in a fault', 'promise', /code 1 9.9 s after the first fault began, during cut/, missed(miss(30_000, 1))],
  ['it breaks after the faults', 'promise', /after the last fault;/, missed(miss(50_000, 1))],
  ['it breaks before the faults', 'failed-command', 'before any fault', missed(miss(19_900, 1))],
  ['it cannot tell', 'failed-command', 'exit code 125', missed(miss(30_000, 125))],
  ['it breaks after it could not tell', 'promise', 'exit code 2', missed(miss(30_000, 125), miss(32_000, 2))],
  ['it breaks in a changed testnet', 'changed-testnet', 'exit code 1', missed(miss(30_000, 1)), changed],
  ['it breaks after a failed rollback', 'failed-command', 'had failed in b', missed(miss(36_000, 1)), failedRollback],
  ['it breaks before a failed rollback', 'promise', 'exit code 1', missed(miss(30_000, 1)), failedRollback],
  ['it times out', 'promise', 'took longer than 4.0 s', missed(miss(30_000))],
  ['it times out on a late machine', 'late-machine', 'late', missed(miss(30_000)), lateTimers(25_000, 31_000)],
  [
    'it times out in a stall of the runner',
    'late-machine',
    'late by 3.0 s',
    missed(miss(30_000)),
    runnerStalled(27_000, 30_000),
  ],
  ['it times out beside a short stall', 'promise', 'took longer', missed(miss(30_000)), runnerStalled(27_000, 27_500)],
  ['it breaks in a stall of the runner', 'promise', 'code 1', missed(miss(30_000, 1)), runnerStalled(27_000, 30_000)],
  ['it needs the CPU', 'late-machine', 'busy', check({ misses: [miss(30_000)], slowestMs: 1_000 }), busyRunner],
  ['it needs too little CPU for that', 'promise', 'took longer', missed(miss(30_000)), busyRunner],
  ['it times out after the last sample', 'missing-data', 'past the last sample', missed(miss(63_500))],
  ['no try met the fault', 'too-short', 'did not run during cut', check(passesAt(19_000, 20_010, 41_000))],
  ['one long try spans the fault', 'passed', 'succeeded', check({ passes: [{ from: 19_000, to: 45_000 }] })],
  ['it was lost', 'failed-command', 'was lost', check({ problem: 'was lost: its pod was replaced' })],
  ['it did not run', 'failed-command', 'did not run', check()],
])

const withFields =
  (fields: Partial<UserCheck>): RecordChange =>
  run =>
    void Object.assign(run.experiment.checks![0]!, fields)
const refused = (to: number): CheckTry => ({ ...miss(to, 1), isUnanswered: true })
/** The check asks b, which is down from 25 s to 29 s. */
const acrossKill = (misses: CheckTry[], passes = [19_000, 21_000, 36_000]) =>
  all(
    check({ node: 'b', misses, ...passesAt(...passes) }),
    withFields({ node: 'b' }),
    stoppedBy({ kind: 'kill' }, ['b'], 25_000, 4_000),
    silent(25_000, 30_000, ['b']),
  )
const atTheEnd = all(missed(miss(61_000, 1)), withFields({ everyMs: undefined }))
const step = anotherFault({ kind: 'run', command: ['send'], timeoutMs: 9_000 }, ['a'], 22_000, 24_000)

testFinding('check-p', [
  ['its node is down, and then starts', 'passed', 'while b ran', acrossKill([refused(25_100), refused(30_000)])],
  [
    'it is refused before the kill is confirmed',
    'passed',
    'while b ran',
    acrossKill([refused(25_100)]),
    lastWindow({ injectedAt: 25_200 }),
  ],
  ['it times out or cannot tell meanwhile', 'passed', 'while b ran', acrossKill([miss(26_000, 125), miss(30_000)])],
  ['the first answer after the start is wrong', 'promise', 'code 1', acrossKill([refused(25_100), miss(29_500, 1)])],
  ['it is refused when the node is back', 'promise', 'code 1', acrossKill([refused(25_100), refused(34_000)])],
  ['it is refused before the kill', 'promise', 'code 1', acrossKill([refused(23_000)])],
  ['another node is down', 'promise', 'code 1', acrossKill([refused(26_000)]), withFields({ node: 'a' })],
  ['no answer follows the kill', 'missing-data', 'no answer since', acrossKill([refused(25_100)], [19_000, 21_000])],
  ['it fails at the end, long after a restart by hand', 'promise', 'exit code 1', atTheEnd, changed],
  ['it fails just after one', 'changed-testnet', 'restarted', atTheEnd, changedAt(60_500, 'a', 'restarted')],
  ['it fails before one', 'promise', 'exit code 1', atTheEnd, changedAt(62_000, 'a', 'restarted')],
  ['one may have taken what a step sent', 'changed-testnet', 'restarted', atTheEnd, step, changed],
])
