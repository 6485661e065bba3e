// Watches whether this node is cut off from the rest of the network. It gathers the recent blocks and the lost peers
// for partition-suspicion.ts, which decides. The result appears in the node's status, and makes it dial other peers.
import type { Chain } from '../chain/index.ts'
import type { BlockSilence } from '../peers/block-silence.ts'
import type { PeerKeeper } from '../peers/keeper.ts'
import type { Stack } from '../port/stack.ts'
import { SUSPICION_BLOCKS, type Suspicion, suspicion } from './partition-suspicion.ts'

export interface PartitionWatchParts {
  readonly chain: Pick<Chain, 'head' | 'recent' | 'totalWeight'>
  readonly stack: Pick<Stack, 'peers'>
  readonly keeper: Pick<PeerKeeper, 'lost'>
  readonly syncing: () => boolean
  readonly silence: BlockSilence
  /** Returns the time that block timestamps are compared with. */
  readonly clock: () => number
  /** A clock that only runs forward. */
  readonly now: () => number
}

/**
 * A suspicion is reused for this long, because it reads many blocks and `isCutOff` is called several times a second.
 */
const SUSPICION_VALID_MS = 2_000

const unsuspected: Suspicion = { suspected: false, probability: 1, lostRatio: 0 }

export class PartitionWatch {
  readonly #parts: PartitionWatchParts
  /** When the first block since the start arrived. Before that the testnet may not have begun. */
  #since: number | undefined
  #last = { at: Number.NEGATIVE_INFINITY, suspected: false }

  constructor(parts: PartitionWatchParts) {
    this.#parts = parts
  }

  headMoved(): void {
    this.#since ??= this.#parts.clock()
  }

  /** Starts the watch anew, because no blocks are missing from the time that a jump has skipped. */
  clockJumped(): void {
    this.#since = undefined
  }

  /**
   * Tells whether to look for other peers, because a partition is suspected or peers are silent. Silence also covers a
   * node that has seen no block since its restart, and a false alarm costs only a dial. At genesis it is false, because
   * the testnet may not have begun.
   */
  isCutOff(): boolean {
    const { chain, silence, now } = this.#parts
    if (chain.head.height === 0) return false
    if (silence.isTooLong(now())) return true
    if (now() - this.#last.at >= SUSPICION_VALID_MS) this.#last = { at: now(), suspected: this.read().suspected }
    return this.#last.suspected
  }

  /** Computes the suspicion. There is none before the first block since the start, or while the node is syncing. */
  read(): Suspicion {
    const { chain, stack, keeper, syncing, clock, now } = this.#parts
    if (this.#since === undefined || syncing()) return unsuspected
    return suspicion({
      recent: chain.recent(SUSPICION_BLOCKS),
      totalWeight: chain.totalWeight,
      now: clock(),
      since: this.#since,
      peers: stack.peers().length,
      lostPeers: keeper.lost(now()),
    })
  }
}
