// Downloads the missing blocks that sync has scheduled. The pure state machine in node/sync/dag/downloads.ts decides
// which block to fetch from which peer. This class fetches them, has the node import them, and relays announced ones.
// *Deploys* are transactions.

import { status } from '@grpc/grpc-js'
import { dropOldest } from '../../../../foundation/bounded-map.ts'
import type { Rng } from '../../../../foundation/math/random.ts'
import { required } from '../../../../foundation/required.ts'
import type { Hash } from '../../../chain/index.ts'
import type { PeerId, StackEvents, ValidationResult } from '../../../port/stack.ts'
import { type DownloadEffect, type DownloadEvent, Downloads, type Judgement } from '../../../sync/dag/downloads.ts'
import type { BlockSummary } from '../../../sync/dag/summary.ts'
import type { PeerLinks } from '../peer-links.ts'
import { CallFailed } from '../rpc/call-failed.ts'
import type { BlockFetch } from './block-fetch.ts'
import type { FreshView } from './fresh-blocks.ts'

const TICK_MS = 100
/**
 * Blocks are fetched without their deploys only if there are at most this many, and they are this close to our head.
 * Other blocks belong to another branch, whose deploys our pool lacks.
 */
const NEAR_HEAD = 4
const MAX_EARLY = 16

export interface DownloaderInit {
  readonly links: PeerLinks
  readonly fetch: BlockFetch
  readonly stackView: FreshView
  readonly events: StackEvents
  readonly now: () => number
  readonly rng: Rng
  /** The node has imported an announced block; `holders` have it. */
  readonly relay: (hash: Hash, holders: readonly PeerId[]) => void
}

export class Downloader {
  readonly #init: DownloaderInit
  readonly #downloads: Downloads
  readonly #running = new Map<Hash, AbortController>()
  /** Downloaded blocks; `Downloads` bounds them by MAX_WAITING_BYTES. */
  readonly #blocks = new Map<Hash, Uint8Array>()
  /** Blocks that arrived before they were scheduled. */
  readonly #early = new Map<Hash, Uint8Array>()
  #timer: NodeJS.Timeout | undefined

  constructor(init: DownloaderInit) {
    this.#init = init
    this.#downloads = new Downloads(hash => init.stackView.hasBlock(hash))
  }

  start(): void {
    this.#timer = setInterval(() => this.#downloads.size > 0 && this.#feed({ kind: 'tick' }), TICK_MS)
  }

  stop(): void {
    clearInterval(this.#timer)
    for (const controller of this.#running.values()) controller.abort()
  }

  get size(): number {
    return this.#downloads.size
  }

  /** Height of the highest scheduled block; 0 when there is none. */
  get height(): number {
    return this.#downloads.height
  }

  /** Returns the hashes of the highest scheduled blocks. */
  highest(count: number): Hash[] {
    return this.#downloads.last(count)
  }

  /** Adds a block that is not scheduled yet, so that it is not fetched again. */
  addEarly(hash: Hash, block: Uint8Array): void {
    this.#early.set(hash, block)
    dropOldest(this.#early, MAX_EARLY)
  }

  get(hash: Hash): BlockSummary | undefined {
    return this.#downloads.get(hash)
  }

  /** Schedules these blocks, which the peers in `from` have. Those in `relay` are announced to others once imported. */
  schedule(summaries: readonly BlockSummary[], from: readonly PeerId[], relay: ReadonlySet<Hash>): void {
    this.#feed({ kind: 'schedule', summaries, from, relay })
  }

  gone(peer: PeerId): void {
    this.#feed({ kind: 'gone', peer })
  }

  /** Passes an event to the state machine, and carries out its effects. */
  #feed(event: DownloadEvent): void {
    const { now, rng } = this.#init
    const holders = event.kind === 'judged' ? this.#downloads.sourcesOf(event.hash) : []
    for (const effect of this.#downloads.step(event, now(), rng)) this.#run(effect, holders)
  }

  #run(effect: DownloadEffect, holders: readonly PeerId[]): void {
    switch (effect.kind) {
      case 'fetch':
        void this.#fetch(effect.hash, effect.from)
        break
      case 'import':
        void this.#import(effect.hash, effect.from)
        break
      case 'relay':
        this.#init.relay(effect.hash, holders)
        break
      case 'lied':
        this.#init.events.onMisbehaviour(effect.peer, 'sync-empty-answer')
        break
      case 'dropped':
        this.#running.get(effect.hash)?.abort()
        this.#blocks.delete(effect.hash)
    }
  }

  async #fetch(hash: Hash, from: PeerId): Promise<void> {
    const early = this.#early.get(hash)
    if (early !== undefined) {
      this.#early.delete(hash)
      this.#blocks.set(hash, early)
      // The event must not be fed synchronously, because `step` is still running.
      queueMicrotask(() => this.#feed({ kind: 'fetched', hash, from, bytes: early.length }))
      return
    }
    const controller = new AbortController()
    this.#running.set(hash, controller)
    try {
      const link = this.#init.links.get(from)
      if (link === undefined) throw new CallFailed('closed', 'the peer is not connected')
      const distance = Math.abs(
        required(this.#downloads.get(hash), 'scheduled block', hash).height - this.#init.stackView.height,
      )
      const near = Math.max(distance, this.size) <= NEAR_HEAD
      const block = await this.#init.fetch.block(link, hash, near, controller.signal)
      if (controller.signal.aborted) return
      this.#blocks.set(hash, block)
      this.#feed({ kind: 'fetched', hash, from, bytes: block.length })
    } catch (error) {
      if (!controller.signal.aborted) this.#feed({ kind: 'fetch-failed', hash, from, lies: isLie(error) })
    } finally {
      if (this.#running.get(hash) === controller) this.#running.delete(hash)
    }
  }

  async #import(hash: Hash, from: PeerId): Promise<void> {
    const block = this.#blocks.get(hash)
    // The block was dropped and scheduled again, and its new download is still running.
    if (block === undefined) return queueMicrotask(() => this.#feed({ kind: 'judged', hash, verdict: 'later' }))
    const verdict = await this.#init.events.onFetchedBlock(block, from)
    const wrongBody = verdict === 'reject' && !this.#init.fetch.hasOwnBody(block)
    this.#feed({ kind: 'judged', hash, verdict: wrongBody ? 'wrong-body' : meaning[verdict] })
  }
}

const meaning: Readonly<Record<ValidationResult, Judgement>> = {
  accept: 'imported',
  ignore: 'later',
  reject: 'invalid',
}

/** Tells whether the error shows that the peer lacks a block that it offered, or sent something else. */
const isLie = (error: unknown): boolean =>
  error instanceof CallFailed &&
  (error.code === 'malformed' || error.code === 'oversized' || error.status === status.NOT_FOUND)
