import { expect, test } from 'vitest'
import { parseSince } from './logs.ts'

test.each([
  ['1m30s', '2026-02-01T09:58:30.000Z'],
  ['09:59:41.539', '2026-02-01T09:59:41.539Z'],
  ['23:00', '2026-01-31T23:00:00.000Z'],
  ['2026-01-02T03:04:05Z', '2026-01-02T03:04:05.000Z'],
])('at ten o’clock, --since %s means %s', (text, expected) => {
  expect(parseSince(text)(Date.parse('2026-02-01T10:00:00Z'))).toBe(Date.parse(expected))
})

test.each(['5', 'yesterday', '25:00', '12:00:41+02:00'])('--since %s is refused', text => {
  expect(() => parseSince(text)).toThrow('Expected a duration')
})
