// Measures how many validators fit into one group, and how long the operator delays the renewal of its lease while it
// plans them. The testnets are suspended, so they have all their objects but no pods.
import type { ChildProcess } from 'node:child_process'
import { setTimeout as delay } from 'node:timers/promises'
import { Informer } from '../../../operator/runtime/informers/informer.ts'
import { resources } from '../../../operator/runtime/resource.ts'
import { testnets } from '../../../operator/testnet/stored-testnet.ts'
import { until } from '../../cluster/until.ts'
import { never } from '../../support/api-server.ts'
import { hasExited, NAMESPACE, type SizeGround } from './ground.ts'

/** This is longer than any operator waits between two renewals of its lease. */
const AFTER_MS = 2_500

export const cometbftSpec = (count: number) => ({
  chain: { protocol: 'cometbft', blockInterval: '2s' },
  network: { topology: { shape: 'random', degree: 8 } },
  groups: [{ name: 'v', role: 'validator', count }],
})

/** Resolves with whether the operator has made the objects of the testnet. It has not when it finds them too large, or exits. */
export async function fits(
  { api, create, remove }: SizeGround,
  operator: ChildProcess,
  name: string,
  count: number,
): Promise<boolean> {
  await create(testnets, name, { ...cometbftSpec(count), suspend: true })
  const { reason, message } = await until(`${name} is planned`, { withinMs: 40_000, everyMs: 200 }, async () => {
    if (hasExited(operator)) return { reason: 'Exited', message: '' }
    const { status } = await api.get(testnets, { namespace: NAMESPACE, name }, never)
    return status?.conditions?.find(({ type }) => type === 'Provisioned')
  })
  if (!['Suspended', 'TooLarge', 'Exited'].includes(reason)) throw new Error(`${name}: ${reason}: ${message}`)
  await remove(testnets, name)
  return reason === 'Suspended'
}

/** Returns the most validators that fit, which are fewer than `tooMany`. */
export async function mostValidators(ground: SizeGround, operator: ChildProcess, tooMany: number): Promise<number> {
  let low = 16
  let high = tooMany
  while (high - low > 1) {
    const count = Math.min(2 * low, Math.floor((low + high) / 2))
    if (await fits(ground, operator, `try-${count}`, count)) low = count
    else high = count
  }
  return low
}

/** Returns the result of the work, and the longest time in it without a renewal of the lease, as a watch of the lease sees them. */
export async function withLeaseGap<T>({ api }: SizeGround, work: () => Promise<T>): Promise<[T, number]> {
  const renewals: number[] = []
  const stop = new AbortController()
  const leases = new Informer(api, resources.leases, {
    selection: { namespace: NAMESPACE },
    onChange: () => void renewals.push(performance.now()),
  })
  void leases.run(stop.signal)
  try {
    await leases.synced
    const result = await work()
    await delay(AFTER_MS)
    const times = [...renewals, performance.now()]
    return [result, Math.max(...times.slice(1).map((at, index) => at - times[index]!)) / 1_000]
  } finally {
    stop.abort()
  }
}
