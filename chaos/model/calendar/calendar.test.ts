import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { type CalendarEntry, resolveCalendar } from '../../../api/testnet/calendar.ts'
import { boundaryText, entryText, lastBoundary, nextBoundaries, nextBoundary } from './calendar.ts'

const NOON = Date.parse('2030-01-01T12:00:00Z')
const atHeight = (height: number) => ({ height, time: NOON })

test.each<[Partial<CalendarEntry>, number, number | undefined, number | undefined]>([
  [{ every: 50 }, 0, undefined, 50],
  [{ every: 50 }, 49, undefined, 50],
  [{ every: 50 }, 50, 50, 100],
  [{ every: 50, at: 1 }, 50, 1, 51],
  [{ every: 50, at: 200 }, 120, undefined, 200],
  [{ at: 120 }, 119, undefined, 120],
  [{ at: 120 }, 120, 120, undefined],
  [{ lasts: 100 }, 250, undefined, undefined],
])('%o at height %i lies between the boundaries %s and %s', (fields, height, last, next) => {
  const entry: CalendarEntry = { name: 'epoch', unit: 'blocks', ...fields }
  expect(lastBoundary(entry, atHeight(height))?.at).toBe(last)
  expect(nextBoundary(entry, atHeight(height))?.at).toBe(next)
})

test('no boundary of a period lies between the last and the next', async () => {
  const count = fc.integer({ min: 1, max: 10_000 })
  await fc.assert(
    fc.property(count, count, count, (every, at, above) => {
      const entry: CalendarEntry = { name: 'epoch', unit: 'blocks', every, at }
      const position = atHeight(at + above)
      const last = lastBoundary(entry, position)?.at ?? Number.NaN
      expect(nextBoundary(entry, position)?.at).toBe(last + every)
      expect(last).toBeLessThanOrEqual(position.height)
      expect(last + every).toBeGreaterThan(position.height)
    }),
  )
})

test('boundaries in blocks and in time are ordered by when the chain will reach them', () => {
  const calendar = resolveCalendar({
    far: { at: 1_000_000 },
    daily: { every: '1d' },
    fork: { at: '2030-01-01T12:00:30Z' },
    epoch: { every: 50 },
    unbonding: { lasts: '21d' },
  })
  expect(nextBoundaries(calendar, atHeight(10), 1_000).map(boundaryText)).toEqual([
    'fork at 2030-01-01T12:00:30Z',
    'epoch at height 50',
    'daily at 2030-01-02T00:00:00Z',
    'far at height 1000000',
  ])
  expect(calendar.map(entryText).slice(-2)).toEqual(['epoch every 50 blocks', 'unbonding lasts 21d'])
})
