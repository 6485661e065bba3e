// Power losses, damaged files, and faults of disks and CPUs.
import { expect, test } from 'vitest'
import type { HostCounters } from '../../api/host-faults.ts'
import { noCounters } from '../../runtime/host/host.ts'
import {
  all,
  anotherFault,
  finding,
  gaps,
  judgeWith,
  type RecordChange,
  samplesOf,
  silent,
} from '../../test/fixtures/chaos/record-changes.ts'
import { names } from '../../test/fixtures/chaos/recorded-runs.ts'
import type { FaultAction } from '../faults/table.ts'

const END = 1e9
const disk = { kind: 'disk', full: false, delayMs: 0, errors: 0 } as const

/** From 25 s to 40 s, beside the partition of the healthy run. */
const leased =
  (action: FaultAction, targets: string[], counters?: Partial<HostCounters>): RecordChange =>
  run => {
    anotherFault(action, targets, 25_000, 40_000)(run)
    run.windows.at(-1)!.machines = counters && targets.map(node => ({ node, since: 1, ...noCounters, ...counters }))
  }
const full = leased({ ...disk, full: true }, ['b'], { failedCalls: 3 })
const slow = leased({ ...disk, delayMs: 100 }, ['b'], { delayedCalls: 3 })
const limited = (targets: string[]): RecordChange =>
  leased({ kind: 'cpu', milliCores: 50 }, targets, { stoppedMs: 900 })

/** Node b is down from that time for two seconds. */
const killed =
  (action: Partial<FaultAction>, at: number, hit: object = {}): RecordChange =>
  run => {
    anotherFault({ kind: 'kill', ...action } as FaultAction, ['b'], at, at + 2_000)(run)
    run.windows.at(-1)!.hits = [{ node: 'b', at, until: at + 2_000, pid: 101, ...hit }]
  }
const lost = (bytes: number) => ({ lost: { bytes, files: bytes > 0 ? ['1.log'] : [] } })
const powerLoss = (hit: object): RecordChange => killed({ kind: 'powerLoss' }, 25_000, hit)
const damage = (bytes = 1): RecordChange =>
  killed({ kind: 'disk', damage: { file: '*.log', how: 'flip', at: 0.5 } }, 25_000, lost(bytes))

const exits =
  (...times: number[]): RecordChange =>
  run => {
    run.exits = times.map(at => ({ node: 'b', at, code: 1, reason: 'ended with exit code 1: cannot write' }))
  }
const away = (from: number, to: number): RecordChange =>
  all(
    silent(from, to + 500, ['b']),
    gaps(from, to + 500, ['b']),
    samplesOf(to, END, ['b'], status => Object.assign(status, { pid: to, startedAt: to })),
  )
const watched = (watch: object): RecordChange =>
  all(powerLoss({ lost: { bytes: 0, files: [], ...watch } }), away(25_000, 27_000))
const forgets = (from: number, to: number): RecordChange =>
  samplesOf(from, to, ['b'], status => Object.assign(status, { finalized: { hash: 'm0', height: 0 } }))
const givesUp = (from: number): RecordChange =>
  samplesOf(from, 36_000, ['b'], status => Object.assign(status, { problem: 'consensus failure: cannot write' }))

test.each<[string, string, RegExp, RecordChange]>([
  ['ends on a full disk and comes back', 'passed', /one head/, all(full, exits(26_000, 30_000), away(26_000, 40_100))],
  [
    'ends on a full disk and stays down',
    'failed',
    /b silent.*cannot write/,
    all(full, exits(26_000), away(26_000, END)),
  ],
  ['ends before its disk is full', 'failed', /ended unexpectedly/, all(full, exits(23_000), away(23_000, 24_000))],
  ['ends long after that', 'failed', /ended unexpectedly/, all(full, exits(44_000), away(44_000, 44_500))],
  ['ends on a disk that is only slow', 'failed', /ended unexpectedly/, all(slow, exits(26_000), away(26_000, 27_000))],
  ['ends under a CPU limit', 'failed', /ended unexpectedly/, all(limited(['b']), exits(26_000), away(26_000, 27_000))],
  ['is silent under a CPU limit', 'passed', /one head/, all(limited(['b']), silent(26_000, 40_000, ['b']))],
  [
    'is replaced again long after it ended on a full disk',
    'failed',
    /restarted unexpectedly/,
    all(full, exits(26_000), away(26_000, 27_000), away(45_000, 45_500)),
  ],
  [
    'has not stored what it had finalized before its disk was full',
    'failed',
    /Finality never goes back/,
    all(full, exits(26_000), away(26_000, 30_000), forgets(30_000, 33_000)),
  ],
  [
    'gives up on a full disk until it is restarted',
    'passed',
    /one head/,
    all(full, givesUp(26_000), killed({}, 36_000), away(36_000, 38_000)),
  ],
  [
    'had given up before',
    'failed',
    /consensus failure/,
    all(full, givesUp(22_000), killed({}, 36_000), away(36_000, 38_000)),
  ],
  ['loses power', 'passed', /one head/, all(powerLoss(lost(0)), away(25_000, 27_000))],
  ['loses power after a whole watch', 'passed', /^(?!.*durability)/, watched({ watchedSince: 0 })],
  ['loses power after a late watch', 'passed', /not measured: .*durability/, watched({ watchedSince: 24_000 })],
  [
    'loses power and has written nothing',
    'passed',
    /not measured: .*durability/,
    watched({ watchedSince: 0, wroteNothing: true }),
  ],
  [
    'loses power and syncs elsewhere',
    'passed',
    /not measured: .*durability/,
    watched({ watchedSince: 0, syncedOutside: '/db' }),
  ],
  [
    'loses power and hides its syncs',
    'inconclusive',
    /durability was not measured: b uses io_uring/,
    watched({ watchedSince: 0, blind: 'uses io_uring' }),
  ],
  [
    'loses final blocks with its power',
    'failed',
    /Finality never goes back/,
    all(powerLoss(lost(9)), away(25_000, 27_000), forgets(27_000, 30_000)),
  ],
  ['syncs again after damage', 'passed', /one head/, all(damage(), away(25_000, 27_000), forgets(27_000, 30_000))],
  ['notices damage later', 'passed', /one head/, all(damage(), away(25_000, 27_000), forgets(33_000, 36_000))],
  ['needs two starts after damage', 'passed', /one head/, all(damage(), exits(27_500), away(25_000, 28_000))],
  [
    'refuses to start after damage',
    'failed',
    /b silent.*cannot write/,
    all(damage(), exits(27_500), away(25_000, END)),
  ],
  [
    'refuses to start after damage until it is wiped',
    'passed',
    /one head/,
    all(damage(), exits(27_500, 28_200), killed({ wipe: true }, 29_000, { pid: null }), away(25_000, 31_000)),
  ],
  [
    'starts after damage and crashes later',
    'failed',
    /ended unexpectedly/,
    all(damage(), away(25_000, 27_000), exits(33_000), away(33_000, 34_000)),
  ],
])('a node that %s: %s', (_, result, reason, change) => {
  expect(judgeWith(change)).toMatchObject({ result, reason: expect.stringMatching(reason) })
})

const sparesC: RecordChange = record => {
  for (const entry of record.windows.flatMap(({ machines = [] }) => machines))
    if (entry.node === 'c') Object.assign(entry, { failedCalls: 0 })
}
const failsAtB = (errors: number) => all(leased({ ...disk, errors }, ['b', 'c'], { failedCalls: 3 }), sparesC)

test.each<[string, boolean | null, string, RecordChange]>([
  ['random errors that spare a node', true, 'disk of b: 3 calls failed, and none of c', failsAtB(0.2)],
  ['certain errors that spare a node', false, 'c: 0 calls failed', failsAtB(1)],
  ['a full disk', true, 'disk of b: 3 calls failed', full],
  ['a slow disk', true, 'disk of b: 3 calls delayed', slow],
  ['a disk without calls', false, 'b: 0 calls failed', leased({ ...disk, errors: 0.5 }, ['b'], {})],
  ['a disk without counters', null, 'b: it reported no counters', leased({ ...disk, full: true }, ['b'])],
  ['a CPU limit', true, 'CPU of b: stopped for 900 ms', limited(['b'])],
  ['a CPU limit that is never reached', false, 'b: stopped for 0', leased({ kind: 'cpu', milliCores: 900 }, ['b'], {})],
  ['a power loss', true, '9 bytes', all(powerLoss(lost(9)), away(25_000, 27_000))],
  ['a power loss without a report', null, 'the writes of b were not watched', all(powerLoss({}), away(25_000, 27_000))],
  [
    'a pause that left a thread running',
    false,
    'b kept running with 1 thread',
    all(killed({ kind: 'pause' }, 25_000, { runningThreads: 1 }), silent(25_000, 27_000, ['b'])),
  ],
  ['damage that finds no file', false, '`*.log` matches no file', all(damage(0), away(25_000, 27_000))],
])('%s took effect: %s', (_, passed, text, change) => {
  expect(finding('effect', change)).toMatchObject({ passed, value: expect.stringContaining(text) })
})

const late = (from: number, to: number, nodes: string[]): RecordChange =>
  samplesOf(from, to, nodes, status => Object.assign(status, { lagMs: 900 }))

test.each<[string, boolean, RecordChange]>([
  ['all nodes are late under their CPU limit', false, all(limited(names), late(25_000, 45_000, names))],
  [
    'all nodes are late on slow disks',
    false,
    all(leased({ ...disk, delayMs: 900 }, names), late(25_000, 45_000, names)),
  ],
  ['they are still late long after it', true, all(limited(names), late(25_000, 53_000, names))],
  ['only the nodes without a limit are late', true, all(limited(['a', 'b', 'c']), late(25_000, 40_000, ['d']))],
])('when %s, the machine counts as overloaded: %s', (_, isOverloaded, change) => {
  const onTime = samplesOf(0, END, names, status => Object.assign(status, { lagMs: 5 }))
  expect(finding('conditions', all(onTime, change)).figures.overloaded).toBe(isOverloaded ? 1 : undefined)
})

test('the verdict lists the beginning of a watch', () => {
  expect(judgeWith(watched({ watchedSince: 1_000 })).processes).toEqual([
    expect.stringMatching(/^00:00:01.000 UTC b is traced .* seccomp filter and no_new_privs$/),
  ])
})
