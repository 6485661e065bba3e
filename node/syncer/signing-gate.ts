// Holds back a validator that has no record of what it has signed, until signing cannot contradict its earlier votes or
// blocks. It compares our chain with the statuses of peers, and asks each peer for the last vote of this validator,
// because votes are in no block and sync does not bring them. production/first-signature.ts decides.
import { RecentMap } from '../../foundation/bounded-map.ts'
import { MAX_CLOCK_DRIFT_MS } from '../chain/bounds.ts'
import { type Address, type Chain, decodeVote, type SignedVote, toHex, voteSigningRoot } from '../chain/index.ts'
import type { PeerId, Stack } from '../port/stack.ts'
import { maySign, type PeerProgress } from '../production/first-signature.ts'
import { MAX_SYNC_PEERS } from '../sync/bounds.ts'
import type { Status } from '../sync/messages.ts'
import { encodeProofRequest } from '../sync/proofs.ts'
import type { SyncerParts } from './syncer.ts'

const ANSWER_TIMEOUT_MS = 5_000

/** A validator whose store does not say what it has signed. */
export interface UnrecordedValidator {
  readonly address: Address
  readonly wasWiped: boolean
  /** Takes an earlier vote of this validator, whose signature was verified. */
  recall(vote: SignedVote): void
}

export interface SigningGateParts extends Pick<SyncerParts, 'verify' | 'now'> {
  readonly validator: UnrecordedValidator
  readonly stack: Pick<Stack, 'request'>
  readonly chain: Chain
  readonly expectedPeers: number
  /** When the process started, in the chain's time. */
  readonly startedAt: number
}

/** A connected peer. `waitedMs` is how long we have been behind it, and `question` the request for our last vote. */
interface WatchedPeer {
  polledAt: number
  waitedMs: number
  status: Status
  question: 'unasked' | 'open' | 'closed'
}

export class SigningGate {
  readonly #parts: SigningGateParts
  /** Every connected peer has at most one entry. */
  readonly #peers = new Map<PeerId, WatchedPeer>()
  /** The time already waited for peers that have left. One that keeps reconnecting must not prolong the wait. */
  readonly #waitedMs = new RecentMap<PeerId, number>(MAX_SYNC_PEERS)
  #hasSignedBefore: boolean
  #head: { readonly hash: string; readonly since: number } | undefined
  #completeSince: number | undefined

  constructor(parts: SigningGateParts) {
    this.#parts = parts
    this.#hasSignedBefore = parts.validator.wasWiped
  }

  onStatus(peer: PeerId, status: Status): void {
    const watched = this.#peers.get(peer) ?? {
      polledAt: this.#parts.now(),
      waitedMs: this.#waitedMs.get(peer) ?? 0,
      status,
      question: 'unasked',
    }
    this.#peers.set(peer, watched)
    watched.status = status
    // A peer at genesis has no votes, so a new testnet starts without this round trip.
    if (watched.question !== 'unasked' || status.head.height === 0) return
    watched.question = 'open'
    // A peer that does not answer, or answers nonsense, must not keep the validator from signing.
    void this.#askForLastVote(peer)
      .catch(() => undefined)
      .finally(() => {
        watched.question = 'closed'
      })
  }

  onDisconnected(peer: PeerId): void {
    const watched = this.#peers.get(peer)
    if (watched) this.#waitedMs.set(peer, watched.waitedMs)
    this.#peers.delete(peer)
  }

  /**
   * Returns true when the validator may sign. Call it several times a second: it also measures how long nothing
   * has changed.
   */
  poll(): boolean {
    const { chain, expectedPeers, startedAt } = this.#parts
    const now = this.#parts.now()
    if (this.#head?.hash !== chain.head.hash) this.#head = { hash: chain.head.hash, since: now }
    this.#completeSince = this.#peers.size < expectedPeers ? undefined : (this.#completeSince ?? now)
    return maySign({
      hasSignedBefore: this.#hasSignedBefore,
      isSoleValidator: chain.genesis.validators.length === 1,
      peers: [...this.#peers.values()].map(watched => this.#measure(watched, now)),
      isHeadNew: chain.head.timestamp > startedAt + MAX_CLOCK_DRIFT_MS,
      headAgeMs: now - this.#head.since,
      completeMs: now - (this.#completeSince ?? now),
    })
  }

  /** Tells whether we have caught up with the peer. If not, it adds the time since the last poll to the wait. */
  #measure(watched: WatchedPeer, now: number): PeerProgress {
    const isCaughtUp = watched.question !== 'open' && this.#hasReached(watched.status)
    if (!isCaughtUp) watched.waitedMs += now - watched.polledAt
    watched.polledAt = now
    return { isCaughtUp, waitedMs: watched.waitedMs }
  }

  #hasReached({ head, justified }: Status): boolean {
    const { chain } = this.#parts
    return (chain.has(head.hash) || chain.head.work >= head.work) && chain.justified.height >= justified.height
  }

  async #askForLastVote(peer: PeerId): Promise<void> {
    const { stack, chain, validator, verify } = this.#parts
    const request = encodeProofRequest({ kind: 'last-vote', validator: validator.address })
    const [answer] = await Array.fromAsync(stack.request(peer, 'proofs', request, { timeoutMs: ANSWER_TIMEOUT_MS }))
    if (answer === undefined) return
    const vote = decodeVote(answer)
    const { validator: publicKey, signature } = vote
    const job = { publicKey, signature, message: voteSigningRoot(vote.message, chain.domain) }
    if (toHex(publicKey) !== validator.address || !(await verify([job]))) return
    this.#hasSignedBefore = true
    validator.recall(vote)
  }
}
