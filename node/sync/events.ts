// The events that the sync scheduler takes, and the effects that it returns. The scheduler (scheduler.ts) is a pure
// state machine. The syncer (node/syncer/syncer.ts) feeds it the events and carries out the effects.
import type { Block, Checkpoint, Hash, HeaderTail, InvalidCode, SignedHeader } from '../chain/types.ts'
import type { PeerId } from '../port/stack.ts'
import type { HeaderLink } from './header-tree.ts'
import type { SyncOffence } from './offences.ts'

export type RequestId = number

/** What the scheduler reads of the chain. Every result must be up to date. */
export interface ChainView {
  has(hash: Hash): boolean
  /** Returns the cumulative work of a block that the chain has. */
  work(hash: Hash): bigint | undefined
  head(): { readonly hash: Hash; readonly height: number; readonly work: bigint }
  justified(): Checkpoint
  /** Returns hashes from the head down to genesis, dense then sparse. */
  locator(): readonly Hash[]
}

interface PeerStatusClaim {
  readonly head: { readonly hash: Hash; readonly height: number; readonly work: bigint }
  readonly justified: Checkpoint
  /** The peer has no bodies up to this height. The default is 0. */
  readonly base?: number
}

export type SyncEvent =
  /** The handshake succeeded. */
  | { readonly kind: 'connected'; readonly peer: PeerId; readonly latencyMs: number | null }
  | { readonly kind: 'gone'; readonly peer: PeerId }
  | { readonly kind: 'latency'; readonly peer: PeerId; readonly latencyMs: number }
  | { readonly kind: 'status'; readonly peer: PeerId; readonly claim: PeerStatusClaim }
  /** Gossip brought a block from the peer; `orphan` when its parent is unknown, so its ancestors must be fetched. */
  | {
      readonly kind: 'saw'
      readonly peer: PeerId
      readonly hash: Hash
      readonly height: number
      readonly orphan: boolean
    }
  /** The whole answer to request-headers. */
  | { readonly kind: 'headers'; readonly request: RequestId; readonly headers: readonly HeaderLink[] }
  /**
   * The answer to check-headers. The first `valid` headers are valid, and `problem` says what is wrong with the next.
   */
  | {
      readonly kind: 'checked'
      readonly request: RequestId
      readonly valid: number
      readonly problem: InvalidCode | 'early' | null
    }
  /** One body that decodes. The importer checks later that it matches its header. */
  | {
      readonly kind: 'body'
      readonly request: RequestId
      readonly hash: Hash
      readonly block: Block
      readonly bytes: number
    }
  | { readonly kind: 'no-body'; readonly request: RequestId; readonly hash: Hash }
  /** A body that does not decode. */
  | { readonly kind: 'bad-body'; readonly request: RequestId; readonly hash: Hash }
  | { readonly kind: 'bodies-end'; readonly request: RequestId }
  | { readonly kind: 'finality-end'; readonly request: RequestId }
  /** `silence`: time-out or closed connection; `refused`: the peer asked to wait; `malformed`: the peer's fault. */
  | { readonly kind: 'failed'; readonly request: RequestId; readonly reason: 'silence' | 'refused' | 'malformed' }
  /** The block is in the chain, from whatever source. */
  | { readonly kind: 'imported'; readonly hash: Hash }
  /**
   * invalid: the block breaks a rule. bad-body: only its body does. retry: no verdict (parent missing, importer busy).
   * stale: it conflicts with a block that was finalized in the meantime.
   */
  | {
      readonly kind: 'import-failed'
      readonly hash: Hash
      readonly from: PeerId
      readonly reason: 'invalid' | 'bad-body' | 'retry' | 'stale'
    }
  | { readonly kind: 'tick' }

export type SyncEffect =
  | {
      readonly kind: 'request-headers'
      readonly request: RequestId
      readonly peer: PeerId
      readonly locator: readonly Hash[]
      readonly max: number
    }
  | {
      readonly kind: 'request-bodies'
      readonly request: RequestId
      readonly peer: PeerId
      readonly blocks: readonly HeaderLink[]
    }
  | {
      readonly kind: 'request-finality'
      readonly request: RequestId
      readonly peer: PeerId
      readonly fromHeight: number
    }
  | { readonly kind: 'request-status'; readonly peer: PeerId }
  | { readonly kind: 'cancel'; readonly request: RequestId }
  /** Validate headers and their signatures. `after` is the validated but not imported parent of the first of them. */
  | {
      readonly kind: 'check-headers'
      readonly request: RequestId
      readonly peer: PeerId
      readonly headers: readonly SignedHeader[]
      readonly after: HeaderTail | null
    }
  | { readonly kind: 'import'; readonly hash: Hash; readonly block: Block; readonly from: PeerId }
  | { readonly kind: 'punish'; readonly peer: PeerId; readonly offence: SyncOffence }
  | { readonly kind: 'progress'; readonly state: 'started' | 'finished'; readonly target: number }
