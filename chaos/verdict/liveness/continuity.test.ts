import { describe, expect, test } from 'vitest'
import type { NodeEvent } from '../../../api/observing/observation.ts'
import { healthyRun, names, times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { historyOf } from '../../faults/history-of.ts'
import type { PreviousRound, RunRecord } from '../../journal/record.ts'
import { endOfRound } from '../../soak/measure.ts'
import { judge } from '../judge.ts'

const nodes = names.map(node => ({ node, startedAt: 1, finalized: { hash: 'm1', height: 1 } }))

function laterRound(previous: Partial<PreviousRound> = {}, more: Partial<RunRecord> = {}): RunRecord {
  const run = healthyRun()
  return {
    ...run,
    samples: run.samples.filter(({ at }) => at > 3_000),
    ...more,
    previous: { endedAt: 500, blockIntervalMs: 1_000, hadLoad: false, nodes, ...previous },
  }
}

const withNodeB = (change: object) => ({
  nodes: nodes.map(each => (each.node === 'b' ? { ...each, ...change } : each)),
})

const unsteady = { steady: false, windows: [], notes: ['the height does not advance'] }

test.each<[string, RunRecord, boolean | null, RegExp]>([
  ['the same nodes', laterRound(), true, /in the 500 ms between two rounds/],
  ['another process', laterRound(withNodeB({ startedAt: 0 })), false, /^b got a new process between two rounds/],
  [
    'another final block',
    laterRound(withNodeB({ finalized: { hash: 'x1', height: 1 } })),
    false,
    /^b no longer has block x1/,
  ],
  ['a lower head', laterRound(withNodeB({ finalized: { hash: 'm9', height: 9 } })), false, /^b no longer has block m9/],
  ['no load any more', laterRound({ hadLoad: true }, { operations: [] }), null, /^the load has stopped/],
  [
    'no steady state',
    laterRound({}, unsteady),
    false,
    /^the chain has not returned to its steady state .*does not advance/,
  ],
])('judges a round that finds %s', (_, record, passed, value) => {
  const finding = judge(record).findings.find(({ id }) => id === 'continuity')
  expect(finding).toMatchObject({ passed, value: expect.stringMatching(value) })
})

test('a first run without a steady state is only inconclusive', () => {
  expect(judge({ ...healthyRun(), ...unsteady }).result).toBe('inconclusive')
})

test('a late machine excuses a missing steady state', () => {
  const samples = healthyRun().samples.filter(({ at }) => (at > 3_000 && at < 5_000) || at > times.done - 5_000)
  const finding = judge(laterRound({}, { ...unsteady, samples })).findings.find(({ id }) => id === 'continuity')
  expect(finding).toMatchObject({ passed: null, cause: 'late-machine' })
})

test('an exit between two rounds is a crash', () => {
  const exits = [{ node: 'b', at: 700, code: 2, reason: 'ended' }]
  const verdict = judge(laterRound(withNodeB({ startedAt: 0 }), { exits }))
  expect(verdict).toMatchObject({ result: 'failed', cause: { finding: 'crash' } })
})

test('a heal that was excused gets one more round, and no second', () => {
  const record = laterRound({ wasHealing: true }, unsteady)
  expect(judge(record).result).toBe('inconclusive')
  expect(endOfRound(historyOf(record)).wasHealing).toBeUndefined()
})

test.each<[string, (at: number) => NodeEvent]>([
  ['signing', at => ({ at, kind: 'equivocation', producer: 'key-a', height: 1 })],
  ['alarms', at => ({ at, kind: 'alarm', name: 'panic', text: 'boom', lines: ['boom'] })],
  [
    'healed',
    at => ({
      at,
      kind: 'peer',
      change: 'disconnected',
      peer: 'a',
      name: 'a',
      direction: 'inbound',
      penalty: 'ban',
      reason: 'spam',
    }),
  ],
])('the check `%s` judges what a node reported between two rounds, but not in the round before', (finding, eventAt) => {
  function verdictWith(event: NodeEvent) {
    const record = laterRound()
    for (const node of record.testnet.nodes) node.validator = `key-${node.name}`
    return judge({ ...record, events: [{ node: 'b', event }, ...record.events] })
  }
  expect(verdictWith(eventAt(700))).toMatchObject({ result: 'failed', cause: { finding } })
  expect(verdictWith(eventAt(300)).result).not.toBe('failed')
})

describe('the time between two rounds', () => {
  const BEGAN = 9_000
  const ENDED = 6_000

  interface Silence {
    /** These nodes report no head from the end of the round before until `to`. */
    readonly silent: readonly string[]
    readonly to: number
    readonly previous?: Partial<PreviousRound>
    readonly lagMs?: number
    readonly events?: RunRecord['events']
    readonly emptyBlocks?: boolean
  }

  /** The chain makes a block each second, and promises one within 8 s. */
  function roundAfter({ silent, to, previous, lagMs, events = [], emptyBlocks = true }: Silence): RunRecord {
    const run = laterRound({ endedAt: ENDED, hadHealed: true, ...previous })
    const heads = run.events.flatMap(({ node, event }) => {
      if (event.kind !== 'block' || event.at > times.inject) return []
      const { at, hash, height, producer } = event
      const isMissing = silent.includes(node) && ENDED < at && at < to
      return isMissing ? [] : { node, event: { kind: 'head' as const, at, hash, height, producer, work: '0' } }
    })
    return {
      ...run,
      testnet: { ...run.testnet, blocks: 'turns', blockWithin: '8s', emptyBlocks },
      phases: run.phases.map(each => (each.phase === 'steady-state' ? { ...each, at: BEGAN } : each)),
      samples: run.samples
        .filter(({ at }) => at >= BEGAN)
        .map(sample => ({ ...sample, status: sample.status && { ...sample.status, lagMs } })),
      events: [...run.events, ...heads, ...events],
    }
  }

  const peerLost: NodeEvent = {
    at: 6_500,
    kind: 'peer',
    change: 'disconnected',
    peer: 'id-a',
    name: 'a',
    direction: 'inbound',
    reason: 'closed',
  }
  const halt = { silent: names, to: 16_000 }
  const hang = { silent: ['b'], to: 14_000 }

  test.each<[string, Silence, boolean | null, RegExp]>([
    ['passes with the usual blocks', { silent: [], to: 0 }, true, /waited at most 1(\.0)? s for a block$/],
    ['passes a pause that is allowed', { ...halt, to: 14_000 }, true, /waited at most 8(\.0)? s for a block$/],
    ['fails for a halt that only both parts make too long', halt, false, /^the chain halted at height 6 for 10/],
    ['fails for a node that hangs', hang, false, /^b hung: it was behind and took no block for 7/],
    ['passes a short lag of a node', { ...hang, to: 12_000 }, true, /^no node lost/],
    ['passes a node that has lost a peer', { ...hang, events: [{ node: 'b', event: peerLost }] }, true, /^no node/],
    [
      'fails for a node that loses a peer only later',
      { ...hang, events: [{ node: 'b', event: { ...peerLost, at: 13_500 } }] },
      false,
      /^b hung/,
    ],
    ['passes a chain that waits for transactions', { ...halt, emptyBlocks: false }, true, /^no node lost/],
    ['passes a network that had not healed', { ...halt, previous: { hadHealed: undefined } }, true, /^no node lost/],
    ['doubts a halt on a late machine', { ...halt, lagMs: 500 }, null, /^the chain halted .*the machine was late/],
  ])('%s', (_, silence, passed, value) => {
    const finding = judge(roundAfter(silence)).findings.find(({ id }) => id === 'continuity')
    expect(finding).toMatchObject({ passed, value: expect.stringMatching(value) })
  })

  test('counts as lost if it is longer than the nodes remember their late timers, as on a machine that slept', () => {
    const record = roundAfter(halt)
    const samples = record.samples.filter(({ at }) => at >= halt.to)
    const finding = judge({ ...record, samples }).findings.find(({ id }) => id === 'continuity')
    expect(finding).toMatchObject({ passed: null, cause: 'late-machine' })
  })

  test('is owed after a round that has healed', () => {
    expect(endOfRound(historyOf(healthyRun())).hadHealed).toBe(true)
    expect(endOfRound(historyOf({ ...healthyRun(), ...unsteady })).hadHealed).toBeUndefined()
  })
})
