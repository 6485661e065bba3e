// Finds the times in which a node answered but had no new block. The chart of heads marks them, so that a halt does not
// look like a growing chain.

import type { RunHistory } from '../../../history/history.ts'
import type { Stall } from '../../charts/head-row.ts'

/**
 * A stall exceeds both bounds, because shorter waits are usual. Where blocks come by chance, one gap in 400 lasts
 * six intervals.
 */
const MIN_STALL = { intervals: 6, ms: 3_000 }

export function stallsByNode({ record, began, ended }: RunHistory): ReadonlyMap<string, readonly Stall[]> {
  const leastMs = Math.max(MIN_STALL.ms, MIN_STALL.intervals * record.testnet.blockIntervalMs)
  const byNode = Map.groupBy(record.samples, ({ node }) => node)
  return new Map(
    byNode.entries().map(([node, samples]) => {
      const waits: { from: number; to: number; height: number }[] = []
      for (const [index, { at, status }] of samples.entries()) {
        if (!status || at < began) continue
        const last = waits.at(-1)
        // The last sample holds until the end of the run, as it does in the node's bar.
        const to = index === samples.length - 1 ? Math.max(at, ended) : at
        if (last && samples[index - 1]?.status?.head.hash === status.head.hash) last.to = to
        else waits.push({ from: at, to: at, height: status.head.height })
      }
      return [node, waits.filter(({ from, to }) => to - from >= leastMs)] as const
    }),
  )
}
