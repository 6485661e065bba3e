// Validates what peers send, which comes in three ways: by gossip (`onGossip`), as a block that the stack fetched
// (`onFetchedBlock`), and as a block that sync fetched (`importSyncedBlock`). A gossiped block is decoded and checked
// up to its header's signatures, and the verdict then lets the stack forward it.

import type { Observer } from '../../runtime/observe/observer.ts'
import { type Block, blockHash, type Hash, toHex } from '../chain/index.ts'
import { decodeBlock, tryDecode } from '../chain/ssz.ts'
import type { PeerId, Topic, ValidationResult } from '../port/stack.ts'
import { Admission } from './admission.ts'
import type { Importer, ImportOutcome } from './importer.ts'
import type { Mempool } from './mempool.ts'
import type { VoteProcessor } from './vote-processor.ts'

/**
 * This many transactions of synced blocks are hashed in one turn of the event loop, which takes about 20 ms. Sync hands
 * over many blocks at a time.
 */
const MAX_HASHED_PER_TURN = 2_048

export interface ValidatorParts {
  readonly importer: Importer
  readonly mempool: Mempool
  readonly votes: VoteProcessor
  readonly observer: Observer
  readonly now: () => number
  /** Returns the time that block timestamps are compared with. */
  readonly clock: () => number
  /** A clock that only runs forward. */
  readonly steadyNow: () => number
  readonly isValidator: (producer: string) => boolean
  /** The peer has this block, so its ancestors can be requested from it. */
  readonly sawBlock: (from: PeerId, block: { readonly hash: Hash; readonly height: number }) => void
  readonly offended: (peer: PeerId, offence: string) => void
  /** Reports a failure of this node, for which no peer is to blame. */
  readonly failed: (work: string, error: unknown) => void
}

export class GossipValidator {
  readonly #parts: ValidatorParts
  readonly #bodyChecks = new Admission(MAX_HASHED_PER_TURN)

  constructor(parts: ValidatorParts) {
    this.#parts = parts
  }

  async onGossip(topic: Topic, bytes: Uint8Array, from: PeerId): Promise<ValidationResult> {
    const verdict = await this.#validate(topic, bytes, from)
    this.#parts.observer.gossip(topic, verdict)
    if (verdict === 'reject') this.#parts.offended(from, `rejected-${topic}`)
    return verdict
  }

  /** Imports a block that sync fetched; its header was verified before its body was requested. */
  async importSyncedBlock(block: Block, hash: Hash, from: PeerId): Promise<ImportOutcome> {
    const { importer, observer, now } = this.#parts
    // Only the check of the body counts as work here, because the rest of an import takes turns by itself.
    const { importing } = await this.#bodyChecks.run(block.transactions.length, async () => ({
      importing: importer.checkBodyAndImport(block, hash, `sync:${from}`, now()),
    }))
    const outcome = await importing
    if (outcome.kind === 'invalid') observer.rejected(outcome, from)
    return outcome
  }

  /** Imports a block that the stack fetched because others build on it; resolves when the chain took or refused it. */
  async onFetchedBlock(bytes: Uint8Array, from: PeerId): Promise<ValidationResult> {
    const { importer, observer, now, offended } = this.#parts
    const block = tryDecode(decodeBlock, bytes)
    const outcome = block
      ? await importer.checkAndImport(block, blockHash(block.header.message), `sync:${from}`, now())
      : malformed
    if (outcome.kind === 'imported' || outcome.kind === 'known') return 'accept'
    if (outcome.kind !== 'invalid') return 'ignore'
    observer.rejected(outcome, from)
    if (outcome.code === 'below-finalized') return 'ignore'
    offended(from, 'rejected-block')
    return 'reject'
  }

  /**
   * Handles a block that waited for its parent and breaks a rule. Its sender is blamed only if the error was `visible`
   * to it.
   */
  onBadOrphan(outcome: Extract<ImportOutcome, { kind: 'invalid' }>, from: PeerId, visible: boolean): void {
    this.#parts.observer.rejected(outcome, from)
    if (visible && outcome.code !== 'below-finalized') this.#parts.offended(from, 'rejected-block')
  }

  #validate(topic: Topic, bytes: Uint8Array, from: PeerId): Promise<ValidationResult> {
    switch (topic) {
      case 'block':
        return this.#onGossipedBlock(bytes, from)
      case 'transaction':
        return this.#parts.mempool.onGossip(bytes)
      case 'vote':
        return this.#parts.votes.onGossip(bytes)
    }
  }

  /** Records how far our clock was ahead of a validator's block timestamp, for the gauge of the clock offset. */
  #clockSeen(producer: string, offsetMs: number): void {
    const { observer, isValidator, steadyNow } = this.#parts
    if (isValidator(producer)) observer.clockOffset.saw(producer, offsetMs, steadyNow())
  }

  /**
   * Accepts a block that has a valid header and the matching body. Its transactions are verified and executed while it
   * is forwarded.
   */
  async #onGossipedBlock(bytes: Uint8Array, from: PeerId): Promise<ValidationResult> {
    const { importer, observer, now, sawBlock, failed } = this.#parts
    const receivedAt = now()
    const block = tryDecode(decodeBlock, bytes)
    if (block === undefined) {
      observer.rejected(malformed, from)
      return 'reject'
    }
    const { producer, timestamp } = block.header.message
    const offsetMs = this.#parts.clock() - timestamp
    const hash = blockHash(block.header.message)
    const checked = await importer.check(block, hash)
    // Early blocks and orphans count too: with a slow clock this node takes blocks for early, and their children for
    // orphans. Their signatures are not verified, but a forger only moves a gauge.
    if (checked.kind === 'ok' || checked.kind === 'early' || checked.kind === 'orphan')
      this.#clockSeen(toHex(producer), offsetMs)
    switch (checked.kind) {
      case 'ok':
        sawBlock(from, { hash, height: block.header.message.height })
        void importer.import(checked.block, hash, from, receivedAt).then(
          // Only the producer is at fault here, because the peer forwarded the block after the same checks as ours.
          outcome => outcome.kind === 'invalid' && observer.rejected(outcome, from),
          error => failed('import', error),
        )
        return 'accept'
      case 'orphan':
        importer.keepOrphan({ block, hash, parent: checked.parent, bytes: bytes.length, from, at: receivedAt })
        return 'ignore'
      case 'invalid':
        observer.rejected(checked, from)
        // A block on a branch that finality has ruled out is late, not forged.
        return checked.code === 'below-finalized' ? 'ignore' : 'reject'
      case 'known':
      case 'imported':
      case 'early':
        return 'ignore'
    }
  }
}

const malformed = { kind: 'invalid', code: 'malformed', message: 'the message is not a block' } as const
