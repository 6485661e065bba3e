// Casts this validator's finality votes. A vote is synced to disk before it is sent: a restart must not vote
// against itself.

import type { SigningKey } from '../../foundation/secrets/ed25519.ts'
import { type Chain, decodeVote, encodeVote, type SignedVote, toHex, voteSigningRoot } from '../chain/index.ts'
import type { Store } from '../store/store.ts'

/** After a vote for a block that left the main chain, this many more blocks must follow a checkpoint before a vote. */
const DEPTH_PER_LOST_VOTE = 2

export class Voter {
  readonly #chain: Chain
  readonly #key: SigningKey
  readonly #store: Store
  readonly #deliver: (vote: SignedVote) => Promise<void>
  #last: SignedVote | undefined
  /** Height of the chain when the node had caught up with its peers; undefined before. */
  #joinedAt: number | undefined
  /** The depth that the voter waited for before its last vote, and the finalized height at that time. */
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
    if (last !== undefined) voter.#last = decodeVote(last)
    const joinedAt = await store.slot('joined-at')
    if (joinedAt !== undefined) voter.#joinedAt = Number(new TextDecoder().decode(joinedAt))
    else if (last !== undefined) voter.#joinedAt = 0
    const copied = voter.hasJoined ? undefined : await store.copiedVote()
    if (copied !== undefined) voter.recall(decodeVote(copied))
    return voter
  }

  /** False until `join` was called, in this process or an earlier one with the same store. */
  get hasJoined(): boolean {
    return this.#joinedAt !== undefined
  }

  /** Takes a vote that this validator cast before it lost its data. Later votes do not contradict it. */
  recall(vote: SignedVote): void {
    if (vote.message.target.height > (this.#last?.message.target.height ?? 0)) this.#last = vote
  }

  /**
   * Begins to vote, on checkpoints above the height of the chain that the node has caught up with: it may have voted on
   * lower ones before it lost its data. Does nothing when it has joined before.
   */
  async join(height: number): Promise<void> {
    if (this.hasJoined) return
    this.#joinedAt = height
    await this.#store.setSlots({
      'joined-at': new TextEncoder().encode(String(height)),
      ...(this.#last && { 'last-vote': encodeVote(this.#last) }),
    })
  }

  /** Casts the votes that are due. Call it after every move of the head. */
  async headMoved(): Promise<void> {
    if (this.#busy) return
    this.#busy = true
    try {
      for (;;) {
        const vote = this.#chain.voteDue(toHex(this.#key.publicKey), this.#last?.message)
        if (vote === undefined || vote.target.height <= (this.#joinedAt ?? Number.POSITIVE_INFINITY)) return
        const depth = this.#depthNow()
        if (this.#chain.head.height < vote.target.height + depth) return
        this.#waited = { depth, finalizedHeight: this.#chain.finalized.height }
        const signature = this.#key.sign(voteSigningRoot(vote, this.#chain.domain))
        const signed: SignedVote = { message: vote, validator: this.#key.publicKey, signature }
        this.#last = signed
        await this.#store.saveVote(encodeVote(signed))
        await this.#deliver(signed)
      }
    } finally {
      this.#busy = false
    }
  }

  /**
   * Returns how many blocks must follow a checkpoint before the next vote. Where forks are common, votes for the newest
   * block would split. See ADR 4.
   */
  #depthNow(): number {
    const { finalized, genesis } = this.#chain
    const { depth, finalizedHeight } = this.#waited
    if (finalized.height > finalizedHeight) return Math.max(0, depth - 1)
    const target = this.#last?.message.target
    const isLost = target !== undefined && !this.#chain.isMain(target.hash)
    return isLost ? Math.min(depth + DEPTH_PER_LOST_VOTE, Math.floor(genesis.checkpointInterval / 2)) : depth
  }
}
