// Feeds partition-suspicion.ts with the present state of the node.
import type { Chain } from '../chain/index.ts'
import type { PeerKeeper } from '../peers/keeper.ts'
import type { Stack } from '../port/stack.ts'
import { SUSPICION_BLOCKS, type Suspicion, suspicion } from './partition-suspicion.ts'

export interface PartitionWatchParts {
  readonly chain: Pick<Chain, 'head' | 'recent' | 'totalWeight'>
  readonly stack: Pick<Stack, 'peers'>
  readonly keeper: Pick<PeerKeeper, 'lost'>
  readonly syncing: () => boolean
  readonly blockIntervalMs: number
  /** What block timestamps are compared with. */
  readonly clock: () => number
  /** A clock that only runs forward. */
  readonly now: () => number
}

/** A head is stale after so many block intervals: by chance, once in 3,000 blocks. */
const STALE_INTERVALS = 8
/** A busy machine can stall a fast chain for a few seconds. */
const STALE_AT_LEAST_MS = 8_000
/** `isCutOff` is called several times a second, and the suspicion reads many blocks. */
const SUSPICION_VALID_MS = 2_000

const unsuspected: Suspicion = { suspected: false, probability: 1, lostRatio: 0 }

export class PartitionWatch {
  readonly #parts: PartitionWatchParts
  /** When the first block since the start arrived. Before that the testnet may not have begun. */
  #since: number | undefined
  #movedAt: number
  #last = { at: Number.NEGATIVE_INFINITY, suspected: false }

  constructor(parts: PartitionWatchParts) {
    this.#parts = parts
    this.#movedAt = parts.now()
  }

  headMoved(): void {
    this.#since ??= this.#parts.clock()
    this.#movedAt = this.#parts.now()
  }

  /**
   * Whether to look for other peers: a partition is suspected, or the head is stale. That also covers a node that has seen no
   * block since its restart, and a false alarm costs only a dial. At genesis the testnet may not have begun.
   */
  isCutOff(): boolean {
    const { chain, blockIntervalMs, now } = this.#parts
    if (chain.head.height === 0) return false
    if (now() - this.#movedAt >= Math.max(STALE_AT_LEAST_MS, STALE_INTERVALS * blockIntervalMs)) return true
    if (now() - this.#last.at >= SUSPICION_VALID_MS) this.#last = { at: now(), suspected: this.read().suspected }
    return this.#last.suspected
  }

  /** Nothing is suspected before the first block since the start, nor while older blocks are being fetched. */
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
