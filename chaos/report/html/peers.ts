// Connections across the cuts and peers per node, over time.

import { median } from '../../../foundation/math/statistics.ts'
import type { RunHistory } from '../../history/history.ts'
import { cutUnder } from '../../model/network/connectivity.ts'
import { partitionsOf } from '../../verdict/effects.ts'

export interface Point {
  readonly at: number
  readonly value: number
}

/**
 * Number of connected pairs of nodes that a partition cut, at every change; null without events of such connections. A cut
 * holds the bytes of a connection, which stays open until its ends close it.
 */
export function connectionsAcross(history: RunHistory): Point[] | null {
  const { events, nodeOf } = history
  const cuts = partitionsOf(history).map(({ compiled }) => compiled)
  if (cuts.length === 0) return null
  /** Holds for each pair how many connections each end counts. */
  const pairs = new Map<string, Map<string, number>>()
  const points: Point[] = []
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

/** The median over the nodes that answered. */
export const peersPerNode = ({ rounds }: RunHistory): Point[] =>
  rounds.flatMap(({ at, digests }) => {
    const value = median([...digests.values()].flatMap(({ peers }) => peers ?? []))
    return value === undefined ? [] : [{ at, value }]
  })
