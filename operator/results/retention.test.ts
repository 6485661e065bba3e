import { expect, test } from 'vitest'
import { type RetainedResult, resultsToDelete } from './retention.ts'

const HOUR = 3_600_000
const limits = { maxAgeMs: 100 * HOUR, maxBytes: 1_000, maxResults: 10 }
const result = (id: string, hoursAgo: number, more: Partial<RetainedResult> = {}) => ({
  id,
  namespace: 'a',
  phase: 'Passed' as const,
  bytes: 100,
  writtenAt: -hoursAgo * HOUR,
  isBusy: false,
  ...more,
})

test.each([
  { what: 'nothing within the limits', all: [result('x', 99), result('y', 1)], deleted: [] },
  {
    what: 'what is too old, also a failure',
    all: [result('x', 101, { phase: 'Failed' }), result('y', 1)],
    deleted: ['x'],
  },
  {
    what: 'the oldest passes first, and failures last',
    all: [
      result('failed', 9, { phase: 'Failed', bytes: 900 }),
      result('unknown', 8, { phase: 'Inconclusive' }),
      result('newer', 1),
      result('older', 2),
      result('unfetched', 0),
    ],
    deleted: ['older', 'newer', 'unknown'],
  },
  {
    what: 'from the namespace that uses most',
    all: [result('x', 9), result('y', 1, { namespace: 'b', phase: 'Failed', bytes: 950 })],
    deleted: ['y'],
  },
  {
    what: 'nothing of another namespace for an upload that is too large',
    all: [result('x', 9), result('y', 0, { namespace: 'b', bytes: 950, isBusy: true })],
    deleted: [],
  },
  {
    what: 'from the namespace with most results when they are too many',
    all: [
      result('x', 50, { bytes: 500 }),
      ...Array.from({ length: 10 }, (_, n) => result(`${n}`, n + 1, { namespace: 'b', bytes: 1 })),
    ],
    deleted: ['9'],
  },
])('deletes $what', ({ all, deleted }) => {
  expect(resultsToDelete(all, limits, 0).map(({ id }) => id)).toEqual(deleted)
})
