// The interface between a network stack and the rest of the node. A stack moves bytes between peers and does its own
// discovery and routing; the node decides what the bytes mean, which peers it trusts and which it dials.

import type { StackName } from '../../api/testnet/stacks.ts'
import type { Checkpoint, Hash, SignedHeader, SignedTransaction } from '../chain/types.ts'

export type PeerId = string

/** Kinds of objects that are gossiped to every node. */
export type Topic = 'block' | 'transaction' | 'vote'
export const topics: readonly Topic[] = ['block', 'transaction', 'vote']
/** Largest message of topic `transaction`: one transaction of any size, or as many small ones as fit. */
export const MAX_TRANSACTION_MESSAGE_BYTES = 80 * 1_024

/** How a block is relayed. `missing`: a request for transactions of a compact block, or its answer. */
export type BlockForm = 'whole' | 'compact' | 'missing'

/** accept: forward the message. ignore: drop it without blame. reject: drop it and lower the sender's score. */
export type ValidationResult = 'accept' | 'ignore' | 'reject'

/** Request-response methods, served by node/sync and node/peers. */
export type Method = 'status' | 'headers' | 'bodies' | 'finality' | 'pool' | 'proofs' | 'peers' | 'snapshot'
export const methods: readonly Method[] = [
  'status',
  'headers',
  'bodies',
  'finality',
  'pool',
  'proofs',
  'peers',
  'snapshot',
]

export interface PeerInfo {
  readonly id: PeerId
  /** The address that was dialled, or that the peer dialled from, as the stack writes addresses. */
  readonly address: string
  /** The host part of the address: limits per host and link rows are keyed by it. */
  readonly host: string
  readonly direction: 'inbound' | 'outbound'
  /** When the connection opened, in milliseconds since the epoch. */
  readonly connectedAt: number
  /** Round trip measured by the stack's keep-alive; null until the first answer. */
  readonly latencyMs: number | null
}

/** Addresses claimed for a peer: not trusted until a dial has proved the peer's identity. */
export interface PeerAddress {
  readonly id: PeerId
  readonly addresses: readonly string[]
}

/** Callbacks of the node, which the stack calls. None of them may throw. */
export interface StackEvents {
  /**
   * A message arrived for the first time. The stack forwards it only after `accept`. `bytes` is at most the
   * topic's limit.
   */
  onGossip(topic: Topic, bytes: Uint8Array, from: PeerId): Promise<ValidationResult>
  /**
   * A block that the stack fetched from the peer because others build on it. Resolves to `accept` when the chain has
   * imported it, to `ignore` when a parent is missing or the block is ahead of our clock, and to `reject` when it
   * is invalid.
   */
  onFetchedBlock(bytes: Uint8Array, from: PeerId): Promise<ValidationResult>
  /** A message arrived again. */
  onDuplicate?(topic: Topic): void
  /**
   * If this returns true, a stack that answers offers of blocks calls the block new, even if it is known. Only
   * attackers define it.
   */
  feignsNew?(peer: PeerId): boolean
  /** The stack sent this many bytes to a peer to relay a block. */
  onBlockSent?(form: BlockForm, bytes: number): void
  /** A peer joined (graft) or left (prune) this node's mesh of a topic; `out` when this node initiated the change. */
  onMeshControl?(change: 'graft' | 'prune', topic: Topic, direction: 'in' | 'out'): void
  /** Serves a peer's request: yields the frames of the answer. Throws RequestRefused to answer with an error code. */
  onRequest(method: Method, bytes: Uint8Array, from: PeerId): AsyncIterable<Uint8Array>
  /** A secure connection to the peer is open. */
  onConnected(peer: PeerInfo): void
  onDisconnected(peer: PeerInfo, reason: string): void
  /** Discovery (bootstrap list, DHT, peer exchange) found addresses; `from` is the peer that sent them. */
  onDiscovered(peers: readonly PeerAddress[], source: 'bootstrap' | 'dht' | 'exchange', from?: PeerId): void
  /** The mesh of a topic changed. `peers` are those that now receive its messages in full. */
  onMesh(topic: Topic, peers: readonly PeerId[]): void
  /** Messages to or from the peer were lost: the node should compare chains with it. */
  onMissed?(peer: PeerId): void
  /** True while the node downloads a snapshot: a stack that fetches missing blocks itself waits for `resumeSync`. */
  isSyncHeld?(): boolean
  /** The peer broke a rule of the protocol. `offence` is one of node/peers/score.ts. */
  onMisbehaviour(peer: PeerId, offence: string): void
}

/** Read access to the node's chain and pool, for stacks that announce objects by hash and serve them on request. */
export interface StackView {
  hasBlock(hash: Hash): boolean
  /** Returns a header from memory. It is undefined for blocks that were finalized long ago, which are only on disk. */
  header(hash: Hash): SignedHeader | undefined
  /** Whether the producer's signature and lottery ticket are valid. The node need not have the block. */
  isSigned(header: SignedHeader): Promise<boolean>
  /** Headers of the main chain from this height up, lowest first. */
  mainHeaders(from: number, count: number): Promise<readonly SignedHeader[]>
  /** Reads the encoded block, or returns undefined if the node does not have it. */
  block(hash: Hash): Promise<Uint8Array | undefined>
  /** Returns a transaction while it is in the pool. */
  transaction(id: Hash): SignedTransaction | undefined
  /** Returns all transactions of the pool. */
  pooled(): readonly SignedTransaction[]
  head(): Checkpoint
  /** Returns hashes of the main chain from the head down, with ever wider gaps. There are at most 64. */
  locator(): readonly Hash[]
  /** Blocks above the last final one that no other block builds on, the head first. */
  tips(): readonly Hash[]
  finalized(): Checkpoint
  /**
   * Returns the height up to which the node has no blocks, because it started from a snapshot. It is 0 if the node has
   * all.
   */
  base(): number
}

/** Bytes of one protocol since the start. */
export interface ProtocolBytes {
  /** A method, or one of the other protocols listed in api/metrics/node.ts. */
  readonly protocol: string
  readonly in: number
  readonly out: number
}

export interface RequestOptions {
  readonly timeoutMs: number
  readonly signal?: AbortSignal
}

export interface SyncProgress {
  readonly state: 'idle' | 'syncing'
  /** Height that peers claim to have; not verified. */
  readonly target: number
  /** Height of the best chain with valid headers, including blocks that are still being downloaded. */
  readonly checked: number
}

/**
 * One network protocol. Every queue inside has a named bound.
 * With `config.role` light the stack does not listen and receives no gossip. It dials peers, publishes, and sends and
 * serves requests over its connections; it follows the chain through `status` requests.
 */
export interface Stack {
  readonly name: StackName
  readonly id: PeerId
  /** The stack's own hole punching, if it has one and the testnet needs it. */
  readonly traversal?: Traversal | undefined
  /** Addresses that other nodes can dial, known after `start`. */
  addresses(): readonly string[]
  start(events: StackEvents, stackView: StackView): Promise<void>
  stop(): Promise<void>
  /**
   * Dials the peer. Resolves when the connection is secure and the peer has proved its identity; rejects
   * with RequestFailed.
   */
  connect(peer: PeerAddress, options: RequestOptions): Promise<void>
  /** Closes every connection to the peer. */
  disconnect(peer: PeerId, reason: string): Promise<void>
  /**
   * Gossips an object of this node, or one that it fetched by request. Resolves to the number of peers that took it at
   * once; 0 if the object was gossiped before. Rejects with ObjectTooLarge.
   */
  publish(topic: Topic, bytes: Uint8Array): Promise<number>
  /** Sends one frame and yields the frames of the answer. Rejects with RequestFailed. */
  request(peer: PeerId, method: Method, bytes: Uint8Array, options: RequestOptions): AsyncIterable<Uint8Array>
  peers(): readonly PeerInfo[]
  /**
   * Reports how far the stack is in syncing. Only a stack that fetches missing blocks itself, and passes them to
   * `onFetchedBlock`, has this method. The node then requests only statuses and finality from peers.
   */
  progress?(): SyncProgress
  /** Tells a stack that syncs by itself that `isSyncHeld` has become false. */
  resumeSync?(): void
  /**
   * Tells a stack that syncs by itself which head a full peer claims, and whether it may beat ours. The stack reports a
   * false claim.
   */
  checkClaim?(peer: PeerId, head: Checkpoint, isBetter: boolean): void
  /**
   * Says that the chain has one more block, from any source. It is for stacks that hold back a block until its parents
   * are there.
   */
  blockImported?(): void
  /** Peers that receive the messages of a topic in full; every peer in a stack that floods. */
  mesh(topic: Topic): readonly PeerId[]
  /**
   * Returns the signed address records of connected peers, which the node sends in answer to `peers`
   * (node/peers/exchange.ts).
   */
  records(): readonly { readonly id: PeerId; readonly bytes: Uint8Array }[]
  /** Returns the score of a connected peer in the stack's own routing. */
  routingScore?(peer: PeerId): number
  /** Returns the payload bytes since the start, by protocol. */
  traffic?(): readonly ProtocolBytes[]
}

/** Deadline for a punch. Circuit relay and DCUtR take about ten round trips through the relay. */
export const PUNCH_TIMEOUT_MS = 10_000

/**
 * NAT traversal (docs/how-it-works/built-in-node.md). Only the full nodes of a testnet with `reachable: false` have it.
 */
export interface Traversal {
  /**
   * Asks a peer behind NAT, through a connected relay, to dial this node. Once it resolves, the peer's NAT admits our
   * dial. Rejects when the relay is not connected to the peer, or the signal aborts.
   */
  punch(peer: PeerId, relay: PeerId, signal: AbortSignal): Promise<void>
  /** Serves a request of method `peers` that has a body, if the traversal uses those. Throws RequestRefused. */
  onRequest?(bytes: Uint8Array, from: PeerId): Promise<void>
}

/** The node refuses a peer's request; the peer receives `code`. */
export class RequestRefused extends Error {
  readonly code: 'rate-limited' | 'malformed' | 'unknown' | 'busy'
  constructor(code: RequestRefused['code'], message: string) {
    super(message)
    this.name = 'RequestRefused'
    this.code = code
  }
}

/** The object is above the limit of its topic (node/stacks/limits.ts), so every peer would reject it. */
export class ObjectTooLarge extends Error {
  constructor(topic: Topic, bytes: number, limit: number) {
    super(`a ${topic} of ${bytes} bytes was not published: peers take at most ${limit}`)
    this.name = 'ObjectTooLarge'
  }
}

/** A request of this node failed. `timeout` and `closed` are the network's fault, the others the peer's. */
export class RequestFailed extends Error {
  readonly code: 'timeout' | 'closed' | 'refused' | 'malformed' | 'oversized'
  constructor(code: RequestFailed['code'], message: string) {
    super(message)
    this.name = 'RequestFailed'
    this.code = code
  }
}
