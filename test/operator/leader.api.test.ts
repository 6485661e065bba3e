// Leader election with real processes that are killed, stopped for longer than the lease, and cut off.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { resolve } from 'node:path'
import { afterEach, beforeEach, describe, expect, inject, test } from 'vitest'
import { seededRng, shuffled } from '../../foundation/random.ts'
import { NotLeaderError } from '../../operator/runtime/api-error.ts'
import { Informer } from '../../operator/runtime/informer.ts'
import { Leader } from '../../operator/runtime/leader.ts'
import { type Lease, resources } from '../../operator/runtime/resource.ts'
import { Writer } from '../../operator/runtime/writer.ts'
import { until } from '../cluster/until.ts'
import { never, openTestNamespace, type TestNamespace } from '../support/api-server.ts'
import { candidateTimes } from '../support/candidate-times.ts'

const tier = inject('apiTier')
const fixture = resolve(import.meta.dirname, '../fixtures/candidate.ts')
/** A takeover takes about the lease's duration; starting a candidate on a busy machine takes much longer. */
const TAKEOVER_MS = 60_000

let space: TestNamespace
const stops: AbortController[] = []
const children = new Set<ChildProcess>()
beforeEach(async () => {
  if (tier.address) space = await openTestNamespace(tier.address)
})
afterEach(async () => {
  for (const stop of stops.splice(0)) stop.abort()
  for (const child of children) {
    if (child.exitCode !== null || child.signalCode !== null) continue
    child.kill('SIGKILL')
    await once(child, 'exit')
  }
  children.clear()
  await space?.close()
})

const holderOf = async (): Promise<string> => {
  const name = { namespace: space.namespace, name: 'leader' }
  const lease: Lease | undefined = await space.direct
    .get(resources.leases, name, AbortSignal.timeout(5_000))
    .catch(() => undefined)
  return lease?.spec?.holderIdentity ?? ''
}

function start(identity: string): ChildProcess {
  const child = spawn(process.execPath, [fixture, tier.address!.kubeconfig, space.namespace, identity], {
    stdio: ['ignore', 'ignore', 'inherit'],
  })
  children.add(child)
  return child
}

describe.skipIf(tier.missing !== undefined)('leader election', () => {
  test('has one writer while leaders are killed and stopped', async () => {
    // Who wrote, in the order in which the server took the writes.
    const writers: string[] = []
    const late: string[] = []
    const informer = new Informer(space.direct, resources.configMaps, {
      selection: { namespace: space.namespace, fieldSelector: 'metadata.name=written' },
      onChange: ({ object }) => {
        const by = object.data?.by ?? ''
        if (writers.at(-1) === by) return
        if (writers.includes(by)) late.push(by)
        else writers.push(by)
      },
    })
    const stop = new AbortController()
    stops.push(stop)
    informer.run(stop.signal)
    await informer.synced

    const fates = shuffled(
      (['SIGKILL', 'SIGSTOP', 'SIGTERM', 'SIGSTOP'] as const).flatMap(fate => [fate, fate]),
      seededRng('leaders'),
    )
    const candidates = new Map<string, ChildProcess>()
    let born = 0
    const spawnOne = () => {
      const identity = `c${born++}`
      candidates.set(identity, start(identity))
    }
    spawnOne()
    spawnOne()
    const led: string[] = []
    for (const fate of fates) {
      const holder = await until(
        'a new leader writes',
        { withinMs: TAKEOVER_MS, describe: () => JSON.stringify({ led, writers }) },
        async () => {
          const current = await holderOf()
          return current !== '' && !led.includes(current) && writers.at(-1) === current && current
        },
      )
      led.push(holder)
      const leader = candidates.get(holder)!
      candidates.delete(holder)
      spawnOne()
      leader.kill(fate)
      if (fate !== 'SIGSTOP') continue
      await until('another leads', { withinMs: TAKEOVER_MS }, async () => ![holder, ''].includes(await holderOf()))
      // It wakes up in the belief that it leads, with a write on its mind.
      leader.kill('SIGCONT')
      await until('the deposed one ends', { withinMs: 30_000 }, () => leader.exitCode !== null)
    }
    expect(writers.slice(0, led.length)).toEqual(led)
    // A process may be stopped between its last check and the first byte. That one write arrives when it continues.
    const stopped = led.filter((_, i) => fates[i] === 'SIGSTOP')
    expect(stopped).toEqual(expect.arrayContaining(late))
    expect(new Set(late).size).toBe(late.length)
  })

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
