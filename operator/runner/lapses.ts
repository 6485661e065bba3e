// Checks for a runner that takes over whether its predecessor's link rows are still in force.

import type { FaultWindow } from '../../chaos/journal/record.ts'
import { rowId } from '../../chaos/model/link-rules.ts'
import type { ChaosTarget } from '../../chaos/target/target.ts'

/** Short, because the rows must be renewed soon. Nodes that do not answer in time are ignored. */
const ANSWER_WITHIN_MS = 1_000

/** A sentence for each fault whose rows expired too early, so that the network could heal in between. Never rejects. */
export async function lapses(
  { links }: Pick<ChaosTarget, 'links'>,
  experiment: string,
  windows: readonly FaultWindow[],
  signal: AbortSignal,
  now: number,
): Promise<string[]> {
  const lasting = windows.filter(
    ({ injectedAt, liftedAt, plannedEnd }) => injectedAt !== null && liftedAt === null && plannedEnd > now,
  )
  const sentences = lasting.map(async ({ fault, targets, hits }) => {
    // Faults on processes have no rows.
    if (hits !== undefined) return []
    const id = rowId(experiment, fault)
    const options = { signal, timeoutMs: ANSWER_WITHIN_MS }
    const held = await Promise.allSettled(targets.map(node => links.inForce(node, options)))
    const gone = held.filter(each => each.status === 'fulfilled' && !each.value.includes(id)).length
    return gone === 0
      ? []
      : [`the lease of ${fault} had expired at ${gone} of ${targets.length} nodes before another runner took over`]
  })
  return (await Promise.all(sentences)).flat()
}
