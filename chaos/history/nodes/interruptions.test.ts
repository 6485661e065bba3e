import { expect, test } from 'vitest'
import { type MemoryKill, memoryExit } from '../../../api/control/out-of-memory.ts'
import { grows, paused, pausing } from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  changedAt,
  ends,
  finalizedAt,
  finding,
  forked,
  heal,
  historyWith,
  judgeWith,
  lastWindow,
  type RecordChange,
  restarted,
  runWith,
  silent,
  stoppedBy,
  testnet,
  withEvent,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { stranded } from '../../../test/fixtures/chaos/transaction-changes.ts'
import { testFinding, testResult } from '../../../test/fixtures/chaos/verdict-tables.ts'
import type { Interruption } from '../../journal/record.ts'
import { runTimelineOf } from '../../report/evidence/timeline.ts'
import { judge } from '../../verdict/judge.ts'
import { addressChangeAt } from './interruptions.ts'

/** Kubernetes keeps the node down in this time. */
const interrupted = (node: string, from: number, to: number | null, fields: Partial<Interruption> = {}): RecordChange =>
  all(silent(from, to ?? Infinity, [node]), restarted([node], to ?? Infinity), run => {
    const reasons = [{ at: from, reason: 'EvictionByEvictionAPI', message: 'Eviction API: evicting' }]
    run.interruptions = [...(run.interruptions ?? []), { node, from, to, takes: 'pod', reasons, ...fields }]
  })
const evicted = interrupted('b', 46_000, 54_000)
const killedFor = (kill: MemoryKill) =>
  all(ends(['b'], 50_000), run => Object.assign(run, { exits: [{ node: 'b', ...memoryExit(50_000, kill) }] }))
const named = 'Kubernetes interrupted b (EvictionByEvictionAPI: Eviction API: evicting)'
const forgets = finalizedAt(55_000, 57_000, ['b'], 'm12', 12)
const forMemory = interrupted('b', 52_000, 55_000, { takes: 'process' })
const requested = { takes: 'process', isRequested: true } as const
const moved: RecordChange = run => {
  run.interruptions = [addressChangeAt(30_000, 'b', '10.0.0.2', '10.0.0.3')]
}

testResult([
  ['another address decides nothing', 'passed', '', moved],
  ['it explains nodes that stay apart', 'inconclusive', 'the engine moved b', moved, forked(times.gone, Infinity)],
  ['it explains no crash', 'failed', /^b crashed/, moved, ends(['b'], 58_000)],
  ['an eviction takes away the pass', 'inconclusive', named, evicted],
  ['a node that never comes back is not charged to the chain', 'inconclusive', named, interrupted('b', 30_000, null)],
  ['a node may lose its data with its pod', 'inconclusive', named, interrupted('b', 52_000, 55_000), forgets],
  ['it may not lose its data with its process', 'failed', /^b /, forMemory, forgets],
  [
    'a fork still fails',
    'failed',
    'the chain forked',
    evicted,
    withEvent('c', { at: 50_000, kind: 'finalized', hash: 'other', height: 12 }),
  ],
  [
    'an error of its sidecar is no crash of a client',
    'inconclusive',
    'an error of Trellis interrupted b',
    ends(['b'], 52_200),
    run => Object.assign(run.exits!.at(-1)!, { isDefect: true }),
    silent(52_200, 55_000, ['b']),
    restarted(['b'], 55_000),
  ],
  ['a kill under its own limit fails', 'failed', /^b .*under its limit of 1Gi/, killedFor({ ownLimit: '1Gi' })],
  [
    'a machine without memory does not',
    'inconclusive',
    /the kernel interrupted b/,
    killedFor({ isMachineShort: true }),
  ],
  ['a later crash still fails', 'failed', /^b crashed/, evicted, ends(['b'], 58_000)],
  ['an earlier crash still fails', 'failed', /^b crashed/, evicted, ends(['b'], 43_000)],
  [
    'the end of a process that lost another container is no crash',
    'inconclusive',
    named,
    forMemory,
    ends(['b'], 52_200),
  ],
  ['the hang of another node still fails', 'failed', /^c /, evicted, silent(47_000, 58_000, ['c'])],
  ['a container that a fault needed decides nothing', 'passed', '', interrupted('b', 44_000, 50_000, requested)],
  [
    'one that never starts does',
    'inconclusive',
    'was still starting the container of b',
    interrupted('b', 22_000, null, requested),
  ],
])

const start = (node: string, launchedAt: number, data: 'none' | 'kept' | 'wiped' = 'kept') =>
  withEvent(node, { at: launchedAt + 100, kind: 'start', launchedAt, data, heldMs: 0, ranOut: false })
const refusesToStart = (node: string) => all(silent(30_000, Infinity, [node]), ends([node], 36_000))
const signsTwice = (node: string) =>
  all(withEvent('a', { at: 58_000, kind: 'equivocation', producer: node, height: 24 }), run => {
    for (const each of run.testnet.nodes) each.validator = each.name
  })
const losesTransaction = (node: string) =>
  all(heal({ lostTransactions: 0 }), stranded('nowhere', { node, start: 15_000 }))
const fork = withEvent('c', { at: 50_000, kind: 'finalized', hash: 'other', height: 12 })
const withoutVolume = (node: string) => interrupted(node, 30_000, 33_000, { data: 'lost' })
const deletedByFault = interrupted('b', 44_000, 47_000, { data: 'lost', isRequested: true })
const withVolume = interrupted('b', 30_000, 33_000, { data: 'kept' })
const loss = `${named} and took its data, which only \`storage\` keeps`

for (const [what, happens] of Object.entries({ refusesToStart, signsTwice }))
  testResult([
    [`${what} after the loss of its data`, 'inconclusive', loss, withoutVolume('b'), happens('b')],
    [`${what} with a volume`, 'failed', /^b /, withVolume, happens('b')],
    [`${what} with a new volume`, 'inconclusive', loss, withVolume, start('b', 34_000, 'none'), happens('b')],
    [`${what} beside a node without data`, 'failed', /^c /, withoutVolume('b'), happens('b'), happens('c')],
  ])

testResult([
  ['a pod that a fault deletes takes no pass away', 'passed', '', deletedByFault],
  ['it explains a refusal to start', 'inconclusive', '`storage`', deletedByFault, ends(['b'], 47_100)],
  ['a transaction may go with its pod', 'inconclusive', loss, withoutVolume('b'), losesTransaction('b')],
  ['that of another node may not', 'failed', 'is lost', withoutVolume('b'), losesTransaction('c')],
  ['two of four validators without data may fork', 'inconclusive', loss, withoutVolume('b'), withoutVolume('d'), fork],
  ['an excused crash hides no later one', 'failed', /^b crashed/, evicted, ends(['b'], 53_000), ends(['b'], 58_000)],
  [
    'a node owes its blocks after a restart by hand',
    'failed',
    /^b came back/,
    all(changedAt(54_900, 'b', 'restarted'), restarted(['b'], 55_000), forgets),
  ],
])

/** The kill of a node ends at 42 s, and it answers again at 47 s, which is later than `heal.within` allows. */
const slowReturn = all(
  heal({ withinMs: 3_000 }),
  start('a', 500),
  stoppedBy({ kind: 'kill' }, ['a'], 41_000, 1_000),
  silent(41_000, 47_000, ['a']),
  restarted(['a'], 42_100),
)
testFinding('healed', [
  ['a client that is slow to start misses the limit', 'promise', 'healed only', slowReturn, start('a', 42_300)],
  ['one that Trellis starts late does not', 'passed', '', slowReturn, start('a', 45_500)],
  ['nor does one that it never starts', 'late-machine', 'still starting', slowReturn, silent(41_000, Infinity, ['a'])],
  ['a start after a crash adds no time', 'promise', 'healed only', slowReturn, ends(['a'], 44_000), start('a', 45_500)],
])

test('the heal is measured from the start of the last program', () => {
  const tookMs = (launchedAt: number) => finding('healed', slowReturn, start('a', launchedAt)).figures.tookMs!
  expect(tookMs(42_300) - tookMs(45_500)).toBe(3_200)
})

const unreachable: RecordChange = run => {
  const reasons = [{ at: 42_000, reason: 'Unreachable' }]
  run.interruptions = ['b', 'c', 'd'].map(node => ({ node, from: 42_000, to: 59_000, reasons }))
}
const notKilled = all(
  stoppedBy({ kind: 'kill' }, ['b', 'c', 'd'], 42_000, 17_000),
  lastWindow({ injectedAt: null, liftedAt: null, endedAt: null, failures: [{ node: 'b', message: 'no answer' }] }),
)
testFinding('fork', [
  ['nodes that the runner cannot reach may still vote', 'passed', '', unreachable],
  ['so may nodes whose kill has failed', 'passed', '', notKilled],
])

const apart = forked(times.gone, Infinity)
testFinding('healed', [
  ['an interruption explains a late heal', 'interrupted', named, apart, interrupted('b', 41_000, 44_000)],
  ['a node that joins does not', 'promise', 'had not healed', apart, changedAt(41_000, 'e', 'joined')],
  ['one at the very end does not', 'promise', 'had not healed', apart, interrupted('b', 58_000, 58_600)],
])

const bft = testnet({ blocks: 'turns', finality: 'instant', checkpointInterval: 1 })
const stands = (until: number) => all(grows({ gapAfter: pausing(20_000, until) }), bft)
const waits = (node: string, from = 21_000) => interrupted(node, from, null, requested)
const bootstrap: RecordChange = run => void Object.assign(run.testnet.nodes[3]!, { role: 'bootstrap', weight: 0 })
const mayHalt = all(stands(90_000), silent(20_500, 42_000, ['a', 'b', 'c']))
testFinding('halt', [
  [
    'three of four owe blocks while one waits for its container',
    'promise',
    'halted',
    stands(60_000),
    paused(['d']),
    waits('d'),
  ],
  ['they owe the first block after the faults too', 'promise', 'halted', mayHalt, waits('d')],
  ['two of four do not', 'interrupted', 'was still starting', mayHalt, waits('c', 45_000), waits('d')],
  ['nodes may need their bootstrap node', 'interrupted', 'was still starting', mayHalt, bootstrap, waits('d')],
])

testFinding('healed', [
  [
    'a wait for DNS explains a late heal',
    'interrupted',
    'DNS',
    forked(times.gone, 53_000),
    run => {
      const reasons = [{ at: 41_000, reason: 'DNS' }]
      run.interruptions = [{ node: 'b', from: 41_000, to: 50_000, isRequested: true, reasons }]
    },
  ],
])

test('the timeline has the reason that Kubernetes gave', () => {
  const entries = runTimelineOf(historyWith(evicted), judgeWith(evicted), [])
  expect(entries.filter(({ kind }) => kind === 'kubernetes').map(({ at, node, text }) => [at, node, text])).toEqual([
    [46_000, 'b', 'EvictionByEvictionAPI: Eviction API: evicting'],
    [54_000, 'b', 'it can run again after 8.0 s'],
  ])
  expect(entries.filter(({ text }) => text.includes('killed by the fault'))).toEqual([])
})

test("an interruption excuses a failed check of the user's script", () => {
  const own = { ...finding('healed'), id: 'own-1', passed: false, cause: 'promise' } as const
  const duringCheck = interrupted('b', times.done + 1_000, null)
  const results = [all(), evicted, duringCheck].map(change => judge(runWith(change), [own]).result)
  expect(results).toEqual(['failed', 'inconclusive', 'inconclusive'])
})
