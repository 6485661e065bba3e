import { expect, test } from 'vitest'
import { clockShown, timeInLine, zoneOfLine } from './client-times.ts'

const HOUR_MS = 3_600_000
const now = Date.parse('2026-03-01T23:59:59.500Z')

test.each([
  ['I[2026-03-01|23:59:59.498] Executed block', -2, 1],
  ['INFO [03-02|00:00:29.498] Imported new chain segment', 29_998, 1],
  ['2026/03/01 23:59:59 listening on 127.0.0.1:26656', -500, 1_000],
  ['{"level":"info","time":"2026-03-01T23:59:59.4987Z"}', -2, 1],
  [`{"level":"info","ts":${(now - 2) / 1_000}41}`, -2, 1],
  [`{"level":30,"time":${now - 2}}`, -2, 1],
])('finds the time in %s', (line, aheadMs, stepMs) => {
  expect(timeInLine(line, now, 0)).toMatchObject({ time: now + aheadMs, stepMs })
})

test.each(['height=17 peers=3', 'hash 0x1772409599', 'fe80::12:34:56'])('finds no time in %s', line => {
  expect(timeInLine(line, now, 0)).toBeUndefined()
})

test('learns the zone of a log, so that it is not taken for a skew', () => {
  const line = '00:59:59.498 started'
  expect(zoneOfLine(line, now)).toBe(HOUR_MS)
  expect(clockShown(timeInLine(line, now, HOUR_MS)!, HOUR_MS)).toBe('unskewed')
  expect(zoneOfLine('genesis at 00:52:10', now)).toBeUndefined()
})

test.each([
  ['ahead by the offset', 29_990, 1, 30_000, 'skewed'],
  ['the true time', -10, 1, 30_000, 'unskewed'],
  ['behind by a small offset', -110, 1, -100, 'skewed'],
  ['too new for a clock that is behind', -10, 1, -100, 'unskewed'],
  ['a whole second that fits both clocks', -500, 1_000, 200, undefined],
  ['the time of something else', 12_000, 1, 30_000, undefined],
])('a time that is %s', (_, aheadMs, stepMs, offsetMs, expected) => {
  expect(clockShown({ time: now + aheadMs, stepMs, from: now, to: now }, offsetMs)).toBe(expected)
})
