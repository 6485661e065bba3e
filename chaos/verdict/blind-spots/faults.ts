// The blind spots of particular faults: what a fault may have left undone, and what its restarts cannot show. A *blind
// spot* is a known limit through which a run can pass although the client has a bug. Each `find` function is a row of
// table.ts, and returns a sentence for the user if its limit applies to the run.

import { can } from '../../../api/abilities.ts'
import { MAIN_PROCESS } from '../../../api/client/exec.ts'
import { dropsEverything } from '../../../api/control/link.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { RunHistory } from '../../history/history.ts'
import { nodesOutOfReach } from '../../history/nodes/usage-figures.ts'
import { isWithin } from '../../history/spans.ts'
import { actsOnLinks } from '../../model/network/link-rules.ts'
import type { FaultTraits } from '../../model/traits.ts'
import { findRestarts, judgeRestart, type RestartOnData } from '../durability/restarts.ts'

/** Returns the name of the first injected fault with such traits; undefined if there is none. */
const nameOfFault = ({ windows }: RunHistory, fits: (traits: FaultTraits) => boolean | undefined): string | undefined =>
  windows.find(({ compiled }) => fits(compiled.traits))?.record.fault

/** Finds the nodes whose only restarts were judged for the chain as a whole, because all nodes were down together. */
export function findTotalOutage(history: RunHistory): string | undefined {
  const restarts = findRestarts(history)
  const nodesWith = (outcome: ReturnType<typeof judgeRestart>): Set<string> =>
    new Set(restarts.flatMap(restart => (judgeRestart(history, restart, restarts) === outcome ? restart.node : [])))
  const unchecked = nodesWith('together').difference(nodesWith('kept'))
  if (unchecked.size === 0) return undefined
  return `all nodes were down together, so ${listed([...unchecked], 3)} may have synced lost blocks from a peer unseen`
}

/** Finds a killed node that came back without a block which another node had already finalized before the kill. */
export function findUnseenLastBlock(history: RunHistory): string | undefined {
  const lacksBlock = ({ after, stops: [stop], answers: [first], last }: RestartOnData): boolean => {
    if (after === 'shutdown' || !stop || !first) return false
    // Some node must have finalized the block between this node's last answer and the kill. For an earlier block, that
    // answer shows whether the node had it.
    return history
      .events('finalized')
      .some(({ event }) => event.at > last.at && event.at < stop.from && event.height > first.status.finalized.height)
  }
  const restart = findRestarts(history).find(lacksBlock)
  if (!restart) return undefined
  return `${restart.node} came back without a block that became final just before its ${restart.after}, and no sample shows whether it had that block`
}

/**
 * Finds a fault that ended a process of a node other than its main one. When a whole node starts, Trellis holds back
 * the traffic of its peers until it has seen the node's chain. It does not do that for a single process.
 */
export function findRestartOfHelper(history: RunHistory): string | undefined {
  const fault = nameOfFault(
    history,
    ({ oneProcess: aim }) => aim && aim.name !== MAIN_PROCESS && (aim.does === 'kill' || aim.does === 'restart'),
  )
  return fault && `${fault} restarted only one process of a node, so a quick sync can hide what that process lost`
}

/**
 * Finds any power loss. Trellis may count a write as synced if it ran at the same time as a sync, and the record does
 * not show whether that has happened.
 */
export function findPowerLoss(history: RunHistory): string | undefined {
  const fault = nameOfFault(history, ({ loses }) => loses === 'unsynced-writes')
  return fault && `${fault} may have kept a write that raced a sync, which a real power loss can take`
}

/** Finds a fault that slowed or failed writes. Its counters do not say to which files those went. */
export function findDiskFault(history: RunHistory): string | undefined {
  const fault = nameOfFault(history, ({ needs }) => needs?.includes('disk'))
  return fault && `${fault} counts as effective even if it hit only a log file, and no file of the database`
}

/**
 * Finds an attached node that started under a slow or lossy link. Its new network gets the rules only after the start.
 */
export function findStartUnderSlowLink({ record, windows, stops }: RunHistory): string | undefined {
  if (can(record.testnet, 'starts') || !can(record.testnet, 'linkRules')) return undefined
  const slowing = windows.filter(({ compiled }) => actsOnLinks(compiled) && !dropsEverything(compiled.link))
  for (const window of slowing) {
    const stop = stops.find(({ how, to }) => how !== 'pause' && isWithin([window], to))
    if (stop)
      return `the links of ${stop.node} may have been normal for some seconds after its start, despite ${window.record.fault}`
  }
  return undefined
}

/** Finds the nodes of which Trellis watches only a wrapper, such as a script that calls `docker run`. */
export function findClientsOutOfReach({ record }: RunHistory): string | undefined {
  const nodes = [...nodesOutOfReach(record)]
  if (nodes.length === 0) return undefined
  return `Trellis watches only a wrapper of ${listed(nodes, 3)}, so a crash of the client may pass if something else restarts it`
}
