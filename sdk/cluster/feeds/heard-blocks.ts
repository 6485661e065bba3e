// Collects blocks from the events of nodes. The dashboard needs this in a cluster, where it cannot ask the nodes for
// their chains.

import type { NodeEvent } from '../../../api/observing/observation.ts'
import { dropOldest } from '../../../foundation/bounded-map.ts'
import { type HeadSummary, MAX_WATCHED_BLOCKS, type WatchedBlock } from '../../watch/picture.ts'

/** Beyond this many blocks, the oldest are dropped. */
export const MAX_HEARD_BLOCKS = 2_048

type BlockEvent = Extract<NodeEvent, { readonly kind: 'block' }>

export class HeardBlocks {
  readonly #blocks = new Map<string, BlockEvent>()

  hear(event: NodeEvent): void {
    if (event.kind !== 'block' || this.#blocks.has(event.hash)) return
    this.#blocks.set(event.hash, event)
    dropOldest(this.#blocks, MAX_HEARD_BLOCKS)
  }

  /** Returns the latest blocks of each head's chain, the highest first. A chain ends at its first unknown block. */
  chains(heads: readonly Pick<HeadSummary, 'hash'>[], finalized: number | null): WatchedBlock[] {
    const shown = new Map<string, WatchedBlock>()
    for (const { hash: head } of heads) {
      let block = this.#blocks.get(head)
      for (let count = 0; block !== undefined && count < MAX_WATCHED_BLOCKS; count++) {
        const { hash, height, parent, producer, at, delayMs, transactions } = block
        const heads = [...(shown.get(hash)?.heads ?? []), head]
        const timestamp = at - delayMs
        const isFinal = finalized !== null && height <= finalized
        shown.set(hash, { hash, height, parent, producer, timestamp, transactions, finalized: isFinal, heads })
        block = this.#blocks.get(parent)
      }
    }
    return [...shown.values()].sort((a, b) => b.height - a.height || (a.hash < b.hash ? -1 : 1))
  }
}
