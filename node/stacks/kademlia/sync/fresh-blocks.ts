// Adds blocks that are still being executed to the view of the node's chain. They are relayed once they have passed the
// checks of gossip, and peers then fetch them and build on them immediately.
import { dropOldest } from '../../../../foundation/bounded-map.ts'
import { type Hash, headerOfBlock, type SignedHeader } from '../../../chain/index.ts'
import type { StackView } from '../../../port/stack.ts'

/**
 * The limit is far more than the blocks that are executed at one time. Older blocks are in the chain, or were refused.
 */
const MAX_FRESH = 16

/** The view of the node's chain, and its fresh blocks. */
export interface FreshView extends StackView {
  /** Height of the chain's head. */
  readonly height: number
  /** Adds an encoded block that the node has accepted. */
  add(hash: Hash, bytes: Uint8Array): void
}

export function withFreshBlocks(view: StackView): FreshView {
  const fresh = new Map<Hash, { readonly bytes: Uint8Array; readonly header: SignedHeader }>()
  return {
    ...view,
    add: (hash, bytes) => dropOldest(fresh.set(hash, { bytes, header: headerOfBlock(bytes) }), MAX_FRESH),
    hasBlock: hash => view.hasBlock(hash) || fresh.has(hash),
    header: hash => view.header(hash) ?? fresh.get(hash)?.header,
    block: async hash => fresh.get(hash)?.bytes ?? (await view.block(hash)),
    get height() {
      return view.head().height
    },
  }
}
