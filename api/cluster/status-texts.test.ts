import { expect, test } from 'vitest'
import { formatTimetableEntry, formatTraffic, readTimetable, readTraffic } from './status-texts.ts'

test('the traffic is read as it was written', () => {
  const inclusion = { medianMs: 500, p99Ms: 900, isP99Open: true }
  const finality = { medianMs: 0, p99Ms: 7_000, isMedianOpen: true }
  const intervals = [
    { hasFault: false, sent: 0, errors: 0, included: 3 },
    { hasFault: true, sent: 20, errors: 1, included: 14, inclusion, finality },
  ]
  const series = { intervalMs: 2_000, intervals }
  expect(readTraffic({ traffic: formatTraffic(series) })).toEqual(series)
})

test.each(['', '2000ms 1,2', {}])('the traffic %j is not read', traffic => {
  expect(readTraffic({ traffic })).toBeUndefined()
})

test.each([0, 1, 5_000])('a fault on %i nodes is read as it was written', targets => {
  const entry = { name: 'cut-2', action: 'powerLoss', targets, at: '0s', until: '20.5s' }
  expect(readTimetable({ seed: '', endsBy: '', timetable: [formatTimetableEntry(entry), 'other'] })).toEqual([entry])
})

test('a fault between testnets names no number of nodes', () => {
  const entry = { name: 'slow', action: 'link', targets: 0, at: '0s', until: '2s' }
  expect(formatTimetableEntry(entry)).toBe('slow: link, from 0s until 2s')
})
