// A pure state machine that schedules the download of blocks whose headers ("summaries") connect to our DAG. It fetches
// them in parallel from the peers that have them, and gives them to the chain parents first. An *item* is one scheduled
// block, and its *sources* are the peers that have it. stacks/kademlia/sync/downloader.ts runs the machine. A failure
// affects one item only. A failed source is retried later, and others are tried in the meantime. An item without
// sources is dropped with its descendants, and the next announcement may schedule it again. Source: ScheduleDownload
// and Downloader in CasperLabs' specification, "Syncing the DAG".

import { dropOldest } from '../../../foundation/bounded-map.ts'
import { type Rng, sample } from '../../../foundation/math/random.ts'
import { required } from '../../../foundation/required.ts'
import type { Hash } from '../../chain/index.ts'
import type { PeerId } from '../../port/stack.ts'
import type { BlockSummary } from './summary.ts'

const MAX_ITEMS = 8_192
const MAX_DOWNLOAD_SOURCES = 8
/**
 * The most downloads at one time, in total and from one peer. With a round trip of 80 ms, each peer then delivers a
 * hundred blocks a second.
 */
export const MAX_PARALLEL = 32
export const MAX_PARALLEL_PER_SOURCE = 8
/** The limit for fetched bodies that wait for their parents. Beyond it, only the oldest blocks are fetched. */
export const MAX_WAITING_BYTES = 32 * 1_048_576
/** A source of an item is dropped after this many failures. */
export const MAX_TRIES_PER_SOURCE = 3
const BACKOFF_BASE_MS = 250
const BACKOFF_FACTOR = 2
/**
 * How often, and after which wait, a block that was early for the chain (a clock ahead of ours) is given to it again.
 */
const MAX_DEFERRALS = 8
const DEFERRAL_MS = 500
/** This many hashes of refused blocks are remembered, so that no peer makes us fetch them again. */
const MAX_REFUSED = 1_024

export type DownloadEvent =
  /**
   * `summaries` has parents before their children, and all peers in `from` have them. `relay` lists the blocks that we
   * called new, and so have promised to relay.
   */
  | {
      readonly kind: 'schedule'
      readonly summaries: readonly BlockSummary[]
      readonly from: readonly PeerId[]
      readonly relay: ReadonlySet<Hash>
    }
  | { readonly kind: 'fetched'; readonly hash: Hash; readonly from: PeerId; readonly bytes: number }
  /** `lies`: the source does not have what it offered, or sent something else. */
  | { readonly kind: 'fetch-failed'; readonly hash: Hash; readonly from: PeerId; readonly lies: boolean }
  | { readonly kind: 'judged'; readonly hash: Hash; readonly verdict: Judgement }
  | { readonly kind: 'gone'; readonly peer: PeerId }
  | { readonly kind: 'tick' }

export type DownloadEffect =
  | { readonly kind: 'fetch'; readonly hash: Hash; readonly from: PeerId }
  /** Give the fetched block to the chain, which has its parents. */
  | { readonly kind: 'import'; readonly hash: Hash; readonly from: PeerId }
  | { readonly kind: 'relay'; readonly hash: Hash }
  /** The item is dropped; a fetch of it that is still running is to be cancelled. */
  | { readonly kind: 'dropped'; readonly hash: Hash; readonly reason: DropReason }
  | { readonly kind: 'lied'; readonly peer: PeerId; readonly hash: Hash }

/**
 * The chain's verdict on a block. `invalid` is the fault of its producer, `wrong-body` that of the peer that sent it:
 * others may have the right one.
 */
export type Judgement = 'imported' | 'later' | 'wrong-body' | 'invalid'
/** `parent`: a block it builds on was dropped. `late`: it stayed early for the chain too long. */
export type DropReason = 'imported' | 'no-source' | 'invalid' | 'late' | 'parent'

interface Source {
  tries: number
  notBefore: number
}
interface Item {
  readonly summary: BlockSummary
  readonly sources: Map<PeerId, Source>
  relay: boolean
  phase: 'wanted' | 'fetching' | 'fetched' | 'importing'
  /** The peer that is asked for it, or has sent it. */
  from: PeerId | null
  bytes: number
  deferrals: number
  notBefore: number
}

export class Downloads {
  /** The items are in the order in which they were scheduled, so parents come before children. */
  readonly #items = new Map<Hash, Item>()
  readonly #refused = new Set<Hash>()
  readonly #has: (hash: Hash) => boolean

  /** @param has Tells whether a block is in the chain. */
  constructor(has: (hash: Hash) => boolean) {
    this.#has = has
  }

  get size(): number {
    return this.#items.size
  }

  get(hash: Hash): BlockSummary | undefined {
    return this.#items.get(hash)?.summary
  }

  /** Returns the hashes of the items that were scheduled last. */
  last(count: number): Hash[] {
    return [...this.#items.keys()].slice(-count)
  }

  /** Returns the peers that offered the block. */
  sourcesOf(hash: Hash): PeerId[] {
    return [...(this.#items.get(hash)?.sources.keys() ?? [])]
  }

  /** The height of the highest scheduled block, or 0 if there is none. */
  get height(): number {
    let height = 0
    for (const { summary } of this.#items.values()) height = Math.max(height, summary.height)
    return height
  }

  /** Applies an event at `now`, in milliseconds. Send a `tick` a few times a second while there are items. */
  step(event: DownloadEvent, now: number, rng: Rng): DownloadEffect[] {
    const effects = this.#apply(event, now)
    this.#importReady(now, effects)
    this.#startFetches(now, rng, effects)
    return effects
  }

  #apply(event: DownloadEvent, now: number): DownloadEffect[] {
    switch (event.kind) {
      case 'schedule':
        for (const summary of event.summaries) this.#schedule(summary, event.from, event.relay.has(summary.hash))
        return []
      case 'fetched': {
        const item = this.#items.get(event.hash)
        if (item?.phase !== 'fetching' || item.from !== event.from) return []
        item.phase = 'fetched'
        item.bytes = event.bytes
        return []
      }
      case 'fetch-failed':
        return this.#failed(event.hash, event.from, event.lies, now)
      case 'judged':
        return this.#judged(event.hash, event.verdict, now)
      case 'gone':
        return [...this.#items.values()].flatMap(item => this.#removeSource(item, event.peer))
      case 'tick':
        return []
    }
  }

  #schedule(summary: BlockSummary, from: readonly PeerId[], relay: boolean): void {
    const { hash, parents } = summary
    if (this.#has(hash) || this.#refused.has(hash)) return
    const known = this.#items.get(hash)
    if (known !== undefined) {
      for (const peer of from)
        if (known.sources.size < MAX_DOWNLOAD_SOURCES && !known.sources.has(peer)) known.sources.set(peer, newSource())
      known.relay ||= relay
      return
    }
    if (this.#items.size >= MAX_ITEMS) return
    // A child of a parent that was dropped in the meantime is ignored.
    if (!parents.every(parent => this.#has(parent) || this.#items.has(parent))) return
    const sources = new Map(from.slice(0, MAX_DOWNLOAD_SOURCES).map(peer => [peer, newSource()]))
    const rest = { from: null, bytes: 0, deferrals: 0, notBefore: 0 }
    this.#items.set(hash, { summary, sources, relay, phase: 'wanted', ...rest })
  }

  #failed(hash: Hash, from: PeerId, lies: boolean, now: number): DownloadEffect[] {
    const item = this.#items.get(hash)
    return item?.phase === 'fetching' && item.from === from ? this.#failedBy(item, from, lies, now) : []
  }

  /**
   * Makes the item wanted again after a failed download. The peer is retried later, or removed if it lied or failed too
   * often.
   */
  #failedBy(item: Item, from: PeerId, lies: boolean, now: number): DownloadEffect[] {
    Object.assign(item, { phase: 'wanted', from: null, bytes: 0 })
    const effects: DownloadEffect[] = lies ? [{ kind: 'lied', peer: from, hash: item.summary.hash }] : []
    const source = item.sources.get(from)
    if (source !== undefined) {
      source.tries++
      source.notBefore = now + BACKOFF_BASE_MS * BACKOFF_FACTOR ** (source.tries - 1)
      if (lies || source.tries >= MAX_TRIES_PER_SOURCE) item.sources.delete(from)
    }
    // Its other sources may have disconnected while the body was being imported.
    if (item.sources.size === 0) effects.push(...this.#drop(item, 'no-source'))
    return effects
  }

  /** Applies the chain's verdict on a block: the item is done, waits, is fetched from another peer, or is dropped. */
  #judged(hash: Hash, verdict: Judgement, now: number): DownloadEffect[] {
    const item = this.#items.get(hash)
    if (item === undefined) return []
    if (verdict === 'imported') {
      this.#items.delete(hash)
      const dropped = { kind: 'dropped', hash, reason: 'imported' } as const
      return item.relay ? [dropped, { kind: 'relay', hash }] : [dropped]
    }
    // The item may have been dropped and scheduled again during the import. These verdicts are about the earlier body.
    if (verdict !== 'invalid' && item.phase !== 'importing') return []
    if (verdict === 'later' && ++item.deferrals <= MAX_DEFERRALS) {
      item.phase = 'fetched'
      item.notBefore = now + DEFERRAL_MS
      return []
    }
    if (verdict === 'later') return this.#drop(item, 'late')
    if (verdict === 'wrong-body') return this.#failedBy(item, senderOf(item), true, now)
    this.#refused.add(hash)
    dropOldest(this.#refused, MAX_REFUSED)
    return this.#drop(item, 'invalid')
  }

  /** Removes the peer from the sources of the item. */
  #removeSource(item: Item, peer: PeerId): DownloadEffect[] {
    if (!item.sources.delete(peer)) return []
    if (item.phase === 'fetching' && item.from === peer) item.phase = 'wanted'
    return item.sources.size === 0 && item.phase === 'wanted' ? this.#drop(item, 'no-source') : []
  }

  /** Drops the item and all its scheduled descendants. */
  #drop(item: Item, reason: DropReason): DownloadEffect[] {
    const { hash } = item.summary
    this.#items.delete(hash)
    const gone = new Set([hash])
    const effects: DownloadEffect[] = [{ kind: 'dropped', hash, reason }]
    // One pass finds all descendants: they were scheduled after their parents.
    for (const { summary } of [...this.#items.values()]) {
      if (!summary.parents.some(parent => gone.has(parent))) continue
      this.#items.delete(summary.hash)
      gone.add(summary.hash)
      effects.push({ kind: 'dropped', hash: summary.hash, reason: 'parent' })
    }
    return effects
  }

  #importReady(now: number, effects: DownloadEffect[]): void {
    for (const item of this.#items.values()) {
      if (item.phase !== 'fetched' || item.notBefore > now) continue
      const { hash, parents } = item.summary
      if (!parents.every(this.#has)) continue
      item.phase = 'importing'
      effects.push({ kind: 'import', hash, from: senderOf(item) })
    }
  }

  #startFetches(now: number, rng: Rng, effects: DownloadEffect[]): void {
    const busy = new Map<PeerId, number>()
    let running = 0
    let waiting = 0
    for (const item of this.#items.values()) {
      waiting += item.bytes
      if (item.phase !== 'fetching') continue
      running++
      const from = senderOf(item)
      busy.set(from, (busy.get(from) ?? 0) + 1)
    }
    for (const item of this.#items.values()) {
      if (running >= MAX_PARALLEL) return
      if (item.phase !== 'wanted') continue
      const from = chooseSource(item, busy, now, rng)
      if (from !== undefined) {
        item.phase = 'fetching'
        item.from = from
        running++
        busy.set(from, (busy.get(from) ?? 0) + 1)
        effects.push({ kind: 'fetch', hash: item.summary.hash, from })
      }
      // While too many bytes wait, only the oldest wanted block is fetched.
      if (waiting > MAX_WAITING_BYTES) return
    }
  }
}

/** Returns the peer that is asked for the item or has sent it. Every phase after `wanted` has one. */
const senderOf = ({ from, summary }: Item): PeerId => required(from, 'the sender of block', summary.hash)

const newSource = (): Source => ({ tries: 0, notBefore: 0 })

/** Chooses a source at random among those tried least. */
function chooseSource({ sources }: Item, busy: Map<PeerId, number>, now: number, rng: Rng): PeerId | undefined {
  const free = [...sources].filter(
    ([peer, { notBefore }]) => notBefore <= now && (busy.get(peer) ?? 0) < MAX_PARALLEL_PER_SOURCE,
  )
  const fewest = Math.min(...free.map(([, { tries }]) => tries))
  return sample(
    free.filter(([, { tries }]) => tries === fewest),
    1,
    rng,
  )[0]?.[0]
}
