import { expect, test } from 'vitest'
import { announceDelayMs, MAX_ANNOUNCE_DELAY_MS, MIN_ANNOUNCE_DELAY_MS } from './announce-delay.ts'

test.each([
  ['no round trip is measured', [null], MIN_ANNOUNCE_DELAY_MS],
  ['links are fast', [1, 2], MIN_ANNOUNCE_DELAY_MS],
  ['a hop takes 100 ms', [200, null, 200], 120],
  ['two thirds of the peers answer pings late', [900, 900, 200, 900, 900, 200], 120],
  ['all do', [9_000], MAX_ANNOUNCE_DELAY_MS],
])('the wait before an announcement when %s', (_, roundTrips, expected) => {
  const peers = roundTrips.map(latencyMs => ({ latencyMs }))
  expect(announceDelayMs(peers, 0.5)).toBe(expected)
})
