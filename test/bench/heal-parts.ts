// Divides the time from the end of a cut until all nodes have one head into steps, from the record of a run.

import { historyOf } from '../../chaos/faults/history-of.ts'
import { healOf } from '../../chaos/history/heal.ts'
import type { RunHistory } from '../../chaos/history/history.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'

/**
 * The time of each step, in milliseconds after the end of the fault. A step that was not needed has the time of the
 * heal.
 */
export interface HealParts {
  /** The sides connect. If a connection has outlived the cut, this is the time of the first block over it. */
  readonly connected: number
  /** The first block of the other side that is imported anywhere. */
  readonly fetched: number
  /** The first node changes to the other side's chain. */
  readonly reorged: number
  /** Every node has the same head. */
  readonly healed: number
}

/** Returns the steps of a run with one cut, or undefined if the network did not heal. */
export function healParts(record: RunRecord): HealParts | undefined {
  const history = historyOf(record)
  const end = history.faults?.to
  const round = healOf(history)?.last
  if (end === undefined || !round) return undefined
  const healed = Math.max(0, round.at - end)
  const crossing = acrossOf(history)
  const first = (times: readonly number[]): number => Math.min(healed, ...times.map(at => at - end))
  const fetched = first(
    history.events('block').flatMap(({ node, event: { at, from } }) => (at >= end && crossing(node, from) ? [at] : [])),
  )
  const connections = history
    .events('peer')
    .flatMap(({ node, event: { at, change, peer } }) =>
      at >= end && change === 'connected' && crossing(node, peer) ? [at] : [],
    )
  const reorged = first(history.events('reorg').flatMap(({ event: { at } }) => (at - end >= fetched ? [at] : [])))
  return { connected: Math.min(fetched, first(connections)), fetched, reorged, healed }
}

/** Whether a node and a peer were on different sides. */
function acrossOf({ record, nodeOf }: RunHistory): (node: string, peer: string) => boolean {
  const sides = record.windows[0]?.sides ?? []
  const sideOf = (name: string | undefined): number =>
    sides.findIndex(side => name !== undefined && side.includes(name))
  return (node, peer) => {
    const other = sideOf(nodeOf(peer.replace(/^sync:/, ''))?.name)
    return other >= 0 && other !== sideOf(node)
  }
}
