// Leader election against a real API server. process.api.test.ts kills and stops real leaders.
import { afterEach, beforeEach, describe, expect, inject, test } from 'vitest'
import { NotLeaderError } from '../../operator/runtime/api-error.ts'
import { Leader } from '../../operator/runtime/leader.ts'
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

  test('ends the term of a leader that is cut off before another one leads', async () => {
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
    proxy.inject({ match: () => true, fault: { kind: 'silence' } })
    const started = performance.now()
    const hanging = expect(write()).rejects.toThrow(NotLeaderError)
    let lostAt = 0
    one.term.addEventListener('abort', () => {
      lostAt = performance.now() - started
    })
    await two.elected
    const takenAt = performance.now() - started
    await hanging
    expect(lostAt).toBeGreaterThan(0)
    expect(lostAt).toBeLessThan(takenAt)
    const before = proxy.requests.length
    await expect(write()).rejects.toThrow(NotLeaderError)
    expect(proxy.requests.length).toBe(before)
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
