// Computes the two lines of the chart of peers: the connections across the partitions, and the peers per node.

import { median } from '../../../../foundation/math/statistics.ts'
import type { RunHistory } from '../../../history/history.ts'
import { cutUnder } from '../../../model/network/connectivity.ts'
import { partitionsOf } from '../../../verdict/effects.ts'
import type { ChartPoint } from '../../charts/lines.ts'

/**
 * Returns how many pairs of nodes were connected across a partition, with a point at every change. It returns null if
 * no node reported such a connection. A partition blocks the traffic of a connection but does not close it, so the
 * connection counts until both nodes report that it is closed.
 */
export function connectionsAcross(history: RunHistory): ChartPoint[] | null {
  const { events, nodeOf } = history
  const cuts = partitionsOf(history).map(({ compiled }) => compiled)
  if (cuts.length === 0) return null
  /** For each pair, this has the number of connections that each of its two nodes reports. */
  const pairs = new Map<string, Map<string, number>>()
  const points: ChartPoint[] = []
  let open = 0
  const changes = [...events('peer')].sort((a, b) => a.event.at - b.event.at)
  for (const { node, event } of changes) {
    const peer = nodeOf(event.peer)?.name
    if (peer === undefined || !(cutUnder(cuts, node, peer) || cutUnder(cuts, peer, node))) continue
    const key = [node, peer].sort().join(' ')
    const ends = pairs.get(key) ?? new Map<string, number>()
    pairs.set(key, ends)
    const wasOpen = [...ends.values()].some(count => count > 0)
    ends.set(node, Math.max(0, (ends.get(node) ?? 0) + (event.change === 'connected' ? 1 : -1)))
    const isOpen = [...ends.values()].some(count => count > 0)
    if (wasOpen === isOpen) continue
    open += isOpen ? 1 : -1
    points.push({ at: event.at, value: open })
  }
  return points.length > 0 ? points : null
}

/** Returns the median number of peers of the nodes that answered, for each round of samples. */
export const peersPerNode = ({ rounds }: RunHistory): ChartPoint[] =>
  rounds.flatMap(({ at, digests }) => {
    const value = median([...digests.values()].flatMap(({ peers }) => peers ?? []))
    return value === undefined ? [] : [{ at, value }]
  })
