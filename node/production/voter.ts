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

export class Voter {
  readonly #chain: Chain
  readonly #key: SigningKey
  readonly #store: Store
  readonly #deliver: (vote: SignedVote) => Promise<void>
  #last: Vote | undefined
  /** Height of the chain when the node had caught up with its peers; undefined before. */
  #joinedAt: number | undefined
  /** Own votes for checkpoints that were orphaned later, since the checkpoint at this height was finalized. */
  #lost = { votes: 0, finalized: 0 }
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
        const lost = this.#lostVotes()
        if (!this.#isBuried(vote, lost)) return
        this.#lost = { votes: lost, finalized: this.#chain.finalized.height }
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

  #lostVotes(): number {
    const { height } = this.#chain.finalized
    const target = this.#last?.target
    const isLost = target !== undefined && target.height > height && !this.#chain.isMain(target.hash)
    return (height === this.#lost.finalized ? this.#lost.votes : 0) + (isLost ? 1 : 0)
  }

  /** Where forks are common, votes for the newest block split, so each lost vote makes the validator wait one more block (ADR 2). */
  #isBuried({ target }: Vote, lostVotes: number): boolean {
    const { head, genesis } = this.#chain
    return head.height - target.height >= Math.min(lostVotes, Math.floor(genesis.checkpointInterval / 2))
  }
}
