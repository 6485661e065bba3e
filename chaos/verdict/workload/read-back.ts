// Counts the keys of the chain's state that the workloads have written, and those that were read back with the right
// value. The finding `reads` shows that share in the title of a pass.

import { RESPONDS_WITHIN_MS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { workloadOf } from '../../history/workload/workload.ts'

/**
 * Returns how many keys the final chain has written, and how many of them were read correctly after their first write.
 * `shownUpTo` has for each key the highest block whose state a correct read had to show. Writes in the last seconds of
 * the run do not count, because there was no time to read them.
 */
export function countReadBack(history: RunHistory, shownUpTo: ReadonlyMap<string, number>) {
  const { log, chain } = workloadOf(history)
  const { readLag = 1 } = history.record.testnet
  const last = chain.findLast(({ seenAt }) => seenAt <= history.lastRoundAt - RESPONDS_WITHIN_MS)
  const firstWrites = new Map<string, number>()
  for (const { height, results } of chain) {
    if (!last || height > last.height - readLag) break
    for (const { id, failure, changes } of results?.transactions ?? []) {
      const [send] = log.get(id).sends
      if (send && failure === undefined)
        for (const { key } of send.changes ?? changes ?? []) firstWrites.getOrInsert(key, height)
    }
  }
  const read = firstWrites.entries().filter(([key, height]) => (shownUpTo.get(key) ?? 0) >= height)
  return { written: firstWrites.size, read: read.toArray().length }
}
