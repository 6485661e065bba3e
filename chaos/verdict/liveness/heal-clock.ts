// Decides from when `heal.within` counts. Ordinary transactions that outlast the other faults give the chain no more time.

import { isOrdinaryLoad } from '../../faults/transactions/action.ts'
import { healOf } from '../../history/heal.ts'
import { historyUnder, type RunHistory } from '../../history/history.ts'

/**
 * Returns the history by which the time of the heal is judged. Its faults end with the last one that disturbs. Only the heal
 * may use it: the other checks compare with the baseline, or wait for a drained mempool, and so need the load to be over.
 */
export function timedByDisturbances(history: RunHistory): RunHistory {
  const { record, compiled, observations, faults } = history
  const windows = record.windows.filter(({ fault }) => {
    const own = compiled.get(fault)
    return !own || !isOrdinaryLoad(own)
  })
  if (!faults || windows.length === 0 || windows.length === record.windows.length) return history
  const earlier = historyUnder([...compiled.values()], { ...record, windows }, undefined, observations)
  if (!earlier.faults || earlier.faults.to >= faults.to) return history
  const heal = healOf(earlier)
  // After a heal in time, the transactions themselves may have split the nodes, and they are a fault too.
  const hasSplitLater = heal && heal.first.at <= earlier.deadline && (heal.last !== heal.first || !healOf(history))
  return hasSplitLater ? history : earlier
}
