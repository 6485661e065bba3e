import { expect, test } from 'vitest'
import { DEAD_AFTER_TICKS } from '../keep-alive.ts'
import { Heartbeat } from './heartbeat.ts'

test('the dialler sends a PING every second, the dialled end every five seconds', () => {
  const pings = (direction: 'inbound' | 'outbound') => {
    const heartbeat = new Heartbeat(direction)
    return Array.from({ length: 10 }, (_, second) => {
      heartbeat.onData()
      return heartbeat.tick(second * 1_000, false) !== null
    }).filter(Boolean).length
  }
  expect([pings('outbound'), pings('inbound')]).toEqual([10, 2])
})

test('both ends send PINGs on a silent link, which is dead after four seconds', () => {
  for (const direction of ['inbound', 'outbound'] as const) {
    const heartbeat = new Heartbeat(direction)
    heartbeat.tick(0, false)
    for (let tick = 1; tick < DEAD_AFTER_TICKS; tick++) expect(heartbeat.tick(tick * 1_000, false)).toBeTypeOf('number')
    expect(heartbeat.tick(DEAD_AFTER_TICKS * 1_000, false)).toBe('dead')
  }
})

test('a link is not dead while data arrives, or after this process was paused', () => {
  const heartbeat = new Heartbeat('outbound')
  for (let tick = 0; tick < 20; tick++) {
    if (tick % 3 === 0) heartbeat.onData()
    expect(heartbeat.tick(tick * 1_000, false)).not.toBe('dead')
  }
  for (let tick = 0; tick < 3; tick++) heartbeat.tick(tick, false)
  expect(heartbeat.tick(60_000, true)).not.toBe('dead')
})

test('a round trip is measured once for each PING', () => {
  const heartbeat = new Heartbeat('outbound')
  const first = heartbeat.tick(1_000, false) as number
  const second = heartbeat.tick(2_000, false) as number
  expect(heartbeat.onPong(second! + 1, 2_100)).toBeNull()
  expect(heartbeat.onPong(first!, 2_500)).toBe(1_500)
  expect(heartbeat.onPong(first!, 2_600)).toBeNull()
  expect(heartbeat.onPong(second!, 2_700)).toBe(700)
})
