import { expect, test } from 'vitest'
import { beginRun } from '../../test/fixtures/chaos/begun-run.ts'
import { healthyRun } from '../../test/fixtures/chaos/recorded-runs.ts'
import type { FaultEvidence, JournalEntry } from '../journal/entries.ts'

const open = { plannedStart: 1_000, plannedEnd: 9_000, injectedAt: null, liftedAt: null, endedAt: null }
const begun: JournalEntry[] = [
  { kind: 'phase', phase: 'inject', at: 1_000 },
  { kind: 'window', window: { ...healthyRun().windows[0]!, ...open } },
]
const reported = (evidence: FaultEvidence): JournalEntry => ({ kind: 'evidence', fault: 'cut', evidence })
const active = [...begun, reported({ injectedAt: 1_000 })]
const lifted = [...active, reported({ liftedAt: 9_000 })]
const stuck = reported({ failures: [{ node: 'a', message: 'no' }] })

test.each<[string, JournalEntry[], string, number, number]>([
  ['has not begun', [], 'waiting', 0, 0],
  ['has begun', begun, 'injecting', 0, 0],
  ['is in force', active, 'active', 4, 0],
  ['is being lifted', lifted, 'lifting', 4, 0],
  ['was lifted', [...lifted, reported({ endedAt: 9_100 })], 'over', 4, 4],
  ['one node refused', [...begun, stuck], 'failed', 0, 0],
  ['stayed on one node', [...lifted, stuck, reported({ endedAt: 9_100 })], 'failed', 4, 3],
  ['lasted until the end', [...active, { kind: 'end' }], 'over', 4, 4],
])('shows a fault that %s', (_, entries, state, injected, recovered) => {
  const { fold, apply } = beginRun()
  for (const entry of entries) {
    fold.read()
    apply(entry)
  }
  expect(fold.read().faults).toMatchObject([{ name: 'cut', state, injected, recovered }])
})

test('lists a fault inside its phase, also when both begin and end in the same millisecond', () => {
  const { fold, apply } = beginRun()
  apply(...lifted, reported({ endedAt: 9_100 }), { kind: 'phase', phase: 'heal', at: 9_100 })
  expect(fold.timeline().map(({ text }) => text)).toEqual([
    'the faults begin',
    'cut begins',
    'cut ends',
    'the faults are over; waiting for the heal',
  ])
})

test('says which faults may end before their time', () => {
  const { experiment } = healthyRun()
  const step = { ...experiment.faults[0]!, action: { kind: 'run', command: ['true'] } }
  const mayEndEarly = (change: object) => beginRun(change).fold.read().faults[0]!.mayEndEarly
  expect(mayEndEarly({})).toBeUndefined()
  expect(mayEndEarly({ experiment: { ...experiment, faults: [step] } })).toBe(true)
  expect(mayEndEarly({ sampleMs: 500 })).toBe(true)
})

test('takes a fault from the record of the testnet that it hits', () => {
  const { experiment, testnet } = healthyRun()
  const faults = experiment.faults.map(fault => ({
    ...fault,
    elsewhere: 'hub',
    action: { kind: 'elsewhere', does: fault.action },
    select: { names: [] },
  }))
  const { fold, apply } = beginRun({ experiment: { ...experiment, faults } })
  const { record } = beginRun({ testnet: { ...testnet, name: 'hub' } })
  for (const entry of [{ kind: 'run', record }, ...active])
    apply({ kind: 'other', testnet: 'hub', entry } as JournalEntry)
  expect(fold.read().faults).toMatchObject([{ testnet: 'hub', state: 'active', injected: 4 }])
  apply({ kind: 'end' })
  expect(fold.read().faults).toMatchObject([{ state: 'over' }])
})

test('counts each transfer in its last state, and keeps the counts when a reading fails', () => {
  const { fold, apply } = beginRun()
  const route = { bridge: 'way', from: 'hub', to: 'net', withinMs: 1, hasTotals: false, sends: [], readings: [] }
  const sent = (id: string, more = {}) => ({ id, sent: '5', arrived: [], refunded: [], ...more })
  const read = (reading: object) => {
    apply({ kind: 'route-reading', route: 0, reading: { at: 1, transfers: [], ...reading } })
    return fold.read().routes![0]
  }
  apply({ kind: 'route', route })
  expect(read({ transfers: [sent('a'), sent('b'), sent('c')] })).toMatchObject({ pending: 3, isStale: false })
  read({ transfers: [sent('a', { arrived: ['5'] }), sent('b', { refunded: ['5'] })] })
  expect(read({ failure: 'no answer' })).toMatchObject({ sent: 3, arrived: 1, refunded: 1, pending: 1, isStale: true })
})
