// Answers the request StreamAncestorBlockSummaries: it lists the ancestors of some blocks, children before parents,
// back to the blocks that the client knows. Source: CasperLabs' specification, the server's role in "Syncing the DAG".
import type { Hash } from '../../chain/index.ts'
import type { BlockSummary } from './summary.ts'

export interface AncestorRequest {
  readonly targets: readonly Hash[]
  /** Blocks where the traversal may stop. */
  readonly known: readonly Hash[]
  /** The most steps from the targets. 0 gives only the targets. */
  readonly maxDepth: number
}

/** The most summaries in one answer. The client continues with the parents that it lacks. */
export const MAX_ANCESTORS = 2_048

/** Yields the targets and their ancestors. A block for which `read` returns undefined is left out. */
export async function* streamAncestorBlockSummaries<Summary extends BlockSummary>(
  { targets, known, maxDepth }: AncestorRequest,
  read: (hash: Hash) => Promise<Summary | undefined> | Summary | undefined,
): AsyncGenerator<Summary> {
  const stop = new Set(known)
  // Breadth first, one level at a time; no block is queued twice.
  const queued = new Set(targets)
  let level = [...queued]
  let count = 0
  for (let depth = 0; level.length > 0; depth++) {
    const next: Hash[] = []
    for (const hash of level) {
      const summary = await read(hash)
      if (summary === undefined) continue
      yield summary
      if (++count === MAX_ANCESTORS) return
      if (depth >= maxDepth) continue
      for (const parent of summary.parents) {
        if (queued.has(parent) || stop.has(parent)) continue
        queued.add(parent)
        next.push(parent)
      }
    }
    level = next
  }
}
