// Power losses, damaged files, and faults of disks and CPUs: when a node may end, and what it may lose.

import { expect, test } from 'vitest'
import type { HostCounters } from '../../../api/control/host-faults.ts'
import { noCounters } from '../../../runtime/host/host.ts'
import {
  all,
  anotherFault,
  ends,
  finalizedAt,
  gaps,
  historyWith,
  judgeWith,
  lastWindow,
  type RecordChange,
  reporting,
  restarted,
  silent,
  stoppedBy,
  testnet,
  unsampled,
  withEvent,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { testFinding, testResult } from '../../../test/fixtures/chaos/verdict-tables.ts'
import type { FaultAction } from '../../faults/table.ts'
import { timelineOf } from './timeline.ts'

const disk = { kind: 'disk', full: false, delayMs: 0, errors: 0 } as const
/** From 25 s to 40 s, beside the partition of the healthy run. Node c counts nothing. */
const leased = (action: FaultAction, counters?: Partial<HostCounters>, targets = ['b']) =>
  all(
    anotherFault(action, targets, 25_000, 40_000),
    lastWindow({
      machines: counters && targets.map(node => ({ node, since: 1, ...noCounters, ...(node === 'b' && counters) })),
    }),
  )
const full = leased({ ...disk, full: true }, { failedCalls: 3 })
const slow = leased({ ...disk, delayMs: 100 }, { delayedCalls: 3 })
const cpuLimit = leased({ kind: 'cpu', milliCores: 50 }, { stoppedMs: 900 })
const killed = (action: FaultAction, at: number, hit = {}) => stoppedBy(action, ['b'], at, 2_000, { pid: 101, ...hit })
const lost = (bytes: number, watch = {}) => ({ lost: { bytes, files: bytes > 0 ? ['1.log'] : [], ...watch } })
const damage = (bytes = 1) => killed({ ...disk, damage: { file: '*.log', how: 'flip', at: 0.5 } }, 25_000, lost(bytes))
const exits = (...times: number[]) => all(...times.map(at => ends(['b'], at, 1, 'cannot write')))
const away = (from: number, to: number) =>
  all(silent(from, to + 500, ['b']), gaps(from, to + 500, ['b']), restarted(['b'], to))
const endsUntil = (from: number, to: number) => all(exits(from), away(from, to))
const back = away(25_000, 27_000)
const powerLoss = (hit: object) => all(killed({ kind: 'powerLoss' }, 25_000, hit), back)
const watched = (watch: object = {}) => powerLoss(lost(0, { watchedSince: 0, ...watch }))
const forgets = (from: number) => finalizedAt(from, from + 3_000, ['b'], 'm0', 0)
const givesUp = (from: number) =>
  all(
    reporting(from, 36_000, ['b'], { problem: 'cannot write' }),
    withEvent('b', { kind: 'alarm', at: from, name: 'panic', text: 'cannot write', lines: ['panic: cannot write'] }),
    killed({ kind: 'kill' }, 36_000),
    away(36_000, 38_000),
  )
const wipe = killed({ kind: 'kill', wipe: true }, 29_000, { pid: null })
const crashed = /^b crashed/
const cameBack = 'b came back from a restart'

testResult([
  ['a node ends on a full disk and comes back', 'passed', '', full, exits(26_000, 30_000), away(26_000, 40_100)],
  ['it stays down', 'failed', /b gave no answer.*cannot write/, full, endsUntil(26_000, 1e9)],
  ['it ends before its disk is full', 'failed', crashed, full, endsUntil(23_000, 24_000)],
  ['it ends long after that', 'failed', crashed, full, endsUntil(44_000, 44_500)],
  ['it is replaced again long after that', 'failed', crashed, full, endsUntil(26_000, 27_000), away(45_000, 45_500)],
  ['it had not stored its final blocks', 'failed', cameBack, full, endsUntil(26_000, 30_000), forgets(30_000)],
  ['it gives up until it is restarted', 'passed', '', full, givesUp(26_000)],
  ['it had given up before', 'failed', /^b logged a panic/, full, givesUp(22_000)],
  ['a node ends on a disk that is only slow', 'failed', crashed, slow, endsUntil(26_000, 27_000)],
  ['a node ends under a CPU limit', 'failed', crashed, cpuLimit, endsUntil(26_000, 27_000)],
  ['a node is silent under a CPU limit', 'passed', '', cpuLimit, silent(26_000, 40_000, ['b'])],
  ['a node loses power', 'passed', '', powerLoss(lost(0))],
  ['it hides its syncs', 'inconclusive', 'b uses io_uring', watched({ blind: 'uses io_uring' })],
  [
    'that is accepted',
    'passed',
    'accepted',
    watched({ blind: 'uses io_uring' }),
    testnet({ acceptGaps: ['durability'] }),
  ],
  ['it loses final blocks', 'failed', cameBack, powerLoss(lost(9)), forgets(27_000)],
  [
    'it loses them with a rename',
    'failed',
    'the power loss of b (`folders: strict`) took the rename of db/state (no fsync of the folder db)',
    watched({ folders: 'strict', unsynced: [{ file: 'db/state', what: 'rename' }] }),
    forgets(27_000),
  ],
  ['a node syncs again after damage', 'passed', '', damage(), back, forgets(27_000)],
  ['it notices the damage later', 'passed', '', damage(), back, forgets(33_000)],
  ['it needs two starts', 'passed', '', damage(), exits(27_500), away(25_000, 28_000)],
  ['it refuses to start', 'failed', /b gave no answer.*cannot write/, damage(), exits(27_500), away(25_000, 1e9)],
  ['it refuses until it is wiped', 'passed', '', damage(), exits(27_500, 28_200), wipe, away(25_000, 31_000)],
  ['it starts, and crashes later', 'failed', crashed, damage(), back, endsUntil(33_000, 34_000)],
])

testFinding('durability', [
  ['after a whole watch', 'passed', '', watched()],
  ['a node has written nothing', 'untested', '', watched({ wroteNothing: true })],
  ['it writes elsewhere', 'untested', '', watched({ wroteOutside: '/db' })],
  ['it has run without the watch', 'untested', '', watched({ folders: 'ordered', ranUnwatched: true })],
  ['its changes of folders did not fit', 'untested', '', watched({ folders: 'strict', hasOverflowed: true })],
])

const failsAtB = (errors: number) => leased({ ...disk, errors }, { failedCalls: 3 }, ['b', 'c'])
const runningThread = all(killed({ kind: 'pause' }, 25_000, { runningThreads: 1 }), silent(25_000, 27_000, ['b']))

testFinding('effect', [
  ['random errors that spare a node', 'no-effect', 'c: 0 calls failed; raise `errors`', failsAtB(0.2)],
  [
    'errors of which only the delay hit',
    'no-effect',
    '0 calls failed',
    leased({ ...disk, delayMs: 9, errors: 0.1 }, { delayedCalls: 3 }),
  ],
  ['certain errors that spare a node', 'no-effect', /no effect.*c: 0 calls failed/, failsAtB(1)],
  ['a full disk', 'passed', 'disk of b: 3 calls failed', full],
  ['a slow disk', 'passed', 'disk of b: 3 calls delayed', slow],
  ['a disk without calls', 'no-effect', /no effect.*b: 0 calls failed/, leased({ ...disk, errors: 0.5 }, {})],
  ['a disk without counters', 'no-effect', /nothing shows.*reported no counters/, leased({ ...disk, full: true })],
  ['a CPU limit', 'passed', 'CPU of b: stopped for 900 ms', cpuLimit],
  ['a CPU limit that is never reached', 'no-effect', 'b: stopped for 0', leased({ kind: 'cpu', milliCores: 900 }, {})],
  ['a power loss', 'passed', '9 bytes', powerLoss(lost(9))],
  ['a power loss without a report', 'no-effect', 'the writes of b were not watched', powerLoss({})],
  ['a pause that left a thread running', 'no-effect', 'b kept running with 1 thread', runningThread],
  ['damage that finds no file', 'no-effect', '`*.log` matches no file', damage(0), back],
])

test('the verdict lists the beginning of a watch', () => {
  expect(judgeWith(watched({ watchedSince: 1_000 })).processes).toEqual([
    expect.stringMatching(/^00:00:01.000 UTC b is traced .* seccomp filter and no_new_privs$/),
  ])
})

test('each process has its cause, and the state of its data', () => {
  const history = historyWith(full, endsUntil(26_000, 27_000), wipe, away(29_000, 31_000), away(50_000, 51_000))
  expect(timelineOf(history, 'b').processes.map(({ cause, mayHaveLostData }) => [cause, mayHaveLostData])).toEqual([
    ['first', false],
    ['allowed', false],
    ['fault', true],
    ['none', false],
  ])
})

test.each([
  ['a first kill that names it too', 101, 101],
  ['a first kill that names no process', null, 101],
  ['an id that no sample has shown', 101, 999],
])('a kill of a later process with the same id does not explain an earlier start, with %s', (_, first, seen) => {
  const history = historyWith(
    killed({ kind: 'kill' }, 22_000, { pid: first }),
    away(22_000, 25_000),
    killed({ kind: 'restart' }, 30_000, { pid: 25_000 }),
    away(30_000, 32_000),
    reporting(32_000, Infinity, ['b'], { pid: seen }),
    killed({ kind: 'kill' }, 36_000),
    away(36_000, 38_000),
  )
  expect(timelineOf(history, 'b').processes.map(({ cause }) => cause)).toEqual(['first', 'fault', 'fault', 'fault'])
})

test.each<[string, RecordChange, object[]]>([
  ['no answers', silent(45_000, 50_000, ['b']), [{ from: 44_500, to: 50_000, isOpen: false }]],
  ['none until the end', silent(55_000, Infinity, ['b']), [{ from: 54_500, to: 59_500, isOpen: true }]],
  ['a skipped poll', silent(45_000, 46_500, ['b']), []],
  ['a time in which nobody asked', unsampled(45_000, 50_000), []],
  ['a kill', all(killed({ kind: 'kill' }, 25_000), away(25_000, 30_000)), []],
  [
    'no answers before a kill',
    all(killed({ kind: 'kill' }, 25_000), away(21_000, 27_000)),
    [{ from: 20_500, to: 25_000 }],
  ],
])('the silences of %s', (_, change, silences) =>
  expect(timelineOf(historyWith(change), 'b').silences).toMatchObject(silences),
)
