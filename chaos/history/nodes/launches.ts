// Finds the times after a kill or restart in which a node was free to run again, but Trellis had not yet started the
// program of its client. The time limit of the heal begins only after them.

import { SERVICE_ROLE } from '../../../api/testnet/roles.ts'
import type { RunRecord } from '../../journal/record.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { CLOCK_MS } from '../constants.ts'
import { findNextStart } from './interruptions.ts'
import { type ProcessStop, startedAgain } from './stops.ts'

/** The wait for the start of one client. `to` is Infinity if the client has not started. */
export interface LaunchWait extends TimeSpan {
  readonly node: string
}

/**
 * Returns the wait for the launch after each stop, for clients that report their starts. Services are left out, because
 * they wait for their nodes.
 */
export function findLaunches(
  record: RunRecord,
  stops: readonly ProcessStop[],
  starts: RunRecord['events'],
): LaunchWait[] {
  if (record.testnet.nodes[0]?.role === SERVICE_ROLE) return []
  const byNode = Map.groupBy(starts, ({ node }) => node)
  return stops.flatMap(({ node, how, from: endedAt, to: from }): LaunchWait[] => {
    const events = byNode.get(node)
    if (how === 'pause' || !events) return []
    // A restart is dated when it is confirmed, which may be after the next launch. So the search for that launch begins
    // at the exit of the old process.
    const exits = (record.exits ?? []).filter(exit => exit.node === node)
    const since = exits.findLast(({ at }) => at <= endedAt + CLOCK_MS)?.at ?? endedAt
    const to = findNextStart({ events }, node, Math.min(since, endedAt))?.launchedAt ?? Infinity
    // The event of a start may be missing, so an end or an answer also shows that the client has run.
    const hasRun =
      exits.some(({ at }) => at > from + CLOCK_MS && at < to) ||
      (to === Infinity && startedAgain(record, node, Math.min(since, endedAt)) !== undefined)
    return from < to && !hasRun ? [{ node, from, to }] : []
  })
}
