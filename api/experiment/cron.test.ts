import { expect, test } from 'vitest'
import { CRON_PATTERN, lastTime, nextTime, problemOf } from './cron.ts'

const at = (text: string) => Date.parse(text)
const noon = at('2026-03-28T12:00:00Z')

test.each([
  ['30 3 * * *', 'UTC', undefined],
  ['*/5 9-17 * * MON-FRI', 'Europe/Berlin', undefined],
  ['* * * * * *', 'UTC', 'cron'],
  ['61 * * * *', 'UTC', 'cron'],
  ['0 0 30 2 *', 'UTC', 'date'],
  ['every day', 'UTC', 'cron'],
  ['0 24 * * *', 'UTC', 'cron'],
  ['30 3 * * *', 'Mars/Olympus', 'zone'],
])('%s in %s: %s', (cron, zone, of) => expect(problemOf(cron, zone)?.of).toBe(of))

test.each([
  ['30 2 * * *', 'UTC', '2026-03-29T02:30:00Z'],
  ['0 0 ? * mon', 'UTC', '2026-03-30T00:00:00Z'],
  // There is no half past two in the night of the change, so the schedule is due when the gap ends.
  ['30 2 * * *', 'Europe/Berlin', '2026-03-29T01:00:00Z'],
  ['30 2,3 * * *', 'Europe/Berlin', '2026-03-29T01:00:00Z'],
])('%s in %s comes next at %s', (cron, zone, next) => expect(nextTime(cron, zone, noon)).toBe(at(next)))

test.each([
  ['30 2 * * *', '2026-10-26T01:30:00Z'],
  ['30 2,14 * * *', '2026-10-25T13:30:00Z'],
  ['30 * * * *', '2026-10-25T01:30:00Z'],
])('after the first of two half past twos in a night, %s comes next at %s', (cron, next) =>
  expect(nextTime(cron, 'Europe/Berlin', at('2026-10-25T00:30:00Z'))).toBe(at(next)),
)

test.each([
  ['the newest of many', noon - 3_600_000, noon, noon],
  ['one that is due now', noon - 1, noon, noon],
  ['one that is past', noon - 300_001, noon - 1, noon - 300_000],
  ['none that was before', noon, noon + 299_999, undefined],
])('of */5 * * * * is due %s', (_name, after, until, due) => {
  expect(lastTime('*/5 * * * *', 'UTC', after, until)).toBe(due)
})

test.each([
  ['30 3 * * *', true],
  ['*/5 9-17 * * MON-FRI', true],
  ['0,15,59 0,23 1,31 1,12 0,7', true],
  ['0 0 1-7/2 JAN-mar,DEC ?', true],
  ['0 0 LW * 5#2', true],
  ['0 0 15W * 5L', true],
  ['00  07 * * *', true],
  ['@annually', true],
  ['60 * * * *', false],
  ['0 24 * * *', false],
  ['0 0 0 * *', false],
  ['0 0 32 * *', false],
  ['0 0 * 13 *', false],
  ['0 0 * * 8', false],
  ['0/5 * * * *', false],
  ['0 0 * *', false],
  ['0 0 0 * * *', false],
  ['@sometimes', false],
  ['@midnight', false],
  ['0 0 * * +mon', false],
])('the pattern for the API server judges %s as the operator does: %s', (cron, valid) => {
  expect([new RegExp(CRON_PATTERN).test(cron.toLowerCase()), problemOf(cron, 'UTC') === undefined]).toEqual([
    valid,
    valid,
  ])
})

test('the last time of a schedule is found when most months lack its day', () => {
  const after = Date.parse('2019-01-01T00:00:00Z')
  const until = Date.parse('2026-12-28T08:00:00Z')
  expect(lastTime('0 0 29 2 *', 'UTC', after, until)).toBe(Date.parse('2024-02-29T00:00:00Z'))
})
