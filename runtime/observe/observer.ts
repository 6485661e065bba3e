// Turns what happens in the node into events (for people and the chaos runner), log lines and metrics.

import { type PeerPenalty, UNSEEN, type ValidatorReports } from '../../api/observing/observation.ts'
import { required } from '../../foundation/required.ts'
import { ClockOffset } from './clock-offset.ts'
import { Events } from './events.ts'
import type { Log } from './log.ts'
import type { Metrics } from './metrics.ts'

/**
 * The metrics have at most this many different reasons of a disconnect. Further ones, which are texts of the system,
 * count as `other`.
 */
const MAX_REASONS = 24

interface BlockId {
  readonly hash: string
  readonly height: number
}
interface ProducedBlock extends BlockId {
  readonly producer: string
}
interface HeadBlock extends ProducedBlock {
  /** Cumulative work from genesis. */
  readonly work: bigint
}

export class Observer {
  readonly events: Events
  readonly clockOffset = new ClockOffset()
  readonly #log: Log
  readonly #metrics: Metrics
  readonly #now: () => number
  readonly #reasons = new Set<string>()
  #reorgs = { count: 0, deepest: 0 }

  constructor(parts: { readonly log: Log; readonly metrics: Metrics; readonly now: () => number }) {
    this.events = new Events({ now: parts.now })
    this.#log = parts.log
    this.#metrics = parts.metrics
    this.#now = parts.now
    this.events.subscribe(({ event }) => {
      const { kind, at: _, ...fields } = event
      // Blocks and mesh changes are frequent, and alarms repeat the client's lines. The event stream has them all.
      if (['block', 'head', 'mesh', 'alarm', 'assertion'].includes(kind)) this.#log.debug(kind, fields)
      else this.#log.info(kind, fields)
    })
  }

  get reorgs(): { readonly count: number; readonly deepest: number } {
    return this.#reorgs
  }

  /** Counts events and reorgs anew for another start of a client, so that readers see the gap before it. */
  restart(): void {
    this.events.restart()
    this.#reorgs = { count: 0, deepest: 0 }
  }

  /**
   * Reports an imported block. `from` is its sender: `self` for an own block, and `sync:…` for one that a sync has
   * fetched. `receivedAt` is in milliseconds since the epoch.
   */
  block(
    record: ProducedBlock & { readonly parent: string; readonly timestamp: number } & ValidatorReports,
    transactions: number,
    from: string,
    receivedAt: number,
  ): void {
    const delayMs = receivedAt - record.timestamp
    const { hash, parent, height, producer, unsigned, unsignedBits, missed, participation, nextProposer } = record
    const fields = { hash, parent, height, producer, receivedAt, delayMs, transactions, from }
    const reports = {
      ...(unsigned && { unsigned }),
      ...(unsignedBits && { unsignedBits }),
      ...(missed && { missed }),
      ...(participation && { participation }),
      ...(nextProposer && { nextProposer }),
      ...(record.changesValidators && { changesValidators: record.changesValidators }),
      ...(record.isAnonymous && { isAnonymous: record.isAnonymous }),
    }
    this.events.emit({ kind: 'block', ...fields, ...reports })
    const source = from === 'self' ? 'self' : from.startsWith('sync:') ? 'sync' : 'gossip'
    this.#metrics.get('trellis_node_blocks_imported_total').inc({ source })
    this.#metrics.get('trellis_node_transactions_imported_total').inc(transactions)
    this.#metrics.get('trellis_node_block_import_seconds').observe((this.#now() - receivedAt) / 1_000)
    if (source === 'gossip' && from !== UNSEEN)
      this.#metrics.get('trellis_node_block_delivery_seconds').observe(Math.max(0, delayMs) / 1_000)
  }

  rejected(outcome: { readonly code: string; readonly message: string }, from: string): void {
    this.#metrics.get('trellis_node_blocks_rejected_total').inc({ reason: outcome.code })
    this.#log.warn('block rejected', { from, code: outcome.code, reason: outcome.message })
  }

  /**
   * Reports a new head, and a reorg if blocks were reverted. `returned` counts their transactions that went back to the
   * pool, and `dropped` the others.
   */
  head(
    head: HeadBlock,
    change: { readonly reverted: readonly string[]; readonly ancestor: BlockId; readonly fromHeight?: number },
    returned = 0,
    dropped = 0,
  ): void {
    const { hash, height, producer, work } = head
    this.events.emit({ kind: 'head', hash, height, producer, work: work.toString() })
    const depth = change.reverted.length
    if (depth === 0) return
    this.#reorgs = { count: this.#reorgs.count + 1, deepest: Math.max(this.#reorgs.deepest, depth) }
    this.#metrics.get('trellis_node_reorgs_total').inc()
    this.#metrics.get('trellis_node_reorg_depth').observe(depth)
    this.#metrics.get('trellis_node_transactions_returned_total').inc(returned)
    this.events.emit({
      kind: 'reorg',
      depth,
      ancestor: change.ancestor,
      from: {
        hash: required(change.reverted[0], 'the first reverted block'),
        height: change.fromHeight ?? change.ancestor.height + depth,
      },
      to: { hash, height },
      returned,
      dropped,
    })
  }

  merged(blocks: number): void {
    this.#metrics.get('trellis_node_blocks_merged_total').inc(blocks)
  }

  voteRejected(reason: string): void {
    this.#metrics.get('trellis_node_votes_rejected_total').inc({ reason })
  }

  voted({ hash, height }: BlockId): void {
    this.events.emit({ kind: 'voted', hash, height })
  }

  justified({ hash, height }: BlockId): void {
    this.events.emit({ kind: 'justified', hash, height })
  }

  finalized({ hash, height }: BlockId): void {
    this.events.emit({ kind: 'finalized', hash, height })
  }

  equivocation({ producer, height }: Pick<ProducedBlock, 'producer' | 'height'>): void {
    this.#metrics.get('trellis_node_equivocations_total').inc()
    this.events.emit({ kind: 'equivocation', producer, height })
  }

  peer(
    change: 'connected' | 'disconnected',
    peer: { readonly id: string; readonly direction: 'inbound' | 'outbound' },
    name: string,
    reason: string,
    penalty?: PeerPenalty,
  ): void {
    if (change === 'disconnected')
      this.#metrics.get('trellis_node_disconnects_total').inc({ reason: this.#kindOf(reason) })
    this.events.emit({
      kind: 'peer',
      change,
      peer: peer.id,
      name,
      direction: peer.direction,
      reason,
      ...(penalty && { penalty }),
    })
  }

  mesh(topic: string, peers: readonly string[]): void {
    this.events.emit({ kind: 'mesh', topic, peers })
  }

  gossip(topic: string, verdict: 'accept' | 'ignore' | 'reject'): void {
    this.#metrics.get('trellis_node_gossip_messages_total').inc({ topic, verdict })
  }

  /** Returns the label for a reason: its part before the system's free text, or `other`. */
  #kindOf(reason: string): string {
    const kind = required(reason.split(':')[0], 'the kind of reason', reason).trim()
    if (kind.length === 0 || kind.length > 32) return 'other'
    if (!this.#reasons.has(kind) && this.#reasons.size >= MAX_REASONS) return 'other'
    this.#reasons.add(kind)
    return kind
  }

  /** The head jumped from genesis to a finalized checkpoint, which reverts nothing. */
  snapshotInstalled(checkpoint: HeadBlock): void {
    this.events.emit({ kind: 'snapshot', state: 'installed', height: checkpoint.height, reason: '' })
    this.head(checkpoint, { reverted: [], ancestor: checkpoint })
    this.justified(checkpoint)
    this.finalized(checkpoint)
  }

  /** The blocks up to this height are in the chain, but will not be reported. */
  skipped(height: number): void {
    this.events.emit({ kind: 'snapshot', state: 'skipped', height, reason: '' })
  }

  snapshotAbandoned(reason: string): void {
    this.events.emit({ kind: 'snapshot', state: 'abandoned', height: 0, reason })
  }

  sync(state: 'started' | 'finished', height: number, target: number): void {
    this.events.emit({ kind: 'sync', state, height, target })
  }
}
