// Leader election against a real API server. process.api.test.ts kills and stops real leaders.
import { afterEach, beforeEach, describe, expect, inject, test } from 'vitest'
import { NotLeaderError } from '../../operator/runtime/api-error.ts'
import { Leader } from '../../operator/runtime/election/leader.ts'
import { type Lease, resources } from '../../operator/runtime/resource.ts'
import { Writer } from '../../operator/runtime/writer.ts'
import { never, openTestNamespace, type TestNamespace } from '../support/api-server.ts'
import { candidateTimes } from '../support/candidate-times.ts'

const tier = inject('apiTier')

let space: TestNamespace
const stops: AbortController[] = []
beforeEach(async () => {
  if (tier.address) space = await openTestNamespace(tier.address)
})
afterEach(async () => {
  for (const stop of stops.splice(0)) stop.abort()
  await space?.close()
})

const holderOf = async (): Promise<string> => {
  const name = { namespace: space.namespace, name: 'leader' }
  const lease: Lease | undefined = await space.direct
    .get(resources.leases, name, AbortSignal.timeout(5_000))
    .catch(() => undefined)
  return lease?.spec?.holderIdentity ?? ''
}

describe.skipIf(tier.missing !== undefined)('leader election', () => {
  test('checks again whether it leads when the connection is open', async () => {
    const { namespace, proxy, api } = space
    let checks = 0
    const guard = {
      check: () => {
        if (++checks === 2) throw new NotLeaderError('lost while it connected')
        return never
      },
    }
    const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'm', namespace } }
    const write = () => new Writer(api, guard).apply(resources.configMaps, object, never)
    await expect(write()).rejects.toThrow('lost while it connected')
    expect(proxy.requests).toEqual([])
    await write()
    expect(proxy.requests).toHaveLength(1)
  })

  test('ends the writes of a leader that is cut off before another one leads', async () => {
    const { namespace, proxy, api, direct } = space
    const lease = { namespace, name: 'leader' }
    const one = new Leader(api, { lease, identity: 'one', times: candidateTimes })
    const two = new Leader(direct, { lease, identity: 'two', times: candidateTimes })
    const stop = new AbortController()
    stops.push(stop)
    one.run(stop.signal)
    await one.elected
    two.run(stop.signal)
    const write = () =>
      new Writer(api, one).apply(
        resources.configMaps,
        { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'm', namespace } },
        stop.signal,
      )
    await write()
    const heal = proxy.inject({ match: () => true, fault: { kind: 'silence' } })
    const started = performance.now()
    let lostAt = 0
    const hanging = expect(
      write().finally(() => {
        lostAt = performance.now() - started
      }),
    ).rejects.toThrow(NotLeaderError)
    await two.elected
    const takenAt = performance.now() - started
    await hanging
    expect(lostAt).toBeGreaterThan(0)
    expect(lostAt).toBeLessThan(takenAt)
    const writes = () => proxy.requests.filter(({ path }) => path.includes('configmaps')).length
    const before = writes()
    await expect(write()).rejects.toThrow(NotLeaderError)
    expect(writes()).toBe(before)
    heal()
    await expect.poll(() => one.term.aborted).toBe(true)
    expect([one.isLeader, await holderOf()]).toEqual([false, 'two'])
  })

  test('leads again after a lapse in which no other process took the lease', async () => {
    const { namespace, proxy, api } = space
    const times = { leaseMs: 3_000, renewMs: 1_500, retryMs: 100 }
    const one = new Leader(api, { lease: { namespace, name: 'leader' }, identity: 'one', times })
    const stop = new AbortController()
    stops.push(stop)
    one.run(stop.signal)
    await one.elected
    const before = one.check()
    const heal = proxy.inject({ match: () => true, fault: { kind: 'silence' } })
    await expect.poll(() => before.aborted).toBe(true)
    expect(() => one.check()).toThrow(NotLeaderError)
    heal()
    await expect.poll(() => one.isLeader).toBe(true)
    expect([one.check().aborted, one.term.aborted]).toEqual([false, false])
  })

  test('elects the next leader at once when the lease is released', async () => {
    const { namespace, direct } = space
    const lease = { namespace, name: 'leader' }
    const one = new Leader(direct, { lease, identity: 'one', times: candidateTimes })
    const two = new Leader(direct, { lease, identity: 'two', times: candidateTimes })
    const stopOne = new AbortController()
    const stopTwo = new AbortController()
    stops.push(stopOne, stopTwo)
    const ended = one.run(stopOne.signal)
    await one.elected
    two.run(stopTwo.signal)
    stopOne.abort()
    await ended
    expect([one.isLeader, await holderOf()]).toEqual([true, 'one'])
    const started = performance.now()
    await one.release()
    await two.elected
    expect(performance.now() - started).toBeLessThan(candidateTimes.leaseMs)
    expect(() => one.check()).toThrow('this process released the lease')
  })
})
