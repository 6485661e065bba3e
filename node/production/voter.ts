// Casts this validator's finality votes. A vote is on disk before it is sent: a restart must not vote against itself.

import type { SigningKey } from '../../foundation/ed25519.ts'
import {
  type Chain,
  decodeVote,
  encodeVote,
  type SignedVote,
  toHex,
  type Vote,
  voteSigningRoot,
} from '../chain/index.ts'
import type { Store } from '../store/store.ts'

const DEPTH_PER_LOST_VOTE = 2

export class Voter {
  readonly #chain: Chain
  readonly #key: SigningKey
  readonly #store: Store
  readonly #deliver: (vote: SignedVote) => Promise<void>
  #last: Vote | undefined
  /** Height of the chain when the node had caught up with its peers; undefined before. */
  #joinedAt: number | undefined
  /** As of the last vote. */
  #waited = { depth: 0, finalizedHeight: 0 }
  #busy = false

  private constructor(chain: Chain, key: SigningKey, store: Store, deliver: (vote: SignedVote) => Promise<void>) {
    this.#chain = chain
    this.#key = key
    this.#store = store
    this.#deliver = deliver
  }

  static async open(
    chain: Chain,
    key: SigningKey,
    store: Store,
    deliver: (vote: SignedVote) => Promise<void>,
  ): Promise<Voter> {
    const voter = new Voter(chain, key, store, deliver)
    const last = await store.slot('last-vote')
    if (last !== undefined) voter.#last = decodeVote(last).message
    return voter
  }

  /**
   * Called once the node has caught up with its peers, whose chain has this height. A node without a stored vote may
   * have cast some before its data was deleted: it votes only on checkpoints made from now on.
   */
  join(height: number): void {
    this.#joinedAt ??= height
  }

  /** Called after every move of the head. */
  async headMoved(): Promise<void> {
    if (this.#busy) return
    this.#busy = true
    try {
      for (;;) {
        const vote = this.#chain.voteDue(toHex(this.#key.publicKey), this.#last)
        if (
          vote === undefined ||
          (this.#last === undefined && vote.target.height <= (this.#joinedAt ?? Number.POSITIVE_INFINITY))
        )
          return
        const depth = this.#depthNow()
        if (this.#chain.head.height < vote.target.height + depth) return
        this.#waited = { depth, finalizedHeight: this.#chain.finalized.height }
        const signature = this.#key.sign(voteSigningRoot(vote, this.#chain.domain))
        const signed: SignedVote = { message: vote, validator: this.#key.publicKey, signature }
        this.#last = vote
        await this.#store.setSlot('last-vote', encodeVote(signed))
        await this.#deliver(signed)
      }
    } finally {
      this.#busy = false
    }
  }

  /** Blocks that must lie on a checkpoint before the next vote. Where forks are common, votes for the newest block split (ADR 2). */
  #depthNow(): number {
    const { finalized, genesis } = this.#chain
    const { depth, finalizedHeight } = this.#waited
    if (finalized.height > finalizedHeight) return Math.max(0, depth - 1)
    const target = this.#last?.target
    const isLost = target !== undefined && !this.#chain.isMain(target.hash)
    return isLost ? Math.min(depth + DEPTH_PER_LOST_VOTE, Math.floor(genesis.checkpointInterval / 2)) : depth
  }
}
