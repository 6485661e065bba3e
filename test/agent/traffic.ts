// Rows between two hosts of a wire, and what gets through.
import { setTimeout as delay } from 'node:timers/promises'
import type { Link, LinkRow } from '../../api/control/link.ts'
import type { Endpoint } from './endpoint.ts'
import type { Host } from './namespaces.ts'

/** The row's peer is reached by both of its addresses. */
export const rowTo = (
  id: string,
  to: Host,
  links: Partial<Record<'in' | 'out', Partial<Link>>>,
  endsInMs = 40_000,
): LinkRow => ({
  id,
  endsAt: Date.now() + endsInMs,
  classes: Object.entries(links).map(([direction, link]) => ({
    direction: direction as 'in' | 'out',
    link: { drop: false, ...link },
    peers: [to.v4, to.v6].map(host => ({ name: to.namespace, host, peerId: to.namespace })),
  })),
})
export const drop = { drop: true }
export const bothWays = { in: drop, out: drop }

export const families = ['v4', 'v6'] as const
/** How many of `count` datagrams arrive. */
async function arriving(from: Endpoint, to: Endpoint, family: 'v4' | 'v6', count = 5): Promise<number> {
  const seen = () => to.received(from.host[family])
  await seen()
  await from.send(to.host[family], count, 1)
  let arrived = (await seen()).length
  // Packets between namespaces arrive at once, but a busy receiver may read them late.
  while (arrived < count) {
    await delay(100)
    const late = (await seen()).length
    if (late === 0) break
    arrived += late
  }
  return arrived
}
/** Whether datagrams to both addresses of the other host arrive: `all`, `none`, or the counts. */
export const passes = async (from: Endpoint, to: Endpoint): Promise<string> => {
  const counts = await Promise.all(families.map(family => arriving(from, to, family)))
  return counts.every(count => count === 5) ? 'all' : counts.every(count => count === 0) ? 'none' : `${counts} of 5`
}

/** Sends a datagram every 10 ms. Returns the arrival times. */
export async function arrivals(from: Endpoint, to: Endpoint, forMs: number): Promise<number[]> {
  await to.received(from.host.v4)
  const everyMs = 10
  await from.send(to.host.v4, forMs / everyMs, everyMs)
  return await to.received(from.host.v4)
}
