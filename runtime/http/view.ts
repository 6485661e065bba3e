// The interfaces through which the HTTP servers read and control a node, and the types of their answers.

import type { LinkRow } from '../../api/control/link.ts'
import type { FaultStatus, NodeStatus, PeerStatus } from '../../api/observing/observation.ts'
import type { BlockTransfers } from '../../api/workload/batches.ts'
import type { HostLeases } from '../host/leases.ts'

/** A block in the answer of GET /v1/blocks. Hashes, keys and roots are lowercase hex. */
export interface BlockView {
  readonly hash: string
  readonly height: number
  readonly parents: readonly string[]
  /** The time by the producer's clock, in milliseconds since the epoch. */
  readonly timestamp: number
  readonly producer: string
  readonly difficulty: number
  /** This is absent in the lists of a light node, which has no bodies. */
  readonly transactionCount?: number
  readonly finalized: boolean
}

/** GET /v1/blocks/:hashOrHeight */
export interface BlockDetail extends BlockView {
  /** Whether the block is on the main chain. */
  readonly canonical: boolean
  readonly stateRoot: string
  readonly bodyRoot: string
  readonly transactions: readonly string[]
}

/** GET /v1/accounts/:address, in the head's state. */
export interface AccountView {
  readonly address: string
  readonly balance: number
  readonly nonce: number
  /** Nonce of the next transaction, after those in the pool. */
  readonly nextNonce: number
  /** The head the answer is from. */
  readonly head: { readonly hash: string; readonly height: number }
}

/** GET /v1/transactions/:id */
export type TransactionView = { readonly id: string } & (
  | { readonly state: 'pending' }
  | { readonly state: 'included'; readonly block: string; readonly height: number; readonly finalized: boolean }
  /** The transaction is in a block of a client, but without effect. */
  | { readonly state: 'failed'; readonly block: string; readonly height: number; readonly reason: string }
)

/** GET /v1/equivocations: two signed objects of one producer of which at most one may exist. */
export interface EquivocationView {
  readonly kind: 'block' | 'double-vote' | 'surround-vote'
  readonly producer: string
  readonly height: number
  /** SSZ bytes in hex: signed headers, or signed votes. */
  readonly first: string
  readonly second: string
}

export type Submission =
  | { readonly kind: 'accepted' | 'known'; readonly id: string }
  /** A valid encoding of a transaction that the chain's or the pool's rules refuse. */
  | { readonly kind: 'refused'; readonly id?: string; readonly reason: string }
  /** The bytes are no transaction. */
  | { readonly kind: 'malformed'; readonly reason: string }
  /** The node cannot take it at the moment; try again later. */
  | { readonly kind: 'busy'; readonly reason: string }

/** What the public server reads. */
export interface NodeReader {
  /** True when hashes and ids are in the notation of a client, and not 64 lowercase hex digits. */
  readonly hasOwnNotation?: boolean
  /** Returns whether the node can serve requests: its store is open, and its network stack listens. */
  ready(): boolean
  /** Why the store has failed; undefined while it works. The node opens it again by itself when it can. */
  storeFailure(): string | undefined
  /** Why its client has stopped working. Unlike a failed store, this is no reason to restart the node. */
  problem?(): string | undefined
  /**
   * Returns what the client waits for before it is ready. That may be a mistake in its settings, or may resolve itself.
   */
  waitsFor?(): string | undefined
  /** Brings the status and the events up to date, where they come from polling a client. */
  refresh?(): Promise<void>
  status(): NodeStatus
  peers(): readonly PeerStatus[]
  /** Main-chain blocks of heights `from` .. `from + limit - 1`, lowest first; fewer where the chain ends. */
  blocks(from: number, limit: number): Promise<readonly BlockView[]>
  /** Finds a block by hash (any known block) or by height (main chain). */
  block(id: string | number): Promise<BlockDetail | undefined>
  equivocations(): Promise<readonly EquivocationView[]>
  /** Returns undefined if the account never had a balance. */
  account(address: string): Promise<AccountView | undefined>
  transaction(id: string): Promise<TransactionView | undefined>
  /** Returns true if a transaction that `transaction` does not find is certain to be in none of the node's blocks. */
  hasFullIndex?(): boolean
  /** Returns what a block of the built-in chain executed; undefined when the node does not know all of it. */
  transfers?(hash: string): Promise<BlockTransfers | undefined>
  /** `bytes` is one SSZ-encoded signed transaction, or one in the format of the client that the node runs. */
  submit(bytes: Uint8Array): Promise<Submission>
}

/**
 * What the admin server acts on: the link rules (runtime/links/link-rows.ts), the faults of the host, and the peers.
 */
export interface NodeControl {
  /** Returns the address for browsers (node/browsers). Absent for the clients of other projects. @throws HttpError */
  readonly listenForBrowsers?: (transport: string) => Promise<string>
  readonly faults: {
    /**
     * Applies or replaces a link rule.
     * @throws RowRefused
     */
    apply(row: LinkRow): 'applied' | 'replaced'
    remove(id: string): FaultStatus | undefined
    clear(): FaultStatus[]
    find(id: string): FaultStatus | undefined
    status(options?: { readonly ended?: boolean }): FaultStatus[]
  }
  /** Returns the peer ids of the testnet's nodes by name, as far as it knows them. */
  readonly peerIds?: () => ReadonlyMap<string, string>
  /** Holds back the node's share of `spec.load` for this time from now. */
  readonly yieldLoad?: (ms: number) => void
  readonly hostFaults: Pick<HostLeases, 'report' | 'put' | 'end'>
  /** Returns false if no such peer is connected. */
  disconnect(peerId: string): Promise<boolean>
}
