// Takes finality votes and certificates into the chain, from gossip, sync and our own voter.
import {
  type Chain,
  type Checkpoint,
  decodeCertificate,
  decodeVote,
  type Equivocation,
  type Hash,
  type SignedVote,
  type VoteResult,
} from '../chain/index.ts'
import { tryDecode } from '../chain/ssz.ts'
import type { ValidationResult } from '../port/stack.ts'
import { saveCertificates } from '../store/restore.ts'
import type { Store } from '../store/store.ts'
import { EarlyVotes } from './early-votes.ts'
import type { Importer } from './importer.ts'
import type { Verifier } from './verifier.ts'

export interface VoteEvents {
  onJustified(checkpoint: Checkpoint): void
  onFinalized(checkpoint: Checkpoint): void
  onEquivocation(evidence: Equivocation): void
  /** A vote broke a rule, and the peer that sent it could have known. */
  onRejected?(reason: 'malformed' | 'not-a-validator' | 'bad-signature'): void
}

/** Votes change the chain between blocks, never during an import. */
type Turns = Pick<Importer, 'exclusive' | 'headMoved'>

export class VoteProcessor {
  readonly #chain: Chain
  readonly #store: Store
  readonly #importer: Turns
  readonly #verifier: Verifier
  readonly #events: VoteEvents
  readonly #early = new EarlyVotes()
  /** The finalized checkpoint on disk, while the chain has a later one. */
  #stored: Checkpoint | undefined

  constructor(parts: {
    readonly chain: Chain
    readonly store: Store
    readonly importer: Turns
    readonly verifier: Verifier
    readonly events: VoteEvents
  }) {
    this.#chain = parts.chain
    this.#store = parts.store
    this.#importer = parts.importer
    this.#verifier = parts.verifier
    this.#events = parts.events
  }

  /** The finalized checkpoint that a restart would find. The chain has a new one before it is stored. */
  get finalized(): Checkpoint {
    return this.#stored ?? this.#chain.finalized
  }

  async onGossip(bytes: Uint8Array): Promise<ValidationResult> {
    const vote = tryDecode(decodeVote, bytes)
    return vote ? this.add(vote) : this.#reject('malformed')
  }

  /**
   * Counts a vote. `accept` when it is new and valid, or its block is still missing: a vote often overtakes its block,
   * and gossip does not repeat it.
   */
  async add(vote: SignedVote): Promise<ValidationResult> {
    const { finalized } = this.#chain
    const check = this.#chain.checkVote(vote)
    // An old vote, or one for a branch that we dropped, breaks no rule: its sender may know less, or more.
    if (check.kind === 'invalid') return check.code === 'not-a-validator' ? this.#reject(check.code) : 'ignore'
    if (check.kind !== 'ok' && check.kind !== 'early') return 'ignore'
    if (check.kind === 'early' && !this.#early.admits(vote, finalized.height)) return 'ignore'
    if (!(await this.#verifier.verify(check.jobs))) return this.#reject('bad-signature')
    return this.#importer.exclusive(() => this.#count(vote))
  }

  #reject(reason: Parameters<NonNullable<VoteEvents['onRejected']>>[0]): 'reject' {
    this.#events.onRejected?.(reason)
    return 'reject'
  }

  async #count(vote: SignedVote): Promise<ValidationResult> {
    const result = await this.#apply(() => this.#chain.addVote(vote))
    if (result.kind === 'early') return this.#early.keep(vote, this.#chain.finalized.height) ? 'accept' : 'ignore'
    return result.kind === 'counted' ? 'accept' : 'ignore'
  }

  /** Takes a certificate from sync; false when it proves nothing or is forged. */
  async addCertificate(bytes: Uint8Array): Promise<boolean> {
    const certificate = tryDecode(decodeCertificate, bytes)
    if (!certificate) return false
    const check = this.#chain.checkCertificate(certificate)
    if (check.kind !== 'ok') return check.kind !== 'invalid'
    if (!(await this.#verifier.verify(check.jobs))) return false
    await this.#importer.exclusive(() => this.#apply(() => this.#chain.addCertificate(certificate)))
    return true
  }

  /** Counts the votes that waited for this block. */
  async blockImported(hash: Hash): Promise<void> {
    for (const vote of this.#early.take(hash)) await this.#importer.exclusive(() => this.#count(vote))
  }

  /** Adds a vote or a certificate to the chain by calling `change`, stores new checkpoints, and then reports them. */
  async #apply(change: () => VoteResult): Promise<VoteResult> {
    const { finalized } = this
    const result = change()
    if (result.kind !== 'counted') return result
    if (result.finalized) this.#stored = finalized
    if (result.equivocation) this.#events.onEquivocation(result.equivocation)
    if (result.justified || result.finalized) await saveCertificates(this.#chain, this.#store)
    if (result.head) await this.#importer.headMoved(result.head)
    // This must not happen earlier. Until the main chain is indexed, the store may have another block at a final
    // height.
    if (result.finalized) this.#stored = undefined
    if (result.justified) this.#events.onJustified(result.justified)
    if (result.finalized) this.#events.onFinalized(result.finalized)
    return result
  }
}
