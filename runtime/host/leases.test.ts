import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { HostFault } from '../../api/control/host-faults.ts'
import { chainTime } from '../clock.ts'
import { combineFaults, type HostLease, noCounters } from './host.ts'
import { HostLeases, MAX_HOST_FAULTS, MAX_LEASE_MS } from './leases.ts'

const start = 1_000_000
beforeEach(() => void vi.useFakeTimers({ now: start }))
afterEach(() => void vi.useRealTimers())

const slow = (id: string, forMs: number) =>
  ({ id, endsAt: start + forMs, kind: 'disk', full: false, delayMs: 10, errors: 0.5 }) as const

const newMachine = () => ({
  faults: [] as readonly HostFault[],
  failedCalls: 0,
  atExit: (): readonly HostLease[] => [],
})

/** Returns the leases of one process on the host. */
function create(host = newMachine()) {
  const changes: string[] = []
  const leases = new HostLeases(
    {
      unsupported: async () => ({ cpu: 'no tracer' }),
      apply: async faults => {
        if (faults.some(({ id }) => id === 'broken')) throw new Error('the kernel refused it')
        host.faults = faults
      },
      counters: async () => ({ ...noCounters, failedCalls: host.failedCalls }),
      handOver: async atExit => {
        const left = host.atExit()
        host.atExit = atExit
        return left
      },
    },
    { onChange: (id, change) => changes.push(`${id} ${change}`), onError: error => expect.unreachable(String(error)) },
  )
  return { leases, host, changes }
}

test('a fault ends by itself at the end of its last renewal, and keeps what it counted until then', async () => {
  const { leases, host, changes } = create()
  host.failedCalls = 5
  await leases.put(slow('a', 1_000))
  host.failedCalls += 2
  await leases.put(slow('a', 3_000))
  await vi.advanceTimersByTimeAsync(2_999)
  expect(host.faults).toEqual([slow('a', 3_000)])
  await vi.advanceTimersByTimeAsync(1)
  expect(host.faults).toEqual([])
  host.failedCalls += 100
  expect(await leases.end('a')).toMatchObject({ since: start, failedCalls: 2 })
  expect(await leases.end('a')).toBeUndefined()
  expect(changes).toEqual(['a applied', 'a replaced', 'a ended'])
})

test.each([
  [500, 3],
  [5_000, 1],
])('a fault that is applied again %i ms after it expired has then counted %i calls', async (lateMs, failedCalls) => {
  const { leases, host } = create()
  await leases.put(slow('a', 1_000))
  host.failedCalls += 2
  await vi.advanceTimersByTimeAsync(1_000 + lateMs)
  await leases.put(slow('a', 9_000))
  host.failedCalls += 1
  expect(await leases.end('a')).toMatchObject({ failedCalls })
})

test('the next process reports the counters of a disk fault that expired before the exit', async () => {
  const { leases, host } = create()
  await leases.start()
  await leases.put(slow('a', 1_000))
  host.failedCalls = 3
  await vi.advanceTimersByTimeAsync(9_000)
  const next = create(host).leases
  await next.start()
  expect(host.faults).toEqual([])
  expect(await next.end('a')).toMatchObject({ failedCalls: 3 })
})

test('ending one fault leaves the others in force', async () => {
  const { leases, host } = create()
  await Promise.all([leases.put(slow('a', 1_000)), leases.put(slow('b', 1_000))])
  expect(combineFaults(host.faults)).toMatchObject({ delayMs: 20, errors: 0.75 })
  await leases.end('a')
  expect(host.faults).toEqual([slow('b', 1_000)])
  expect(await leases.end('a')).toBeUndefined()
})

test.each<[string, HostFault]>([
  ['ended 0 ms ago', slow('a', 0)],
  ['at most 24 h', slow('a', MAX_LEASE_MS + 1)],
  ['no tracer', { id: 'a', endsAt: start + 1, kind: 'cpu', milliCores: 50 }],
  ['the kernel refused it', slow('broken', 1)],
])('refuses a fault with "%s"', async (reason, fault) => {
  const { leases } = create()
  await expect(leases.put(fault)).rejects.toThrow(reason)
  expect((await leases.report()).faults).toEqual([])
})

test('refuses one fault too many, but takes the renewal of one that it has', async () => {
  const { leases } = create()
  for (let index = 0; index < MAX_HOST_FAULTS; index++) await leases.put(slow(`${index}`, 1_000))
  await expect(leases.put(slow('more', 1_000))).rejects.toThrow('end one first')
  expect(await leases.put(slow('0', 2_000))).toBe('replaced')
})

test('clock faults add up, and each ends in time although its timer is late', () => {
  const faults = [100, -30].map(
    (offsetMs, index) => ({ id: `${index}`, kind: 'clock', offsetMs, endsAt: start + 1 + index }) as const,
  )
  expect([0, 1, 2].map(later => chainTime(faults, start + later) - start - later)).toEqual([70, -30, 0])
})
