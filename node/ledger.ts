// The chain side of a full node. It wires together block import, votes, the transaction pool and block production. It
// knows no peers, and reports to the network side (network.ts) through `ChainListener`.

import { trueTimeOf } from '../api/control/time-jumps.ts'
import { type SigningKey, signingKey } from '../foundation/secrets/ed25519.ts'
import { steadyNow } from '../runtime/clock.ts'
import { toHex } from './chain/hex.ts'
import {
  type Block,
  blockHash,
  type Chain,
  type Checkpoint,
  type Equivocation,
  encodeVote,
  type Hash,
  type Reorg,
  type SignedTransaction,
  type SignedVote,
} from './chain/index.ts'
import { Pool } from './chain/pool.ts'
import { encodeBlockForImport } from './chain/ssz.ts'
import { encodeSnapshot } from './chain/state/snapshot.ts'
import { Payloads } from './execution/payloads.ts'
import { POOL_FILTER } from './gossip/pool-filter.ts'
import type { NodeContext } from './node-context.ts'
import { storeEvidence } from './observe/evidence.ts'
import type { PeerId, Stack, Topic } from './port/stack.ts'
import { lotsOf } from './production/lots.ts'
import { Producer } from './production/producer.ts'
import { Voter } from './production/voter.ts'
import { revertedWith } from './store/replay.ts'
import { Snapshots } from './store/restore.ts'
import type { Store } from './store/store.ts'
import type { ServeReaders } from './sync/serve.ts'
import type { AssembledSnapshot } from './sync/snapshot/assembly.ts'
import { extendsChain } from './sync/snapshot/stranded.ts'
import { serveReaders } from './syncer/readers.ts'
import type { UnrecordedValidator } from './syncer/signing-gate.ts'
import { GossipValidator, type ValidatorParts } from './validation/gossip-validator.ts'
import { type ImportEvents, Importer } from './validation/importer.ts'
import { Mempool } from './validation/mempool.ts'
import { Verifier } from './validation/verifier.ts'
import { VoteProcessor } from './validation/vote-processor.ts'

/**
 * A miner waits at most this many block intervals for received blocks to be executed, so that other validators cannot
 * stop it.
 */
const MAX_CATCH_UP_INTERVALS = 4

/** What the ledger reports to the network. */
export interface ChainListener extends Pick<ImportEvents, 'onBadOrphan'> {
  publish(topic: Topic, bytes: Uint8Array): Promise<void>
  blockImported(hash: Hash): void
  orphanArrived(orphan: Checkpoint, from: PeerId): void
  headMoved(change: Reorg): void
  /** Returns the height of the best chain whose headers were checked. */
  checkedHeight(): number
}

export class Ledger {
  readonly chain: Chain
  readonly store: Store
  readonly verifier = new Verifier()
  readonly pool: Pool
  /** This is undefined unless the node has an execution client. */
  readonly payloads: Payloads | undefined
  readonly importer: Importer
  readonly votes: VoteProcessor
  readonly mempool: Mempool
  readonly readers: Omit<ServeReaders, 'status'>
  readonly capabilities: readonly string[] = [POOL_FILTER]
  /** True from `begin` to `end`. */
  isWorking = false
  readonly #context: NodeContext
  readonly #snapshots: Snapshots
  #producer: Producer | undefined
  #voter: Voter | undefined
  #listener: ChainListener | undefined
  #unrecorded: UnrecordedValidator | undefined

  private constructor(context: NodeContext, chain: Chain, store: Store) {
    const { metrics, observer, now, clock } = context
    this.#context = context
    this.chain = chain
    this.store = store
    this.#snapshots = new Snapshots(chain, store)
    this.pool = new Pool(chain.domain)
    const payloads = context.execution && new Payloads(context.execution, chain, store)
    this.payloads = payloads
    const verifier = this.verifier
    const onEquivocation = (evidence: Equivocation): void => this.#equivocated(evidence)
    this.importer = new Importer({
      chain,
      store,
      verifier,
      payloads,
      now,
      clock,
      pooled: id => this.pool.get(id),
      events: {
        onImported: (record, block, from, receivedAt) => {
          // The block is published before the index is written, because other miners may build a rival until it
          // arrives.
          if (from === 'self')
            this.#publish('block', encodeBlockForImport(block)).catch(error => context.failed('own block', error))
          const transactions = payloads?.transactionIds(block.transactions) ?? block.transactions
          const timestamp = trueTimeOf(context.jumps(), record.timestamp)
          observer.block({ ...record, timestamp }, transactions.length, from, receivedAt)
          this.#listener?.blockImported(record.hash)
          this.votes.blockImported(record.hash).catch(error => context.failed('early votes', error))
        },
        onHead: (change, reverted, applied) => this.#headMoved(change, reverted, applied),
        onEquivocation,
        onUnknownParent: (orphan, from) => this.#listener?.orphanArrived(orphan, from),
        onBadOrphan: (...refused) => this.#listener?.onBadOrphan(...refused),
        onFailure: error => context.failed('import', error),
      },
    })
    this.votes = new VoteProcessor({
      chain,
      store,
      importer: this.importer,
      verifier,
      events: {
        onJustified: checkpoint => {
          observer.justified(checkpoint)
          this.#passOnForkChoice()
        },
        onFinalized: checkpoint => {
          observer.finalized(checkpoint)
          this.#passOnForkChoice()
        },
        onEquivocation,
        onRejected: reason => observer.voteRejected(reason),
      },
    })
    this.mempool = new Mempool({
      pool: this.pool,
      verifier,
      domain: chain.domain,
      blockIntervalMs: context.config.genesis.blockIntervalMs,
      account: address => chain.account(address),
      publish: (topic, bytes) => this.#publish(topic, bytes),
      relaysAllFree: context.config.defences?.freeRelayLimit === false,
      offered: (source, outcome, count) =>
        metrics.get('trellis_node_transactions_received_total').inc({ source, outcome }, count),
    })
    this.readers = serveReaders(chain, store, this.pool)
  }

  /** Takes over an open store and its chain. */
  static async open(context: NodeContext, chain: Chain, store: Store): Promise<Ledger> {
    const ledger = new Ledger(context, chain, store)
    const seed = context.config.keys.validator
    const key = seed === undefined ? undefined : signingKey(seed)
    // A miner that joined after genesis has no weight: it only follows the chain.
    if (key && chain.weightOf(toHex(key.publicKey)) !== undefined) await ledger.#becomeValidator(key)
    ledger.#passOnForkChoice()
    return ledger
  }

  /** Reports to this listener from now on. */
  attach(listener: ChainListener): void {
    this.#listener = listener
  }

  /** Creates the validator for the messages that peers send. */
  createValidator(hooks: Pick<ValidatorParts, 'sawBlock' | 'offended'>): GossipValidator {
    const { importer, mempool, votes, chain } = this
    const { observer, now, clock, failed } = this.#context
    const isValidator = (producer: string): boolean => chain.weightOf(producer) !== undefined
    return new GossipValidator({
      importer,
      mempool,
      votes,
      observer,
      now,
      clock,
      steadyNow,
      isValidator,
      failed,
      ...hooks,
    })
  }

  addCertificate(bytes: Uint8Array): Promise<boolean> {
    return this.votes.addCertificate(bytes)
  }

  /** Fetches the pooled transactions of a peer that has completed its handshake. */
  peerReady(peer: PeerId, stack: Stack, capabilities: readonly string[]): void {
    this.mempool.pull(stack, peer, capabilities)
  }

  /** Moves the chain to a snapshot. It is stored first, so after a crash the node has all of it or starts again. */
  install({ hashes, records, state }: AssembledSnapshot): Promise<boolean> {
    const { chain, store, pool } = this
    return this.importer.exclusive(async () => {
      if (!extendsChain(chain, hashes)) return false
      // The checkpoint may be on another branch than the blocks that are not final. Its nonces show which transactions
      // it lacks.
      const unsettled: SignedTransaction[] = []
      for (const { hash } of chain.recent(chain.head.height - chain.finalized.height).toReversed())
        unsettled.push(...(await revertedWith(store, hash, chain.domain)))
      await store.setBase(hashes, encodeSnapshot(chain.domain, records, state))
      chain.startAt(records, state)
      pool.dropExecuted(address => chain.account(address))
      this.mempool.respread(pool.reorg(unsettled, [], address => chain.account(address)).returned)
      this.#context.observer.snapshotInstalled(chain.head)
      return true
    })
  }

  /** The checkpoint that the node shows as final. Unlike `chain.finalized`, it survives a kill and a power loss. */
  get finalized(): Checkpoint {
    return this.votes.finalized
  }

  /** True if `begin` has something to start: block production or load. */
  get hasWork(): boolean {
    return this.#producer !== undefined || this.#context.config.load !== undefined
  }

  get isSoleValidator(): boolean {
    return this.chain.genesis.validators.length === 1 && this.#producer !== undefined
  }

  /** This is set if the validator started without a record of what it has signed, because it is new or was wiped. */
  get unrecorded(): UnrecordedValidator | undefined {
    return this.#unrecorded
  }

  /** Starts to vote and to produce blocks. The network calls it when the node has caught up with its peers. */
  begin(): void {
    const height = Math.max(this.chain.head.height, this.#listener?.checkedHeight() ?? 0)
    this.#voter?.join(height).catch(error => this.#context.failed('vote', error))
    this.#producer?.start()
    this.isWorking = true
  }

  end(): void {
    this.#producer?.stop()
    this.isWorking = false
    this.mempool.stop()
  }

  async runMaintenance(): Promise<void> {
    this.importer.expireOrphans()
    this.mempool.repeatStalled(this.chain.head.height)
    await this.importer.exclusive(() => this.#snapshots.save())
  }

  async #becomeValidator(key: SigningKey): Promise<void> {
    const { config, clock, mayProduce, failed } = this.#context
    const { chain, pool, payloads } = this
    const voter = await Voter.open(chain, key, this.store, vote => this.#castVote(vote))
    this.#voter = voter
    if (!voter.hasJoined) {
      const wasWiped = (await this.store.slot('wiped')) !== undefined
      this.#unrecorded = { address: toHex(key.publicKey), wasWiped, recall: vote => voter.recall(vote) }
    }
    this.#producer = new Producer({
      chain,
      key,
      candidates: () => {
        const lots = chain.genesis.consensus === 'dag' ? lotsOf(key.publicKey, chain.head.hash) : undefined
        return pool.select(address => chain.account(address), config.genesis.maxBlockBytes, lots)
      },
      carriers: payloads && (() => this.#betweenBlocks('own payload', () => payloads.build(key, clock()))),
      deliver: block => this.#importOwnBlock(block).catch(error => failed('own block', error)),
      now: clock,
      mayProduce,
      checkedHeight: () => this.#listener?.checkedHeight() ?? 0,
      settled: () => this.importer.settled(MAX_CATCH_UP_INTERVALS * config.genesis.blockIntervalMs),
    })
  }

  /** Passes the fork choice to an execution client. The importer does that itself when the head moves. */
  #passOnForkChoice(): void {
    const { payloads } = this
    if (payloads) void this.#betweenBlocks('fork choice', () => payloads.follow())
  }

  /** Runs work between two imports. Resolves to undefined after a failure, which is logged. */
  #betweenBlocks<T>(name: string, work: () => Promise<T>): Promise<T | undefined> {
    return this.importer.exclusive(work).catch(error => void this.#context.failed(name, error))
  }

  async #importOwnBlock(block: Block): Promise<void> {
    await this.importer.giveWay(block)
    const hash = blockHash(block.header.message)
    const outcome = await this.importer.checkBodyAndImport(block, hash, 'self', this.#context.now())
    if (outcome.kind === 'invalid')
      this.#context.log.error('own block rejected', { hash, code: outcome.code, reason: outcome.message })
  }

  async #castVote(vote: SignedVote): Promise<void> {
    await this.votes.add(vote)
    await this.#publish('vote', encodeVote(vote))
    this.#context.observer.voted(vote.message.target)
  }

  async #publish(topic: Topic, bytes: Uint8Array): Promise<void> {
    await this.#listener?.publish(topic, bytes)
  }

  #equivocated(evidence: Equivocation): void {
    this.#context.observer.equivocation(evidence)
    storeEvidence(this.store, evidence).catch(error => this.#context.failed('evidence', error))
  }

  /**
   * Makes the producer compute its wait again, after a fault has moved the chain's clock or the heights that may be
   * produced.
   */
  clockMoved(): void {
    this.#producer?.headMoved()
  }

  clockJumped(): void {
    this.#producer?.clockJumped()
  }

  /** Updates the pool after a move of the head, and tells the observer, the network, the producer and the voter. */
  #headMoved(change: Reorg, reverted: readonly SignedTransaction[], applied: readonly SignedTransaction[]): void {
    const { chain, payloads } = this
    // An execution client has a pool of its own.
    const { returned, dropped } = payloads
      ? { returned: payloads.returned(reverted, applied), dropped: [] }
      : this.pool.reorg(reverted, applied, address => chain.account(address))
    this.#context.observer.head(chain.head, change, returned.length, dropped.length)
    this.#context.observer.merged(change.applied.reduce((sum, hash) => sum + (chain.get(hash)?.merged.length ?? 0), 0))
    if (!payloads) this.mempool.respread(returned)
    this.#listener?.headMoved(change)
    this.#producer?.headMoved()
    this.#voter?.headMoved().catch(error => this.#context.failed('vote', error))
  }
}
