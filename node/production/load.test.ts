import { setImmediate } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { toHex } from '../chain/hex.ts'
import { LoadGenerator, MAX_BACKLOG, MAX_SIGNED_PER_TURN } from './load.ts'

/** A generator with one account, in virtual time. The turns of the event loop are real. */
function start(rate: number) {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] })
  const pool = { waiting: 0 }
  const generator = new LoadGenerator({
    rate,
    payloadBytes: 0,
    seeds: [toHex(new Uint8Array(32))],
    nextNonce: () => 0,
    pooled: () => pool.waiting,
    signingRoot: () => new Uint8Array(32),
    submit: async () => {},
    now: () => performance.now(),
  })
  generator.start()
  onTestFinished(() => {
    generator.stop()
    vi.useRealTimers()
  })
  /** Returns how many transactions each turn signed, until one signs none. */
  const turnsAfter = async (ms: number): Promise<number[]> => {
    await setImmediate()
    const turns: number[] = []
    let before = generator.submitted
    vi.advanceTimersByTime(ms)
    for (await setImmediate(); generator.submitted > before; await setImmediate()) {
      turns.push(generator.submitted - before)
      before = generator.submitted
    }
    return turns
  }
  return { generator, pool, turnsAfter }
}

test('signs a bounded number in one turn of the event loop, however many ticks are overdue', async () => {
  const { generator, turnsAfter } = start(2_000)
  const turns = await turnsAfter(1_000)
  expect(Math.max(...turns)).toBe(MAX_SIGNED_PER_TURN)
  expect(generator.submitted).toBe(2_000)
})

test('pauses while the chain is behind, and then sends only the load of one second', async () => {
  const { generator, pool, turnsAfter } = start(100)
  pool.waiting = MAX_BACKLOG
  expect(await turnsAfter(10_000)).toEqual([])
  pool.waiting--
  await turnsAfter(50)
  expect(generator.submitted).toBe(105)
})
