import pLimit from 'p-limit'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { monotonicNow } from './alarm.ts'
import { LeaseKeeper } from './lease-keeper.ts'

beforeEach(() => void vi.useFakeTimers({ now: 0 }))
afterEach(() => void vi.useRealTimers())

function create(options: Partial<ConstructorParameters<typeof LeaseKeeper<string>>[0]> = {}) {
  const undone: string[] = []
  const keeper = new LeaseKeeper<string>({ undo: held => undone.push(`${held} at ${Date.now()}`), ...options })
  return { keeper, undone }
}

test('undoes each fault once, on request or at the end of its last renewal', async () => {
  const { keeper, undone } = create()
  for (const key of ['longer', 'shorter', 'ended', 'forgotten', 'endless']) keeper.keep(key, key, 100)
  keeper.keep('longer', 'longer', 300)
  keeper.keep('shorter', 'shorter', 50)
  keeper.keep('endless', 'endless')
  keeper.forget('forgotten')
  expect(await keeper.end('ended')).toBe(true)
  await vi.runAllTimersAsync()
  expect(await keeper.end('longer')).toBe(false)
  expect(undone).toEqual(['ended at 0', 'shorter at 50', 'longer at 300'])
  expect(keeper.all).toEqual([{ key: 'endless', held: 'endless' }])
})

test('a renewal that waits behind slow work cancels the expiry', async () => {
  const queue = pLimit(1)
  const { keeper, undone } = create({ inTurn: expire => queue(expire) })
  keeper.keep('a', 'a', 100)
  void queue(() => new Promise(resolve => setTimeout(resolve, 200)))
  void queue(() => keeper.keep('a', 'a', 500))
  await vi.runAllTimersAsync()
  expect(undone).toEqual(['a at 500'])
})

test('retries until the fault is undone', async () => {
  const failedAt: number[] = []
  const { keeper } = create({
    undo: () => Date.now() < 30 && Promise.reject(new Error('busy')),
    retryMs: 10,
    onError: () => failedAt.push(Date.now()),
  })
  keeper.keep('a', 'a')
  await expect(keeper.end('a')).rejects.toThrow('busy')
  await vi.runAllTimersAsync()
  expect(failedAt).toEqual([10, 20])
  expect(keeper.all).toEqual([])
})

test('setting the date back does not lengthen a lease on the monotonic clock', async () => {
  const { keeper, undone } = create({ now: monotonicNow })
  keeper.keep('a', 'a', monotonicNow() + 100)
  vi.setSystemTime(-60_000)
  await vi.advanceTimersByTimeAsync(100)
  expect(undone).toHaveLength(1)
})

test('a stopped keeper only lists its leases', async () => {
  const { keeper, undone } = create()
  keeper.keep('a', 'a', 100)
  keeper.stop()
  keeper.keep('b', 'b', 100)
  await vi.runAllTimersAsync()
  expect(undone).toEqual([])
  expect(keeper.all).toHaveLength(2)
})
