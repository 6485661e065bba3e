// The network side of a node. It handles the stack's callbacks, and ties together handshakes, sync, dialling and
// penalties. The chain side is ledger.ts.
// A *stack* is one of the network protocols behind port/stack.ts. A node is *stranded* when it is behind and its peers
// no longer have the blocks that it lacks, so that only a snapshot can help.

import { aheadMsAt } from '../api/control/time-jumps.ts'
import { expectedPeers } from '../api/control/wipe.ts'
import { steadyNow } from '../runtime/clock.ts'
import type { Checkpoint, Hash, Reorg } from './chain/index.ts'
import type { ChainListener } from './ledger.ts'
import type { NodeContext } from './node-context.ts'
import { PeerNames } from './peering/peer-names.ts'
import { Peering } from './peering/peering.ts'
import { ExchangeServer } from './peers/exchange.ts'
import {
  type BlockForm,
  type Method,
  type PeerId,
  type PeerInfo,
  RequestRefused,
  type Stack,
  type StackEvents,
  type Topic,
  type Traversal,
  type ValidationResult,
} from './port/stack.ts'
import { type ChainReader, stackViewOf } from './stack-view.ts'
import type { Status } from './sync/messages.ts'
import { ReputationBudget } from './sync/reputation-budget.ts'
import type { ServeReaders } from './sync/serve.ts'
import type { AssembledSnapshot } from './sync/snapshot/assembly.ts'
import { isAhead, isStranded, STRANDED_MS } from './sync/snapshot/stranded.ts'
import { isLight } from './syncer/contacts.ts'
import { SigningGate, type UnrecordedValidator } from './syncer/signing-gate.ts'
import { type SnapshotOutcome, SnapshotSyncer } from './syncer/snapshot-syncer.ts'
import { Syncer, type SyncerEvents } from './syncer/syncer.ts'
import type { GossipValidator, ValidatorParts } from './validation/gossip-validator.ts'
import type { Verifier } from './validation/verifier.ts'

/** How long a node waits for its first peer before it produces alone, as after the restart of a single node. */
const START_ALONE_AFTER_MS = 15_000
/** How often a node in snapshot mode checks whether it is stranded (sync/snapshot/stranded.ts). */
const STRANDED_CHECK_MS = 1_000

/** The methods that validate what peers send (validation/gossip-validator.ts). */
export type InboundValidator = Pick<
  GossipValidator,
  'onGossip' | 'onFetchedBlock' | 'importSyncedBlock' | 'onBadOrphan'
>

/** The chain as the network uses it. It has whole blocks (ledger.ts) or only headers (light/light-ledger.ts). */
export interface ChainService extends ChainReader {
  readonly verifier: Verifier
  readonly readers: Omit<ServeReaders, 'status'>
  readonly capabilities: readonly string[]
  /** True when `begin` starts production or load. */
  readonly hasWork: boolean
  /** True for the only validator of its chain, which needs no peers to produce. */
  readonly isSoleValidator: boolean
  /** This is set for a validator that starts without a record of its signatures. */
  readonly unrecorded?: UnrecordedValidator | undefined
  begin(): void
  createValidator(hooks: Pick<ValidatorParts, 'sawBlock' | 'offended'>): InboundValidator
  /** Adds a certificate from sync. Resolves to false if it proves nothing or is forged. */
  addCertificate(bytes: Uint8Array): Promise<boolean>
  /** Called with each peer once its first status shows that it is on our chain. */
  peerReady(peer: PeerId, stack: Stack, capabilities: readonly string[]): void
  /**
   * Moves the chain to the snapshot's checkpoint. Resolves to false if that is no step forward. A light node lacks this
   * method.
   */
  install?(snapshot: AssembledSnapshot): Promise<boolean>
}

export class Network implements StackEvents, ChainListener {
  readonly stack: Stack
  readonly peering: Peering
  readonly syncer: Syncer
  readonly names: PeerNames
  readonly #context: NodeContext
  readonly #ledger: ChainService
  readonly #validator: InboundValidator
  readonly #traversal: Traversal | undefined
  readonly #exchange = new ExchangeServer()
  /** Connected peers that completed their handshake, with their capabilities. */
  readonly #ready = new Map<PeerId, readonly string[]>()
  #waiting: NodeJS.Timeout | undefined
  #running = false
  /** This is set until the snapshot is installed or abandoned. */
  #snapshotSyncer: SnapshotSyncer | undefined
  /**
   * Sync is paused only for the snapshot of an empty node. A later snapshot is downloaded beside sync, so that a false
   * status cannot stop the node.
   */
  #isHeld = false
  #strandedCheck: NodeJS.Timeout | undefined
  /** When sync last brought a block, or had a peer that could. */
  #suppliedAt = steadyNow()
  /** This is set until a validator without a record of its signatures may sign. */
  #signingGate: SigningGate | undefined

  /** `savedBook` is the address book of an earlier run. */
  constructor(context: NodeContext, ledger: ChainService, stack: Stack, savedBook: unknown, traversal?: Traversal) {
    const { config, metrics, log } = context
    const { chain, verifier, readers, capabilities } = ledger
    this.#context = context
    this.#ledger = ledger
    this.stack = stack
    this.#traversal = traversal
    this.names = new PeerNames([...config.network.bootstrap, ...config.network.static])
    this.peering = new Peering({
      self: stack.id,
      stack,
      traversal,
      metrics,
      now: steadyNow,
      rng: Math.random,
      limits: config.network.limits,
      bootstrap: config.network.bootstrap.map(({ peerId, addresses }) => ({ id: peerId, addresses })),
      static: config.network.static.map(({ peerId, addresses }) => ({ id: peerId, addresses })),
      isBootstrap: config.role === 'bootstrap',
      savedBook,
      secret: config.keys.network,
      defences: config.defences,
      regions: new Map(config.roster.map(({ peerId, region }) => [peerId, region])),
      onBanned: (peer, offence) => {
        metrics.get('trellis_node_bans_total').inc({ reason: offence })
        log.warn('peer banned', { peer, name: this.names.of(peer), offence })
      },
    })
    this.#validator = ledger.createValidator({
      sawBlock: (from, block) => this.syncer.sawBlock(from, block),
      offended: (peer, offence) => this.peering.offended(peer, offence),
    })
    this.syncer = new Syncer({
      stack,
      chain,
      readers,
      importBlock: async (block, hash, from) => {
        const outcome = await this.#validator.importSyncedBlock(block, hash, from)
        if (outcome.kind !== 'imported') return outcome
        this.#suppliedAt = steadyNow()
        // A full node notes the delivery through its block events, but a light node has none.
        this.peering.keeper.delivered(from, steadyNow())
        return outcome
      },
      verify: jobs => verifier.verify(jobs),
      addCertificate: bytes => ledger.addCertificate(bytes),
      name: config.name,
      servesWithoutLimits: config.defences?.requestLimits === false,
      reputation:
        config.defences?.reputationBudget === false
          ? undefined
          : new ReputationBudget({ scoreOf: peer => this.peering.scoreOf(peer), height: () => chain.head.height }),
      capabilities,
      base: () => ledger.store.base,
      now: steadyNow,
      clock: context.clock,
      events: this.#syncerEvents(),
    })
    this.#signingGate =
      ledger.unrecorded &&
      new SigningGate({
        validator: ledger.unrecorded,
        stack,
        chain,
        verify: jobs => verifier.verify(jobs),
        expectedPeers: expectedPeers(config.network, config.genesis),
        startedAt: context.now() + aheadMsAt(context.jumps(), context.now()),
        now: steadyNow,
      })
    if (config.sync === 'snapshot' && chain.head.height === 0) this.#holdForSnapshot()
  }

  async start(): Promise<void> {
    await this.stack.start(this, stackViewOf(this.#ledger))
    this.#running = true
    this.syncer.start()
    this.#snapshotSyncer?.start()
    this.peering.start()
    this.#beginWhenReady()
    if (this.#context.config.sync === 'snapshot')
      this.#strandedCheck = setInterval(() => this.#takeSnapshotIfStranded(), STRANDED_CHECK_MS)
  }

  async stop(): Promise<void> {
    this.#running = false
    clearInterval(this.#waiting)
    clearInterval(this.#strandedCheck)
    this.peering.stop()
    this.syncer.stop()
    this.#snapshotSyncer?.stop()
    await this.stack.stop()
  }

  async disconnect(peer: PeerId, reason: string): Promise<boolean> {
    if (!this.stack.peers().some(({ id }) => id === peer)) return false
    await this.stack.disconnect(peer, reason)
    return true
  }

  /**
   * Gossips a message, and logs a failure instead of rejecting. A failure is expected only before the stack's start and
   * after its end.
   */
  async publish(topic: Topic, bytes: Uint8Array): Promise<void> {
    const { log } = this.#context
    await this.stack.publish(topic, bytes).catch(error => {
      const level = this.#running ? 'error' : 'debug'
      log[level]('message not published', { topic, bytes: bytes.length, error: String(error) })
    })
  }

  blockImported(hash: Hash): void {
    this.syncer.blockImported(hash)
    this.stack.blockImported?.()
  }

  orphanArrived(orphan: Checkpoint, from: PeerId): void {
    this.syncer.sawBlock(from, orphan, true)
  }

  onBadOrphan(...refused: Parameters<ChainListener['onBadOrphan']>): void {
    this.#validator.onBadOrphan(...refused)
  }

  checkedHeight(): number {
    return this.syncer.progress.checked
  }

  headMoved(change: Reorg): void {
    this.syncer.headMoved(change)
  }

  onGossip(topic: Topic, bytes: Uint8Array, from: PeerId): Promise<ValidationResult> {
    // The chain stays at genesis until the snapshot replaces it. Votes wait for their blocks as usual.
    if (this.isSyncHeld() && topic !== 'vote') return Promise.resolve('ignore')
    return this.#orIgnore('gossip', this.#validator.onGossip(topic, bytes, from))
  }

  async onFetchedBlock(bytes: Uint8Array, from: PeerId): Promise<ValidationResult> {
    const verdict = await this.#orIgnore('fetched block', this.#validator.onFetchedBlock(bytes, from))
    if (verdict === 'accept') this.#suppliedAt = steadyNow()
    return verdict
  }

  /**
   * Logs a failed validation and turns it into `ignore`, because the stack's callbacks must not throw. Such a failure
   * is a defect of this node, and not of the message.
   */
  #orIgnore(work: string, verdict: Promise<ValidationResult>): Promise<ValidationResult> {
    return verdict.catch(error => {
      this.#context.failed(work, error)
      return 'ignore'
    })
  }

  onDuplicate(topic: Topic): void {
    this.#context.metrics.get('trellis_node_gossip_duplicates_total').inc({ topic })
  }

  onBlockSent(form: BlockForm, bytes: number): void {
    this.#context.metrics.get('trellis_node_block_sent_bytes_total').inc({ form }, bytes)
  }

  onMeshControl(change: 'graft' | 'prune', topic: Topic, direction: 'in' | 'out'): void {
    const { metrics } = this.#context
    const name = change === 'graft' ? 'trellis_node_mesh_grafts_total' : 'trellis_node_mesh_prunes_total'
    metrics.get(name).inc({ topic, direction })
  }

  async *onRequest(method: Method, bytes: Uint8Array, from: PeerId): AsyncGenerator<Uint8Array> {
    const { metrics } = this.#context
    let outcome = 'abandoned'
    try {
      if (method === 'peers' && bytes.length > 0 && this.#traversal?.onRequest)
        await this.#traversal.onRequest(bytes, from)
      else if (method === 'peers')
        yield* this.#exchange.answer(
          () => this.peering.keeper.shownTo(from, this.stack.records(), steadyNow()),
          from,
          steadyNow(),
          Math.random,
        )
      else yield* this.syncer.onRequest(method, bytes, from)
      outcome = 'answered'
    } catch (error) {
      outcome = error instanceof RequestRefused ? error.code : 'failed'
      throw error
    } finally {
      metrics.get('trellis_node_served_requests_total').inc({ method, outcome })
      if (outcome === 'rate-limited') metrics.get('trellis_node_rate_limited_total').inc({ method })
    }
  }

  onConnected(peer: PeerInfo): void {
    this.peering.connected(peer)
    this.syncer.onConnected(peer)
    this.#context.observer.peer('connected', peer, this.names.of(peer.id), '')
  }

  onDisconnected(peer: PeerInfo, reason: string): void {
    this.#ready.delete(peer.id)
    this.syncer.onDisconnected(peer.id)
    this.#snapshotSyncer?.onDisconnected(peer.id)
    this.#signingGate?.onDisconnected(peer.id)
    this.peering.disconnected(peer)
    const penalty = this.peering.keeper.scores.penalty(peer.id, steadyNow())
    this.#context.observer.peer('disconnected', peer, this.names.of(peer.id), reason, penalty)
  }

  onDiscovered(...found: Parameters<StackEvents['onDiscovered']>): void {
    this.peering.keeper.discovered(...found)
  }

  onMesh(topic: Topic, peers: readonly PeerId[]): void {
    this.#context.observer.mesh(
      topic,
      peers.map(peer => this.names.of(peer) || peer),
    )
  }

  onMissed(peer: PeerId): void {
    this.syncer.compare(peer)
  }

  onMisbehaviour(peer: PeerId, offence: string): void {
    this.#context.log.debug('misbehaviour', { peer, name: this.names.of(peer), offence })
    this.peering.offended(peer, offence)
  }

  isSyncHeld(): boolean {
    return this.#isHeld
  }

  #holdForSnapshot(): void {
    this.#isHeld = true
    this.syncer.hold()
    this.#snapshotSyncer = this.#createSnapshotSyncer()
  }

  /** Starts the download of a snapshot once the node has been stranded for `STRANDED_MS`. */
  #takeSnapshotIfStranded(): void {
    const { chain } = this.#ledger
    const statuses = new Map<PeerId, Status>()
    for (const peer of this.#ready.keys()) {
      const status = this.syncer.statusOf(peer)
      if (status) statuses.set(peer, status)
    }
    if (this.#snapshotSyncer || !isStranded(chain, [...statuses.values()])) this.#suppliedAt = steadyNow()
    if (steadyNow() - this.#suppliedAt < STRANDED_MS) return
    const snapshotSyncer = this.#createSnapshotSyncer()
    this.#snapshotSyncer = snapshotSyncer
    snapshotSyncer.start()
    for (const [peer, status] of statuses) this.#offerSnapshotSource(peer, status)
  }

  #offerSnapshotSource(peer: PeerId, status: Status): void {
    if (this.#isHeld || isAhead(this.#ledger.chain, status)) this.#snapshotSyncer?.onStatus(peer, status)
  }

  #createSnapshotSyncer(): SnapshotSyncer {
    const { chain, store, verifier, hasWork } = this.#ledger
    return new SnapshotSyncer({
      stack: this.stack,
      chain,
      store,
      verify: jobs => verifier.verify(jobs),
      now: steadyNow,
      // A later download must end when its peers are gone. Otherwise the next peer that is ahead would continue it,
      // even if that peer has the missing blocks.
      aloneMs: this.#isHeld && !hasWork ? Number.POSITIVE_INFINITY : START_ALONE_AFTER_MS,
      events: this.#syncerEvents(),
      onEnd: outcome => void this.#resumeAfter(outcome).catch(error => this.#context.failed('snapshot', error)),
    })
  }

  /** Installs the downloaded snapshot, or reports why there is none, and resumes the sync of blocks. */
  async #resumeAfter(outcome: SnapshotOutcome): Promise<void> {
    const isInstalled = outcome.kind === 'assembled' && (await this.#ledger.install?.(outcome.snapshot))
    if (!isInstalled)
      this.#context.observer.snapshotAbandoned(
        outcome.kind === 'abandoned' ? outcome.reason : "the checkpoint does not extend the node's chain",
      )
    const wasHeld = this.#isHeld
    this.#snapshotSyncer = undefined
    this.#isHeld = false
    if (!this.#running || !(wasHeld || isInstalled)) return
    this.syncer.resume()
    for (const [peer, capabilities] of this.#ready) this.#ledger.peerReady(peer, this.stack, capabilities)
  }

  #syncerEvents(): SyncerEvents {
    const { log, metrics, observer, failed } = this.#context
    return {
      onStatus: (peer, status) => {
        this.names.learn(peer, status.name)
        // A light peer has no pool to fetch, and production does not wait for it.
        if (isLight(status)) return
        const { head, justified } = this.#ledger.chain
        const isBetter = status.head.work >= head.work || status.justified.height > justified.height
        this.stack.checkClaim?.(peer, status.head, isBetter)
        this.#offerSnapshotSource(peer, status)
        this.#signingGate?.onStatus(peer, status)
        if (this.#ready.has(peer)) return
        this.#ready.set(peer, status.capabilities)
        if (!this.isSyncHeld()) this.#ledger.peerReady(peer, this.stack, status.capabilities)
      },
      onWrongPeer: (peer, verdict) => {
        log.info('incompatible peer', { peer, reason: verdict.reason })
        if (verdict.code === 'wrong-network') this.peering.offended(peer, 'wrong-network')
      },
      onMisbehaviour: (peer, offence) => this.onMisbehaviour(peer, offence),
      onProgress: (state, height, target) => observer.sync(state, height, target),
      onRequest: (method, outcome) => metrics.get('trellis_node_sync_requests_total').inc({ method, outcome }),
      onError: error => failed('sync', error),
    }
  }

  /**
   * Starts production and load once a peer is known to be on our chain and we have caught up, or alone after a while. A
   * validator without a record of its signatures also waits until its `SigningGate` lets it sign.
   */
  #beginWhenReady(): void {
    if (!this.#ledger.hasWork) return
    const since = steadyNow()
    this.#waiting = setInterval(() => {
      if (this.#signingGate?.poll() === false || this.isSyncHeld()) return
      const connected = this.#ready.size > 0
      if (!this.#ledger.isSoleValidator && !connected && steadyNow() - since < START_ALONE_AFTER_MS) return
      if (connected && this.syncer.progress.state === 'syncing') return
      clearInterval(this.#waiting)
      this.#signingGate = undefined
      this.#ledger.begin()
    }, 100)
  }
}
