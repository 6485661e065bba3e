import { expect, test } from 'vitest'
import { grows, hung, pausing } from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  anotherFault,
  finalizedAt,
  judgeWith,
  killedForGood,
  lastWindow,
  type RecordChange,
  runWith,
  silent,
  slightDelay,
  testnet,
  withoutEvents,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { healthySample, names, times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'
import { compile } from '../../faults/compile.ts'
import { historyOf } from '../../faults/history-of.ts'
import type { RecordedReading } from '../../journal/record.ts'
import type { RunService } from '../../model/testnet-facts.ts'
import { foreseeGaps } from '../foresight.ts'
import { openFindings } from '../judge.ts'

/** `heal.within` is over at 50.15 s, and the run at 60 s. */
const DUE = times.gone + 10_000
const heightAt = (at: number): number => healthySample(0, at, 'b').status!.head.height
const every = (ms: number, from: number): number[] =>
  Array.from({ length: Math.floor((times.done - from) / ms) }, (_, index) => from + index * ms)

type Comparison = NonNullable<RecordedReading['comparison']>
const compared = (fields: Partial<Comparison> = {}): Pick<RecordedReading, 'comparison'> => ({
  comparison: {
    service: 'x',
    node: 'x',
    isEmpty: false,
    isPinned: false,
    summary: '3 items',
    differences: [],
    ...fields,
  },
})

/** Adds a service on node b that follows its chain and agrees with it, apart from what `read` gives for a time. */
const indexer =
  (read: (at: number) => Partial<RecordedReading> = () => ({}), fields: Partial<RunService> = {}): RecordChange =>
  run => {
    const service = {
      name: 'indexer',
      peerId: 'i',
      host: '',
      uses: ['b'],
      hasProgress: true,
      hasCompare: true,
      ...fields,
    }
    for (const node of run.testnet.nodes) if (service.uses.includes(node.name)) node.services = [service]
    const none = { hash: '', height: 0 }
    const status = {
      pid: 7,
      startedAt: 1,
      head: none,
      finalized: none,
      mesh: {},
      pool: 0,
      reorgs: { count: 0, deepest: 0 },
    }
    const readings = [times.inject - 100, ...every(500, times.gone)].map(at => ({
      at,
      service: 'indexer',
      node: 'b',
      progress: { height: heightAt(at) },
      ...compared(),
      ...read(at),
    }))
    const samples = every(500, times.steady).map((at, round) => ({ round, at, node: 'indexer', status }))
    run.services = { samples, readings, events: [], gaps: [], usage: [] }
  }
const crashes: RecordChange = run => {
  run.services!.exits = [{ node: 'indexer', at: 30_000, code: 1, reason: 'ended with exit code 1: bye' }]
}
const downFrom =
  (from: number): RecordChange =>
  run => {
    for (const sample of run.services!.samples) if (sample.at >= from) sample.status = null
  }
const stopsAt = (from: number) => (at: number) => ({ progress: { height: heightAt(Math.min(at, from)) } })
const deadBlock = compared({ service: 'y', differences: ['only the service has "r25"'] })
const failure = (side: 'service' | 'node', isMistake?: true) => ({
  comparison: undefined,
  compareFailure: { side, message: 'no answer', isMistake },
})
const after = (reading: Partial<RecordedReading>) => (at: number) => (at > times.inject ? reading : {})
/** The node's answer changes with each reading, and the service is so far behind. */
const moving =
  (lagMs: number, isPinned = false) =>
  (at: number) =>
    compared({ isPinned, node: `${at}`, service: `${at - lagMs}`, differences: [`the node has ${at}`] })

testFinding('service-indexer', [
  [
    'a sound one',
    'passed',
    /did not crash; it had caught up .*; its data agreed with that of b \(3 items\)/,
    indexer(),
  ],
  [
    'another order of what may be rows',
    'missing-data',
    'select the rows as a list',
    indexer(after(compared({ service: 'y', differences: ['the order differs'], isOrderUnclear: true }))),
  ],
  [
    'without `compare`',
    'passed',
    'the data of indexer was not checked',
    indexer(() => deadBlock, { hasCompare: false }),
  ],
  [
    'a crash',
    'proof',
    'indexer crashed 9.9 s after the first fault began: it ended with exit code 1',
    indexer(),
    crashes,
  ],
  ['no process at the end', 'too-short', 'did not run at the end', indexer(), downFrom(55_000)],
  [
    'one that stays on a longer dead branch',
    'promise',
    'is at height 35',
    indexer(() => ({ progress: { height: 35 } })),
  ],
  ['a height that stays', 'promise', 'is at height 25, and b had', indexer(() => ({ progress: { height: 25 } }))],
  [
    'the height of the heal',
    'promise',
    'had not caught up',
    indexer(() => ({ progress: { height: heightAt(times.merged) } })),
  ],
  [
    'a late catch-up',
    'promise',
    'had not caught up',
    indexer(at => (at < DUE + 3_000 ? { progress: { height: 9 } } : {})),
  ],
  [
    'a slow catch-up in time',
    'passed',
    'caught up 9.5 s after',
    indexer(at => (at < DUE - 600 ? { progress: { height: 9 } } : {})),
  ],
  [
    'a dead block as its head',
    'promise',
    'is at the block r25, which is not on',
    indexer(() => ({ progress: { hash: 'r25' } })),
  ],
  ['work that stays', 'promise', 'has 2 jobs pending', indexer(() => ({ progress: { pending: 2 } }))],
  ['no work', 'passed', 'caught up', indexer(() => ({ progress: { pending: 0 } }))],
  ['a hang', 'promise', 'gives no progress (timeout)', indexer(() => ({ progress: undefined, silence: 'timeout' }))],
  ['a stop after the catch-up', 'promise', 'had caught up, but then made no progress', indexer(stopsAt(45_000))],
  ['a stop for less than `heal.within`', 'too-short', 'made no progress', indexer(stopsAt(51_000))],
  ['a stop in the last moment', 'passed', 'caught up', indexer(stopsAt(57_000))],
  ['a stop that ends', 'passed', 'caught up', indexer(at => (at < 58_000 ? stopsAt(45_000)(at) : {}))],
  [
    'a hang after the catch-up',
    'promise',
    'gives no progress (timeout)',
    indexer(at => (at > 45_000 ? { progress: undefined, silence: 'timeout' } : {}), { hasCompare: false }),
  ],
  ['a difference that stays', 'promise', 'only the service has "r25"', indexer(() => deadBlock)],
  ['a difference that goes away', 'passed', 'agreed', indexer(at => (at < DUE - 1_000 ? deadBlock : {}))],
  ['a difference after an agreement', 'promise', 'still differed', indexer(at => (at > 45_000 ? deadBlock : {}))],
  ['a difference in the last moment', 'passed', 'agreed', indexer(at => (at > 58_000 ? deadBlock : {}))],
  [
    'an agreement from before the heal only',
    'promise',
    'still differed',
    indexer(at => (at > 40_500 ? deadBlock : {})),
  ],
  ['a service that lags behind a changing answer', 'passed', 'agreed', indexer(moving(1_000))],
  ['answers that never meet', 'too-short', 'limit both requests to `$height`', indexer(moving(1))],
  ['changing answers for one height', 'promise', 'still differed', indexer(moving(1_000, true))],
  ['two empty answers', 'missing-data', 'proves nothing', indexer(() => compared({ isEmpty: true }))],
  ['a node that refuses', 'missing-data', 'was not compared', indexer(() => failure('node'))],
  ['a request that never fitted', 'failed-command', 'was not compared', indexer(() => failure('service', true))],
  ['a request that fitted before the faults', 'promise', 'gave no data', indexer(after(failure('service', true)))],
  ['a node that stays down', 'passed', 'a fault keeps b down', indexer(() => deadBlock), killedForGood(['b'])],
  [
    'a start that waits for one of its nodes',
    'missing-data',
    'starts only when all its nodes are ready, and a fault keeps b down',
    indexer(after({ node: 'a', progress: undefined, comparison: undefined, silence: 'busy' }), { uses: ['a', 'b'] }),
    killedForGood(['b']),
    downFrom(35_000),
  ],
])

/** Makes the partition of the run a reorg of b and d, during which the service had got so far. */
const reorgAt =
  (progress: RecordedReading['progress'], at = 30_000): RecordChange =>
  run => {
    const action = { kind: 'reorg', depth: 5, newBlocks: 10 } as const
    run.experiment = {
      ...run.experiment,
      faults: [{ ...run.experiment.faults[0]!, select: { names: ['b', 'd'] }, action }],
    }
    run.windows[0]!.reorg = { fork: { hash: 'm20', height: 20 }, lost: { hash: 'r25', height: 25 } }
    run.services!.readings.splice(1, 0, { at, service: 'indexer', node: 'b', progress })
  }
const onBothSides = indexer(undefined, { uses: ['b', 'a'] })

testFinding('service-indexer', [
  ['it had a block that died', 'passed', 'agreed', indexer(), reorgAt({ height: 21 })],
  ['it stayed at the fork', 'untested', 'raise `depth`', indexer(), reorgAt({ height: 20, hash: 'm20' })],
  ['it went on only after the cut', 'untested', 'raise `depth`', indexer(), reorgAt({ height: 21 }, times.lifted)],
  ['it reports no height', 'untested', '`progress.height`', indexer(), reorgAt({ pending: 0 })],
  ['it may have followed the other branch', 'untested', 'select a in', onBothSides, reorgAt({ height: 23 })],
  ['its hash shows the branch', 'passed', 'agreed', onBothSides, reorgAt({ hash: 'r23' })],
  ['its data is wrong all the same', 'promise', 'still differed', indexer(() => deadBlock), reorgAt({ height: 20 })],
])

test('the run goes on while the data differs', () => {
  const open = (from: number) => openFindings(historyOf(runWith(indexer(at => (at > from ? deadBlock : {})))))
  expect(open(58_000)).toContain('service-indexer')
  expect(open(Infinity)).not.toContain('service-indexer')
})

test('faults on a service have their effect, and change no finding of the nodes', () => {
  const cut = anotherFault({ kind: 'partition', shape: 'isolate', direction: 'both' }, ['indexer'], 22_000, 26_000)
  const counted: RecordChange = run =>
    lastWindow({ counters: [{ ...run.windows[0]!.counters[0]!, node: 'indexer' }] })(run)
  expect(judgeWith(indexer(), cut).reason).toContain('indexer had no traffic on its links')
  const kill = all(
    anotherFault({ kind: 'kill' }, ['indexer'], 30_000),
    lastWindow({ hits: [{ node: 'indexer', at: 30_000, until: null, pid: 7 }] }),
    downFrom(30_000),
  )
  const { result, findings } = judgeWith(indexer(), cut, counted, kill)
  expect(result).toBe('passed')
  expect(findings.find(({ id }) => id === 'effect')!.value).toContain('kill of indexer')
  const ofNodes = (some: typeof findings) => some.filter(({ id }) => id !== 'effect' && id !== 'service-indexer')
  expect(ofNodes(findings)).toEqual(ofNodes(judgeWith().findings))
  expect(judgeWith(indexer(), cut, lastWindow({ counters: [{ node: 'indexer', links: [] }] })).cause?.kind).toBe(
    'no-effect',
  )
})

const unlisted = (neededBy: string[], mayFinish = false, allowsExits = false) =>
  indexer(undefined, { hasProgress: false, hasCompare: false, neededBy, mayFinish, allowsExits })
const finishesAt = (at: number): RecordChange =>
  all(downFrom(at), run => {
    run.services!.exits = [{ node: 'indexer', at, code: 0, reason: 'ended with exit code 0' }]
  })

const failsAt =
  (...times: number[]): RecordChange =>
  run => {
    run.services!.exits = times.map(at => ({ node: 'indexer', at, code: 1, reason: 'ended with exit code 1' }))
  }

const downUntil =
  (to: number): RecordChange =>
  run => {
    for (const sample of run.services!.samples) if (sample.at < to) sample.status = null
  }

testFinding('service-indexer', [
  ['a task that may end', 'passed', 'ended 1 time', unlisted([], true, true), finishesAt(30_000)],
  ['a service that may crash', 'passed', 'allowExits', unlisted([], false, true), crashes],
  ['another service that does so in a fault', 'service-ended', 'allowExits', unlisted([], true), finishesAt(30_000)],
  ['one that does so before the faults', 'passed', 'finished with exit code 0', unlisted([], true), finishesAt(15_000)],
  ['a task that ended earlier', 'absent', '', unlisted([], true), downFrom(0)],
  ['a service that was given up earlier', 'unmeasured', 'did not run', unlisted(['b']), downFrom(0)],
  ['a service that keeps restarting', 'unmeasured', 'before any fault', unlisted([]), failsAt(15_000, 30_000)],
  ['one that waits for its next try', 'unmeasured', 'did not run', unlisted([]), downUntil(29_000), failsAt(30_000)],
  [
    'such a service that a fault selects',
    'untested',
    'before any fault, indexer ended with exit code 1',
    unlisted([]),
    failsAt(15_000, 30_000),
    anotherFault({ kind: 'kill' }, ['indexer'], 22_000, 26_000),
  ],
  ['one that begins with that in a fault', 'proof', 'allowExits', unlisted([]), failsAt(30_000, 31_000)],
  ['a service of the Testnet that crashes before the faults', 'proof', 'exit code 1', indexer(), failsAt(15_000)],
  ['a task that fails', 'proof', 'exit code 1', unlisted([], true), crashes],
  ['exit code 0 under `restart: always`', 'proof', 'exit code 0', unlisted([]), finishesAt(30_000)],
])

const outage = anotherFault({ kind: 'kill' }, ['indexer'], 22_000, 26_000)
const slowness = anotherFault(slightDelay, ['indexer'], 22_000, 26_000)
const restart = anotherFault({ kind: 'restart' }, ['indexer'], 22_000)
const nodeEndsAt =
  (at: number): RecordChange =>
  run => {
    run.exits = [{ node: 'b', at, code: 1, reason: 'ended with exit code 1' }]
  }

testFinding('crash', [
  ['a node ends without a service that it needs', 'passed', '', unlisted(['b']), outage, nodeEndsAt(23_000)],
  ['it ends when that service is long back', 'proof', 'b crashed', unlisted(['b']), outage, nodeEndsAt(50_000)],
  ['the same after a restart without a duration', 'proof', 'b crashed', unlisted(['b']), restart, nodeEndsAt(50_000)],
  ['that service is only slow', 'missing-data', 'b crashed', unlisted(['b']), slowness, nodeEndsAt(23_000)],
  ['it may need the service', 'missing-data', '`depends_on`', unlisted(['a']), outage, nodeEndsAt(23_000)],
  ['the Testnet says that the service only uses it', 'proof', 'b crashed', indexer(), outage, nodeEndsAt(23_000)],
])

const waits = all(unlisted(['b']), hung(46_000, 54_000, ['b']))
const slowMeanwhile = anotherFault(slightDelay, ['indexer'], 45_000, 55_000)
const signsTwice: RecordChange = run => {
  for (const node of run.testnet.nodes) node.validator = node.name
  run.events.push({ node: 'a', event: { at: 58_000, kind: 'equivocation', producer: 'b', height: 24 } })
}
const wipe = anotherFault({ kind: 'kill', wipe: true }, ['indexer'], 22_000, 26_000)

const stands = all(
  grows({ gapAfter: pausing(45_000, 62_000) }),
  testnet({ blocks: 'turns', finality: 'instant' }),
  unlisted(names),
)
const downBetween = (from: number, to: number) => anotherFault({ kind: 'kill' }, ['indexer'], from, to)

testFinding('halt', [
  ['the chain may wait for a service that its nodes need', 'passed', '', stands, downBetween(45_000, 61_000)],
  [
    'a slow service makes that wait a doubt',
    'missing-data',
    'hit indexer',
    stands,
    anotherFault(slightDelay, ['indexer'], 45_000, 61_000),
  ],
  ['it may not once that service is back', 'promise', 'halted', stands, outage],
])

testFinding('responsive', [
  ['a node may wait while a service that it needs is down', 'passed', '', waits, downBetween(45_000, 55_000)],
  ['it may while that service is slow', 'missing-data', 'hit indexer', waits, slowMeanwhile],
  [
    'so may a node that is not known to need it',
    'missing-data',
    '`depends_on`',
    unlisted(['a']),
    hung(46_000, 54_000, ['b']),
    downBetween(45_000, 55_000),
  ],
  [
    'it may if it gave its last answer just before that service was wiped',
    'missing-data',
    'hit indexer',
    unlisted(['a']),
    hung(46_000, 54_000, ['b']),
    anotherFault({ kind: 'kill', wipe: true }, ['indexer'], 46_200, 55_000),
  ],
  ['it may not once that service is back', 'promise', 'b hung', waits, slowness],
  [
    'a short wait does not excuse a long silence',
    'promise',
    'b hung',
    waits,
    anotherFault(slightDelay, ['indexer'], 45_000, 47_000),
  ],
])

testFinding('signing', [
  [
    'a node may sign twice if its service has lost its data',
    'missing-data',
    'which b needs',
    unlisted(['b']),
    wipe,
    signsTwice,
  ],
  ['it may not if that service has kept its data', 'proof', 'b signed twice', unlisted(['b']), outage, signsTwice],
])

test('a node must recover only if its service does', () => {
  const resultWith = (fault: RecordChange) => judgeWith(unlisted(['b']), fault, silent(23_000, Infinity, ['b'])).result
  expect(resultWith(outage)).toBe('failed')
  expect(resultWith(anotherFault({ kind: 'kill' }, ['indexer'], 22_000))).toBe('inconclusive')
})

const withoutFirstFault: RecordChange = run => {
  run.experiment = { ...run.experiment, faults: run.experiment.faults.slice(1) }
  run.windows.shift()
}
const unknownFinality = all(
  testnet({ finality: 'reported' }),
  finalizedAt(0, Infinity, names, 'm0', 0),
  withoutEvents('finalized'),
)

test.each([
  ['a service that nodes may need', 'blocking', unlisted([])],
  ['a service that only uses the nodes', 'no-fault', indexer()],
])('with a fault only on %s, untested forks are a gap with the status %s', (_, status, service) => {
  const changes = [service, outage, withoutFirstFault, unknownFinality]
  expect(judgeWith(...changes).gaps).toContainEqual(expect.objectContaining({ id: 'fork', status }))
  const record = runWith(...changes)
  const { experiment, testnet: facts } = record
  const run = { experiment, testnet: facts, compiled: compile(experiment, facts.nodes) }
  expect(foreseeGaps(run, historyOf(record)).some(({ id }) => id === 'fork')).toBe(status === 'blocking')
})
