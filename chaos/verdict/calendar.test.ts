// The run must not end before the nodes have shown their work beyond a boundary. The chain crosses it at 60 s, 20 s after the fault.

import { expect, test } from 'vitest'
import { faultOn, grows, staysOpen, validatorsFrom } from '../../test/fixtures/chaos/growing-runs.ts'
import { all, idle, type RecordChange, runWith, samplesOf, testnet } from '../../test/fixtures/chaos/record-changes.ts'
import { names } from '../../test/fixtures/chaos/recorded-runs.ts'
import { historyOf } from '../faults/history-of.ts'
import { openFindings } from './judge.ts'
import { checkValidators } from './liveness/validators.ts'

const calendar = testnet({ calendar: [{ name: 'fork', unit: 'blocks', at: 60 }] })
const bft = testnet({ blocks: 'turns', finality: 'instant', checkpointInterval: 1 })
const unsignedFrom =
  (height: number): RecordChange =>
  ({ events }) => {
    for (const { event } of events)
      if (event.kind === 'block') Object.assign(event, { unsigned: event.height >= height ? ['key-d'] : [] })
  }
const finalUpTo = (height: number) =>
  samplesOf(height * 1_000 + 500, Infinity, names, status => {
    status.finalized = { hash: `m${height}`, height }
  })

/** Returns the first second at which the runner would end the run; undefined if it goes on until 80 s. */
const endOf = (runUntil: (end: number) => RecordChange): number | undefined =>
  Array.from({ length: 20 }, (_, index) => 61 + index).find(
    second => openFindings(historyOf(runWith(runUntil(second * 1_000), calendar))).length === 0,
  )

const awaitsValidators = (run: RecordChange): boolean =>
  checkValidators(historyOf(runWith(run))).answers.some(({ isOpen }) => isOpen)

test('a sound chain is observed for a few blocks beyond the boundary', () =>
  expect(endOf(end => all(grows({ end }), bft, unsignedFrom(Infinity)))).toBe(68))

test.each<[string, RecordChange]>([
  ['stops proposing at the boundary', idle(60_000, ['d'])],
  ['stops proposing two blocks after it', idle(62_000, ['d'])],
  ['stops signing two blocks after it', unsignedFrom(63)],
])('the run goes on for a validator that %s', (_, defect) =>
  expect(endOf(end => all(grows({ end }), bft, defect)) ?? Infinity).toBeGreaterThan(73),
)

test('the run goes on for one of many validators that has had no turn since the boundary', () => {
  const nodes = [...'abcdefgh']
  const makerOf = (height: number) => (height > 60 && nodes[height % 8] === 'd' ? 'a' : (nodes[height % 8] ?? ''))
  expect(endOf(end => all(grows({ end, nodes, makerOf }), bft))).toBeUndefined()
})

test('the run goes on while no block beyond the boundary is final', () => {
  const stalled = all(grows({ end: 75_000 }), testnet({ checkpointInterval: 4 }), finalUpTo(60))
  expect(staysOpen('finalizing', stalled)).toBe(false)
  expect(staysOpen('finalizing', all(stalled, calendar))).toBe(true)
})

test('the run goes on until each validator has signed a block beyond the last change of the set', () => {
  const makerOf = (height: number) => 'abc'[height % 3] ?? ''
  const changes = faultOn({ kind: 'validator', change: 'weight', weight: 2 }, ['a'])
  const sets = all(validatorsFrom(0, [99, 99, 99, 1]), validatorsFrom(39, [100, 99, 99, 1]))
  const run = (unsigned: number) => all(grows({ end: 46_000, makerOf }), bft, changes, sets, unsignedFrom(unsigned))
  expect([43, Infinity].map(run).map(awaitsValidators)).toEqual([true, false])
})

test('the run goes on until the votes of an epoch beyond the boundary are counted', () => {
  const countedFrom =
    (beganAt: number): RecordChange =>
    ({ events }) => {
      for (const { event } of events)
        if (event.kind === 'block' && event.height === 69)
          Object.assign(event, { participation: { epoch: 1, share: 1, absent: [], beganAt } })
    }
  const run = (beganAt: number) => all(grows(), testnet({ blocks: 'duties' }), calendar, countedFrom(beganAt))
  expect([52_000, 60_000].map(run).map(awaitsValidators)).toEqual([true, false])
})
