// Runs synchronisation over a stack: handshakes, the scheduler's effects, and the requests of peers. node/sync decides;
// this class connects it to the stack, the clock and the importer.
import { required } from '../../foundation/required.ts'
import type { Block, Chain, Hash, Reorg, SignatureJob } from '../chain/index.ts'
import {
  type Method,
  type PeerId,
  type PeerInfo,
  RequestRefused,
  type Stack,
  type SyncProgress,
} from '../port/stack.ts'
import type { ChainView, SyncEffect, SyncEvent } from '../sync/events.ts'
import { dropPending } from '../sync/import-queue.ts'
import { RequestLimits } from '../sync/limits.ts'
import { baseCapability, baseHeightOf, LIGHT, type Status, SYNC_PROTOCOL_VERSION } from '../sync/messages.ts'
import type { SyncOffence } from '../sync/offences.ts'
import type { ReputationBudget } from '../sync/reputation-budget.ts'
import { checkedHeight, createState, stepSync, targetHeight } from '../sync/scheduler.ts'
import { type ServeReaders, serve } from '../sync/serve.ts'
import type { StatusVerdict } from '../sync/status.ts'
import type { ImportOutcome } from '../validation/importer.ts'
import { Contacts, isLight } from './contacts.ts'
import { checkHeaders } from './headers.ts'
import { exchangeStatus, requestFailureOf, runRequest } from './requests.ts'

/** The tick serves only timeouts; everything urgent has an event of its own. */
const TICK_MS = 100
/** How often the round trips that the stack measured are read. */
const LATENCY_MS = 1_000
/** The most answers in progress, to all peers together and to one. A slow reader must not occupy all places. */
const MAX_SERVING = 256
const MAX_SERVING_PER_PEER = 8
/**
 * Once this many answers are in progress, only a peer that has none in progress is served. So the usual 125 inbound
 * peers cannot reach MAX_SERVING.
 */
const SHARED_SERVING = 112
/** Longest wait until a block ahead of our clock is imported again. */
const MAX_EARLY_MS = 2_000
/** A reorg is reported after this time even if blocks of its branch are missing, because a peer can withhold them. */
const MAX_REPORT_DELAY_MS = 2_000

/** A healthy network justifies a checkpoint before the chain has grown by this many more checkpoints. */
const LATE_CHECKPOINTS = 3

export interface SyncerEvents {
  /** The handshake is done, or the peer has sent a newer status. */
  onStatus(peer: PeerId, status: Status): void
  /** The peer has another chain or protocol, and the connection is being closed. */
  onWrongPeer(peer: PeerId, verdict: StatusVerdict & { kind: 'wrong' }): void
  onMisbehaviour(peer: PeerId, offence: SyncOffence): void
  onProgress(state: 'started' | 'finished', height: number, target: number): void
  /** A request of ours ended. */
  onRequest(method: Method, outcome: 'answered' | 'silence' | 'refused' | 'malformed'): void
  /** Reports a defect or a failing disk, for which no peer is to blame. */
  onError(error: unknown): void
}

export interface SyncerParts {
  readonly stack: Pick<Stack, 'request' | 'disconnect' | 'peers' | 'progress' | 'resumeSync'>
  readonly chain: Chain
  readonly readers: Omit<ServeReaders, 'status'>
  /** Imports blocks in the order of the calls, which overlap. Their headers are verified, their bodies are not. */
  readonly importBlock: (block: Block, hash: Hash, from: PeerId) => Promise<ImportOutcome>
  readonly verify: (jobs: readonly SignatureJob[]) => Promise<boolean>
  readonly addCertificate: (bytes: Uint8Array) => Promise<boolean>
  readonly name: string
  /** Switches off the rate limits of served requests, to show what they defend against (docs/guides/byzantine.md). */
  readonly servesWithoutLimits?: boolean
  readonly reputation?: ReputationBudget | undefined
  readonly capabilities: readonly string[]
  /** Returns the height of the snapshot that the node started from. The default is 0. */
  readonly base?: () => number
  /** A clock that only runs forward. */
  readonly now: () => number
  /** The wall clock, which block timestamps are compared with. */
  readonly clock: () => number
  readonly events: SyncerEvents
}

export class Syncer {
  readonly #parts: SyncerParts
  readonly #state
  readonly #limits: RequestLimits
  readonly #contacts: Contacts
  readonly #open = new Map<number, AbortController>()
  #events: SyncEvent[] = []
  #stepping = false
  #serving = 0
  readonly #servingTo = new Map<PeerId, number>()
  /** A reorg of which peers have not been notified yet. */
  #reorg: { depth: number; readonly at: number } | undefined
  #latenciesReadAt = 0
  #stackSyncs = false
  #timer: NodeJS.Timeout | undefined
  #stopped = false

  constructor(parts: SyncerParts) {
    this.#parts = parts
    this.#limits = parts.servesWithoutLimits ? RequestLimits.unlimited() : new RequestLimits()
    const light = parts.capabilities.includes(LIGHT)
    const fullScope = parts.stack.progress ? 'finality' : 'blocks'
    const scope = light ? 'headers' : fullScope
    this.#state = createState(viewOf(parts.chain), parts.chain.genesis.maxBlockBytes, scope)
    this.#contacts = new Contacts({
      now: parts.now,
      ownStatus: () => this.ownStatus(),
      exchange: async (peer, ours) => {
        const status = await exchangeStatus(parts.stack, peer, ours)
        parts.events.onRequest('status', 'answered')
        return status
      },
      disconnect: (peer, reason) => void parts.stack.disconnect(peer, reason).catch(parts.events.onError),
      onStatus: (peer, status, first) => {
        parts.events.onStatus(peer, status)
        // A full node's scheduler is not told of light peers, because headers without bodies are of no use to it.
        if (first && (light || !isLight(status))) this.#feed({ kind: 'connected', peer, latencyMs: null })
        this.#feed({
          kind: 'status',
          peer,
          claim: { head: status.head, justified: status.justified, base: baseHeightOf(status) },
        })
      },
      onWrong: parts.events.onWrongPeer,
      onFailed: (peer, error) => {
        const reason = requestFailureOf(error)
        parts.events.onRequest('status', reason)
        if (reason === 'malformed') parts.events.onMisbehaviour(peer, 'sync-malformed-answer')
      },
    })
  }

  start(): void {
    this.#timer = setInterval(() => this.#tick(), TICK_MS)
    this.#timer.unref()
  }

  stop(): void {
    this.#stopped = true
    clearInterval(this.#timer)
    for (const controller of this.#open.values()) controller.abort()
    this.#open.clear()
  }

  /** Requests no blocks until `resume`. */
  hold(): void {
    this.#state.isHeld = true
  }

  /**
   * Continues from the chain's head, which a snapshot may have moved. Statuses are exchanged first: peers must learn
   * our base, and their heads have moved.
   */
  resume(): void {
    this.#state.isHeld = false
    dropPending(this.#state)
    for (const { id } of this.#parts.stack.peers()) this.compare(id)
    this.#parts.stack.resumeSync?.()
  }

  /** The progress, for NodeStatus.sync. */
  get progress(): SyncProgress {
    return (
      this.#parts.stack.progress?.() ?? {
        state: this.#state.syncing || this.#isStartingFromSnapshot() ? 'syncing' : 'idle',
        target: targetHeight(this.#state),
        checked: checkedHeight(this.#state),
      }
    )
  }

  /** True until the first block above the snapshot: a miner must not take the checkpoint for the head of the chain. */
  #isStartingFromSnapshot(): boolean {
    const { height } = this.#parts.chain.head
    return this.#state.isHeld || (height > 0 && height === this.#parts.base?.() && targetHeight(this.#state) > height)
  }

  /** Returns the newest status of a peer, or null before the handshake. */
  statusOf(peer: PeerId): Status | null {
    return this.#contacts.statusOf(peer)
  }

  onConnected(peer: PeerInfo): void {
    this.#parts.reputation?.connected(peer.id)
    this.#contacts.connected(peer)
  }

  onDisconnected(peer: PeerId): void {
    if (this.#contacts.disconnected(peer)) this.#feed({ kind: 'gone', peer })
  }

  /** Notes that the peer has gossiped a block. `orphan` says that its parent is unknown. */
  sawBlock(peer: PeerId, block: { readonly hash: Hash; readonly height: number }, orphan = false): void {
    // A block usually saves asking the peer for its status. But only a status shows what a peer has justified, which is
    // needed in two cases. If the stack fetches blocks itself, its gossip does not bring all votes. And if finality
    // stands still, peers that missed votes have justified other checkpoints.
    if (!orphan && this.#state.scope !== 'finality' && !this.#isFinalityLate()) this.#contacts.heard(peer)
    this.#feed({ kind: 'saw', peer, hash: block.hash, height: block.height, orphan })
  }

  #isFinalityLate(): boolean {
    const { head, justified, genesis } = this.#parts.chain
    return head.height - justified.height > LATE_CHECKPOINTS * genesis.checkpointInterval
  }

  /** Notes that a block is in the chain, from whatever source. */
  blockImported(hash: Hash): void {
    if (this.#state.tree.entries.has(hash)) this.#feed({ kind: 'imported', hash })
  }

  /** Exchanges statuses with the peer; the node that is behind then synchronises. */
  compare(peer: PeerId): void {
    void this.#contacts.ask(peer)
  }

  /**
   * Follows a move of the head. After a reorg it sends our status, because gossip brings the peers on the old branch
   * nothing new.
   */
  headMoved(change: Reorg): void {
    if (change.reverted.length > 0) this.#reorg ??= { depth: 0, at: this.#parts.now() }
    if (this.#reorg) this.#reorg.depth += change.reverted.length
    this.#reportHead()
  }

  /**
   * Reports a reorg once its whole branch is imported. Otherwise peers would sync to the middle of it, and build on
   * that.
   */
  #reportHead(): void {
    this.#contacts.lead()
    if (!this.#reorg) return
    const { chain, now } = this.#parts
    if (chain.head.height < this.progress.checked && now() - this.#reorg.at < MAX_REPORT_DELAY_MS) return
    this.#contacts.push(this.#reorg.depth)
    this.#reorg = undefined
  }

  /** Serves a peer's request; the stack turns RequestRefused into an error answer. */
  async *onRequest(method: Exclude<Method, 'peers'>, bytes: Uint8Array, from: PeerId): AsyncGenerator<Uint8Array> {
    if (this.#serving >= MAX_SERVING) throw new RequestRefused('busy', 'too many requests in progress')
    if (this.#contacts.isWrong(from)) throw new RequestRefused('unknown', 'not of this network')
    const ofPeer = this.#servingTo.get(from) ?? 0
    if (ofPeer >= MAX_SERVING_PER_PEER) throw new RequestRefused('busy', 'too many requests of yours in progress')
    if (ofPeer > 0 && this.#serving >= SHARED_SERVING && !this.#parts.servesWithoutLimits)
      throw new RequestRefused('busy', 'the remaining places are for other peers')
    this.#serving++
    this.#servingTo.set(from, ofPeer + 1)
    try {
      const { readers, reputation, now, events } = this.#parts
      const context = {
        readers: { ...readers, status: () => this.ownStatus() },
        limits: this.#limits,
        reputation,
        now,
        punish: (peer: PeerId, offence: SyncOffence) => events.onMisbehaviour(peer, offence),
        onStatus: (peer: PeerId, status: Status) => this.#contacts.learn(peer, status),
      }
      yield* serve(context, method, bytes, from)
    } finally {
      this.#serving--
      const left = required(this.#servingTo.get(from), 'the answers in progress to', from) - 1
      if (left > 0) this.#servingTo.set(from, left)
      else this.#servingTo.delete(from)
    }
  }

  /** Returns the status that this node reports to its peers. */
  ownStatus(): Status {
    const { chain, name, capabilities } = this.#parts
    const { hash, height, work } = chain.head
    const base = this.#parts.base?.()
    return {
      protocolVersion: SYNC_PROTOCOL_VERSION,
      genesisHash: chain.genesisHash,
      chainId: chain.genesis.chainId,
      head: { hash, height, work },
      justified: chain.justified,
      finalized: chain.finalized,
      name,
      capabilities: base ? [...capabilities, baseCapability(base)] : capabilities,
    }
  }

  #tick(): void {
    const now = this.#parts.now()
    if (now - this.#latenciesReadAt >= LATENCY_MS) {
      this.#latenciesReadAt = now
      for (const { id, latencyMs } of this.#parts.stack.peers())
        if (latencyMs !== null) this.#feed({ kind: 'latency', peer: id, latencyMs })
    }
    this.#contacts.tick()
    this.#reportHead()
    this.#feed({ kind: 'tick' })
    this.#watchStack()
  }

  /** Polls the progress of a stack that fetches blocks itself, because it reports no progress events. */
  #watchStack(): void {
    const progress = this.#parts.stack.progress?.()
    if (progress === undefined || (progress.state === 'syncing') === this.#stackSyncs) return
    this.#stackSyncs = progress.state === 'syncing'
    this.#run({ kind: 'progress', state: this.#stackSyncs ? 'started' : 'finished', target: progress.target })
  }

  /** Passes an event to the scheduler. Its effects may immediately cause further events, which are queued. */
  #feed(event: SyncEvent): void {
    this.#events.push(event)
    if (this.#stepping || this.#stopped) return
    this.#stepping = true
    try {
      for (let next = this.#events.shift(); next; next = this.#events.shift())
        for (const effect of stepSync(this.#state, next, this.#parts.now())) this.#run(effect)
    } finally {
      this.#stepping = false
    }
  }

  /** Carries out one effect of the scheduler. */
  #run(effect: SyncEffect): void {
    const { events } = this.#parts
    switch (effect.kind) {
      case 'request-headers':
      case 'request-bodies':
      case 'request-finality':
        void this.#request(effect)
        break
      case 'request-status':
        void this.#contacts.ask(effect.peer)
        break
      case 'cancel':
        this.#open.get(effect.request)?.abort()
        this.#open.delete(effect.request)
        break
      case 'check-headers':
        void this.#check(effect)
        break
      case 'import':
        void this.#import(effect.block, effect.hash, effect.from)
        break
      case 'punish':
        events.onMisbehaviour(effect.peer, effect.offence)
        break
      case 'progress':
        events.onProgress(effect.state, this.#parts.chain.head.height, effect.target)
        if (effect.state === 'finished') this.#contacts.push()
    }
  }

  async #request(effect: Extract<SyncEffect, { kind: 'request-headers' | 'request-bodies' | 'request-finality' }>) {
    const { stack, addCertificate, events } = this.#parts
    const controller = new AbortController()
    this.#open.set(effect.request, controller)
    const feed = (event: SyncEvent) => this.#feed(event)
    const end = await runRequest({ stack, feed, addCertificate }, effect, controller.signal)
    if (controller.signal.aborted) return
    this.#open.delete(effect.request)
    const method = effect.kind.slice('request-'.length) as Method
    if (end.kind === 'failed') events.onRequest(method, end.reason)
    else events.onRequest(method, end.kind === 'bad-body' ? 'malformed' : 'answered')
    this.#feed(end)
  }

  async #check(effect: Extract<SyncEffect, { kind: 'check-headers' }>): Promise<void> {
    const { chain, verify, clock, events } = this.#parts
    try {
      this.#feed(await checkHeaders(chain, verify, effect, clock))
    } catch (error) {
      events.onError(error)
      this.#feed({ kind: 'checked', request: effect.request, valid: 0, problem: 'early' })
    }
  }

  /** Imports a block, and reports the outcome to the scheduler. A block ahead of our clock is retried after a wait. */
  async #import(block: Block, hash: Hash, from: PeerId): Promise<void> {
    const { importBlock, clock, events } = this.#parts
    try {
      const outcome = await importBlock(block, hash, from)
      if (outcome.kind !== 'early') return this.#feed(importEvent(hash, from, outcome))
      const wait = Math.max(0, Math.min(outcome.at - clock(), MAX_EARLY_MS))
      setTimeout(() => this.#feed({ kind: 'import-failed', hash, from, reason: 'retry' }), wait).unref()
    } catch (error) {
      events.onError(error)
      this.#feed({ kind: 'import-failed', hash, from, reason: 'retry' })
    }
  }
}

/** Converts an outcome of the importer into an event for the scheduler. */
function importEvent(hash: Hash, from: PeerId, outcome: Exclude<ImportOutcome, { kind: 'early' }>): SyncEvent {
  if (outcome.kind === 'orphan') return { kind: 'import-failed', hash, from, reason: 'retry' }
  if (outcome.kind !== 'invalid') return { kind: 'imported', hash }
  switch (outcome.code) {
    // Another body may match the header: the peer that sent this one is at fault, not the block.
    case 'wrong-body-root':
    case 'malformed':
    case 'oversized':
      return { kind: 'import-failed', hash, from, reason: 'bad-body' }
    case 'below-finalized':
      return { kind: 'import-failed', hash, from, reason: 'stale' }
    default:
      return { kind: 'import-failed', hash, from, reason: 'invalid' }
  }
}

function viewOf(chain: Chain): ChainView {
  return {
    has: hash => chain.has(hash),
    work: hash => chain.get(hash)?.work,
    head: () => chain.head,
    justified: () => chain.justified,
    locator: () => chain.locator(),
  }
}
