import { expect, test } from 'vitest'
import type { NodeEvent } from '../../../api/observation.ts'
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
