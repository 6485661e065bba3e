// The base class of what a node shows over HTTP: its status, its peers and its evidence of equivocation. full-view.ts
// and light/light-view.ts add blocks, accounts and transactions.

import type { NodeConfig } from '../../api/configs/node-config.ts'
import { aheadMsAt, type ChainTime, trueTimeOf } from '../../api/control/time-jumps.ts'
import type { NatCounters, NodeStatus, PeerStatus } from '../../api/observing/observation.ts'
import { BUILD_ID } from '../../foundation/programs/build-id.ts'
import type { EquivocationView, Submission } from '../../runtime/http/view.ts'
import { jumpFields } from '../../runtime/observe/jump-fields.ts'
import { DecodeError, decodeTransaction, type SignedTransaction } from '../chain/index.ts'
import type { Ledger } from '../ledger.ts'
import type { Network } from '../network.ts'
import { topics } from '../port/stack.ts'
import type { Syncer } from '../syncer/syncer.ts'
import { readEvidence } from './evidence.ts'

/** The number of main-chain blocks that /status lists. */
const RECENT_BLOCKS = 64

export interface BaseViewParts {
  readonly config: NodeConfig
  readonly version: string
  readonly ledger: Pick<Ledger, 'chain' | 'store' | 'finalized'> & {
    readonly pool: Pick<Ledger['pool'], 'count' | 'bytes'>
  }
  readonly network: Network
  readonly nat?: { readonly counters: NatCounters } | undefined
  readonly startedAt: number
  readonly reorgs: () => { readonly count: number; readonly deepest: number }
  readonly partitionSuspected: () => boolean
  readonly lagMs: () => number
  readonly ready: () => boolean
  readonly storeFailure: () => string | undefined
  readonly now: () => number
  readonly time: ChainTime
}

export abstract class BaseView {
  readonly #parts: BaseViewParts
  readonly #startedWith: NonNullable<NodeStatus['startedWith']>

  constructor(parts: BaseViewParts) {
    this.#parts = parts
    // The network starts later, so this is what the store had.
    const { head, finalized } = parts.ledger.chain
    this.#startedWith = {
      head: { hash: head.hash, height: head.height },
      finalized: { hash: finalized.hash, height: finalized.height },
    }
  }

  ready(): boolean {
    return this.#parts.ready()
  }

  storeFailure(): string | undefined {
    return this.#parts.storeFailure()
  }

  /** Accepts or refuses a client's transaction, which `submit` has decoded. */
  protected abstract take(transaction: SignedTransaction): Promise<Submission>

  async submit(bytes: Uint8Array): Promise<Submission> {
    try {
      return this.take(decodeTransaction(bytes))
    } catch (error) {
      if (error instanceof DecodeError) return { kind: 'malformed', reason: error.message }
      throw error
    }
  }

  status(): NodeStatus {
    const { config, ledger, network, nat, now, time } = this.#parts
    const { chain, pool } = ledger
    const { stack, syncer } = network
    const { state, target } = syncer.progress
    const { head } = chain
    const peers = stack.peers()
    const inbound = peers.filter(peer => peer.direction === 'inbound').length
    const storeFailure = this.storeFailure()
    const dialFailure = peers.length === 0 ? network.peering.dialFailure : undefined
    return {
      name: config.name,
      build: BUILD_ID,
      testnet: config.testnet,
      role: config.role,
      group: config.group,
      region: config.region,
      version: this.#parts.version,
      stack: stack.name,
      peerId: stack.id,
      pid: process.pid,
      startedAt: this.#parts.startedAt,
      startedWith: this.#startedWith,
      now: now() - aheadMsAt(time.jumps, Date.now()),
      genesis: chain.genesisHash,
      head: {
        hash: head.hash,
        height: head.height,
        timestamp: trueTimeOf(time.jumps, head.timestamp),
        producer: head.producer,
        work: head.work.toString(),
      },
      justified: chain.justified,
      finalized: ledger.finalized,
      recent: chain.recent(RECENT_BLOCKS).map(({ hash, height }) => ({ hash, height })),
      sync: { state, target },
      peers: { inbound, outbound: peers.length - inbound },
      mesh: Object.fromEntries(topics.map(topic => [topic, stack.mesh(topic).length])),
      pool: { count: pool.count, bytes: pool.bytes },
      reorgs: this.#parts.reorgs(),
      partitionSuspected: this.#parts.partitionSuspected(),
      lagMs: Math.round(this.#parts.lagMs()),
      ...(dialFailure !== undefined && { dialFailure }),
      ...(storeFailure !== undefined && { storeFailure }),
      ...(nat && { nat: nat.counters }),
      ...jumpFields(time, head.timestamp),
    }
  }

  peers(): PeerStatus[] {
    const { stack, peering, syncer, names } = this.#parts.network
    return stack.peers().map(peer => ({
      id: peer.id,
      name: names.of(peer.id),
      address: peer.address,
      direction: peer.direction,
      score: peering.scoreOf(peer.id),
      latencyMs: peer.latencyMs,
      connectedAt: peer.connectedAt,
      head: headOf(syncer.statusOf(peer.id)),
      ...(peering.keeper.isReachable(peer.id) === false && { reachable: false }),
    }))
  }

  equivocations(): Promise<EquivocationView[]> {
    return readEvidence(this.#parts.ledger.store)
  }
}

function headOf(status: ReturnType<Syncer['statusOf']>): PeerStatus['head'] {
  return status && { hash: status.head.hash, height: status.head.height }
}
