import { expect, test } from 'vitest'
import { rowOf } from '../../test/fixtures/chaos/agent-rows.ts'
import { CommonStart } from './common-start.ts'

const cut = rowOf('cut', 'out', { drop: true }, '10.0.0.2')

test('all nodes get the same start, late enough for them to apply their rows', () => {
  let now = 10_100
  const start = new CommonStart(10, 0, () => now)
  expect(start.of(cut)).toBe(11_000)
  now = 10_900
  expect(start.of(cut)).toBe(11_000)
  // Another fault has another start.
  expect(start.of({ ...cut, id: 'later' })).toBe(12_000)
})

test('slow agents get more time, but not more than rows last', () => {
  expect(new CommonStart(10, 600, () => 0).of(cut)).toBe(2_000)
  expect(new CommonStart(10, 5_000, () => 0).of(cut)).toBe(3_000)
  expect(new CommonStart(1_000, 0, () => 0).of(cut)).toBe(3_000)
})

test('rows that kernels cannot postpone start at once', () => {
  const start = new CommonStart(10, 0, () => 0)
  expect(start.of(rowOf('slow', 'out', { delayMs: 5 }, '10.0.0.2'))).toBeUndefined()
  expect(start.of(rowOf('lossy', 'out', { loss: 0.1 }, '10.0.0.2'))).toBe(1_000)
})

test('waits until the row is in force', async () => {
  const start = new CommonStart(1)
  const { signal } = new AbortController()
  await start.reached(cut, signal)
  expect(Date.now()).toBeGreaterThanOrEqual(start.of(cut)!)
})
