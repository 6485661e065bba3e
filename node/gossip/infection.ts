// Spreads items through a network in which each node asks only a few others: a node that has an item offers it until
// `infectionTarget` peers took it, or until so many had it already that the network must be saturated with it.
// Source: Casper's network documentation, "Gossiping".
// Names, limits and the treatment of time-outs are those of casper-node's gossip table.
// A peer is *infected* when it takes an item as new, and is a *holder* when it has the item or was asked about it. An
// item passes through three phases: fetching, judging (validation) and spreading.

import { wholeOf } from '../../api/values/shares.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import { type Rng, sample } from '../../foundation/math/random.ts'
import { required } from '../../foundation/required.ts'
import type { Millis } from '../chain/types.ts'
import type { PeerId } from '../port/stack.ts'

/** Kind and hash of an immutable item. */
export type ItemId = string

export interface InfectionOptions {
  /** The number of peers to infect with each item. As many peers are asked at one time. */
  readonly infectionTarget: number
  /** The item counts as spread when this share of the asked peers had it already; at most 0.99. */
  readonly saturation: number
  /** A peer that has not answered an offer by then counts as a holder. */
  readonly answerTimeoutMs: Millis
  /** When a holder has not sent a wanted item by then, the next one is asked. */
  readonly fetchTimeoutMs: Millis
  /** An item whose validation has not ended by then is forgotten. */
  readonly judgeTimeoutMs: Millis
  /** How long a finished item is remembered. */
  readonly finishedEntryMs: Millis
}

/**
 * The most items on their way in or out. Beyond it, the offers of peers are declined, and an item of our own replaces
 * the oldest item.
 */
export const MAX_ACTIVE_ITEMS = 8_192
/** The most items that are awaited from one peer, so that no peer can fill the table with items that do not exist. */
export const MAX_FETCHES_PER_PEER = 1_024
const MAX_FINISHED_ITEMS = 65_536
/** The most holders that are remembered of one item. It exceeds the connections that a node may have. */
const MAX_HOLDERS = 2_048

export type InfectionEvent =
  | { readonly kind: 'joined' | 'gone'; readonly peer: PeerId }
  /** A peer offers the item; `held` when this node has it from another source than gossip. */
  | { readonly kind: 'offered'; readonly item: ItemId; readonly from: PeerId; readonly held?: boolean }
  /** An awaited item has arrived and is being validated. */
  | { readonly kind: 'arrived'; readonly item: ItemId }
  /** The peer sent something else under the item's id, or answered that it does not have it. */
  | { readonly kind: 'unserved'; readonly item: ItemId; readonly from: PeerId }
  /**
   * This node has the item and all it depends on, and found it valid: it may be offered to others. With `awaitsSweep`
   * it does not finish before `sweep`.
   */
  | { readonly kind: 'held'; readonly item: ItemId; readonly awaitsSweep?: boolean }
  /** Offers a held item to all peers that were not asked yet: those that took it may have lied, and relay nothing. */
  | { readonly kind: 'sweep'; readonly item: ItemId }
  /** The item is invalid or useless: it is not offered to others. */
  | { readonly kind: 'refused'; readonly item: ItemId }
  /** A peer's answer to our offer. */
  | { readonly kind: 'answered'; readonly item: ItemId; readonly from: PeerId; readonly known: boolean }
  | { readonly kind: 'tick' }

export type InfectionEffect =
  | { readonly kind: 'offer'; readonly item: ItemId; readonly to: PeerId }
  /** Answers an offer; `known: false` asks for the item. */
  | { readonly kind: 'answer'; readonly item: ItemId; readonly to: PeerId; readonly known: boolean }
  | { readonly kind: 'send'; readonly item: ItemId; readonly to: PeerId }
  /** Asks another holder, because the one before did not send the item. */
  | { readonly kind: 'fetch'; readonly item: ItemId; readonly from: PeerId }
  /** The peer did not send what it had offered. */
  | { readonly kind: 'unserved'; readonly item: ItemId; readonly by: PeerId }
  | { readonly kind: 'finished'; readonly item: ItemId; readonly reason: FinishReason }

export type FinishReason =
  /** The target number of peers took it. */
  | 'infected'
  /** Nearly all asked peers had it. */
  | 'saturated'
  /** All connected peers were asked. */
  | 'no-peers-left'
  | 'refused'
  /** No holder sent it, or its validation did not end in time. */
  | 'unavailable'
  /** It made room for a newer one. */
  | 'crowded-out'

interface Entry {
  phase: 'fetching' | 'judging' | 'spreading'
  /** Peers that have the item or were asked about it: they are not asked again. */
  readonly holders: Set<PeerId>
  /** While fetching: the peer that is to send it, and the holders to ask next. */
  source: PeerId | null
  readonly alternates: PeerId[]
  /** When fetching or validation is given up. */
  until: Millis
  /** While spreading: the peers that have not answered yet, with their deadlines. */
  readonly waiting: Map<PeerId, Millis>
  awaitsSweep: boolean
  infected: number
  attempts: number
}

/** Returns the most peers that are asked about one item: 15 for a target of 3 and a saturation of 80 %. */
export const attemptLimit = ({ infectionTarget, saturation }: InfectionOptions): number =>
  wholeOf(infectionTarget, 1 - saturation)

/** The items a node has, fetches and spreads. Time must not run backwards. */
export class InfectionTable {
  readonly #options: InfectionOptions
  readonly #rng: Rng
  readonly #peers = new Set<PeerId>()
  /** The items, in order of arrival. */
  readonly #active = new Map<ItemId, Entry>()
  /** The time at which each finished item is forgotten, soonest first. */
  readonly #finished = new Map<ItemId, Millis>()
  /** The number of items that are awaited from each peer. */
  readonly #fetches = new Map<PeerId, number>()
  #now: Millis = 0
  #effects: InfectionEffect[] = []

  constructor(options: InfectionOptions, rng: Rng) {
    this.#options = options
    this.#rng = rng
  }

  /** Takes an event and returns what to do about it. */
  step(event: InfectionEvent, now: Millis): InfectionEffect[] {
    this.#now = now
    this.#effects = []
    switch (event.kind) {
      case 'joined':
        this.#peers.add(event.peer)
        break
      case 'gone':
        this.#gone(event.peer)
        break
      case 'offered':
        this.#offered(event.item, event.from, event.held ?? false)
        break
      case 'arrived':
        this.#arrived(event.item)
        break
      case 'unserved':
        this.#unserved(event.item, event.from)
        break
      case 'held':
        this.#held(event.item, event.awaitsSweep ?? false)
        break
      case 'sweep':
        this.#sweep(event.item)
        break
      case 'refused':
        if (this.#active.has(event.item)) this.#finish(event.item, 'refused')
        break
      case 'answered':
        this.#answered(event.item, event.from, event.known)
        break
      case 'tick':
        this.#tick()
    }
    return this.#effects
  }

  /** True when the item is awaited and this peer has offered it. */
  awaits(item: ItemId, from: PeerId): boolean {
    const entry = this.#active.get(item)
    return entry?.phase === 'fetching' && entry.holders.has(from)
  }

  /** Returns the other peers that have offered an item which is being validated. */
  holders(item: ItemId): readonly PeerId[] {
    return this.#active.get(item)?.alternates ?? []
  }

  get usage(): { readonly active: number; readonly finished: number; readonly fetches: number } {
    return { active: this.#active.size, finished: this.#finished.size, fetches: this.#fetches.size }
  }

  #gone(peer: PeerId): void {
    this.#peers.delete(peer)
    for (const [item, entry] of [...this.#active]) {
      if (entry.phase === 'fetching' && entry.source === peer) this.#fetchFromNext(item, entry)
      if (entry.waiting.delete(peer)) this.#spread(item, entry)
    }
  }

  #offered(item: ItemId, from: PeerId, held: boolean): void {
    const entry = this.#active.get(item)
    const wanted = entry === undefined && !held && !this.#finished.has(item) && this.#hasRoomFor(from)
    this.#effects.push({ kind: 'answer', item, to: from, known: !wanted })
    if (wanted) {
      const fresh = createEntry('fetching', this.#now + this.#options.fetchTimeoutMs)
      this.#active.set(item, fresh)
      fresh.holders.add(from)
      this.#setSource(fresh, from)
    } else if (entry !== undefined && entry.holders.size < MAX_HOLDERS) {
      if (entry.phase !== 'spreading' && !entry.holders.has(from)) entry.alternates.push(from)
      entry.holders.add(from)
      // Our offers crossed: the peer's offer shows that it has the item.
      if (entry.waiting.delete(from)) this.#spread(item, entry)
    }
  }

  #arrived(item: ItemId): void {
    const entry = this.#active.get(item)
    if (entry?.phase !== 'fetching') return
    entry.phase = 'judging'
    entry.until = this.#now + this.#options.judgeTimeoutMs
  }

  #unserved(item: ItemId, from: PeerId): void {
    const entry = this.#active.get(item)
    if (entry === undefined || entry.source !== from) return
    this.#effects.push({ kind: 'unserved', item, by: from })
    this.#fetchFromNext(item, entry)
  }

  #held(item: ItemId, awaitsSweep: boolean): void {
    if (this.#finished.has(item)) return
    let entry = this.#active.get(item)
    if (entry?.phase === 'spreading') return
    if (entry === undefined) {
      if (this.#active.size >= MAX_ACTIVE_ITEMS)
        this.#finish(required(this.#active.keys().next().value, 'the oldest item'), 'crowded-out')
      entry = createEntry('spreading', 0)
      this.#active.set(item, entry)
    }
    this.#clearSource(entry)
    entry.phase = 'spreading'
    entry.awaitsSweep = awaitsSweep
    this.#spread(item, entry)
  }

  #sweep(item: ItemId): void {
    const entry = this.#active.get(item)
    if (!entry?.awaitsSweep) return
    entry.awaitsSweep = false
    this.#spread(item, entry, true)
  }

  #answered(item: ItemId, from: PeerId, known: boolean): void {
    const entry = this.#active.get(item)
    if (entry === undefined || !entry.waiting.delete(from)) return
    if (!known) {
      entry.infected++
      this.#effects.push({ kind: 'send', item, to: from })
    }
    this.#spread(item, entry)
  }

  /** Forgets old finished items, and handles the offers, fetches and validations whose time is up. */
  #tick(): void {
    for (const [item, until] of this.#finished) {
      if (until > this.#now) break
      this.#finished.delete(item)
    }
    for (const [item, entry] of [...this.#active]) {
      if (entry.phase === 'spreading') {
        const late = [...entry.waiting].filter(([, until]) => until <= this.#now)
        for (const [peer] of late) entry.waiting.delete(peer)
        if (late.length > 0) this.#spread(item, entry)
      } else if (entry.until <= this.#now) {
        if (entry.phase === 'fetching') this.#unserved(item, required(entry.source, 'the source of', item))
        else this.#forget(item, entry)
      }
    }
  }

  /** Offers the item to as many more peers as the target needs if all of them take it, or finishes it. */
  #spread(item: ItemId, entry: Entry, toAll = false): void {
    const { infectionTarget, answerTimeoutMs } = this.#options
    const left = attemptLimit(this.#options) - entry.attempts
    const wanted = toAll ? this.#peers.size : Math.min(left, infectionTarget - entry.infected - entry.waiting.size)
    if (wanted > 0) {
      const strangers = [...this.#peers].filter(peer => !entry.holders.has(peer))
      for (const peer of sample(strangers, wanted, this.#rng)) {
        entry.attempts++
        entry.holders.add(peer)
        entry.waiting.set(peer, this.#now + answerTimeoutMs)
        this.#effects.push({ kind: 'offer', item, to: peer })
      }
    }
    if (entry.waiting.size > 0 || entry.awaitsSweep) return
    if (entry.infected >= infectionTarget) this.#finish(item, 'infected')
    else this.#finish(item, left <= 0 ? 'saturated' : 'no-peers-left')
  }

  /** Requests the item from the next connected peer that has offered it, or drops the item if there is none. */
  #fetchFromNext(item: ItemId, entry: Entry): void {
    this.#clearSource(entry)
    let next = entry.alternates.shift()
    while (next !== undefined && !this.#peers.has(next)) next = entry.alternates.shift()
    if (next === undefined) {
      this.#forget(item, entry)
      return
    }
    entry.phase = 'fetching'
    entry.until = this.#now + this.#options.fetchTimeoutMs
    this.#setSource(entry, next)
    this.#effects.push({ kind: 'fetch', item, from: next })
  }

  #finish(item: ItemId, reason: FinishReason): void {
    const entry = this.#active.get(item)
    if (entry !== undefined) this.#clearSource(entry)
    this.#active.delete(item)
    this.#finished.set(item, this.#now + this.#options.finishedEntryMs)
    dropOldest(this.#finished, MAX_FINISHED_ITEMS)
    this.#effects.push({ kind: 'finished', item, reason })
  }

  /** Drops an item that no peer could send. It is not remembered as finished, so it may be offered again. */
  #forget(item: ItemId, entry: Entry): void {
    this.#clearSource(entry)
    this.#active.delete(item)
    this.#effects.push({ kind: 'finished', item, reason: 'unavailable' })
  }

  #hasRoomFor(peer: PeerId): boolean {
    return this.#active.size < MAX_ACTIVE_ITEMS && (this.#fetches.get(peer) ?? 0) < MAX_FETCHES_PER_PEER
  }

  #setSource(entry: Entry, source: PeerId): void {
    entry.source = source
    this.#fetches.set(source, (this.#fetches.get(source) ?? 0) + 1)
  }

  #clearSource(entry: Entry): void {
    if (entry.source === null) return
    const left = required(this.#fetches.get(entry.source), 'the fetches from', entry.source) - 1
    if (left > 0) this.#fetches.set(entry.source, left)
    else this.#fetches.delete(entry.source)
    entry.source = null
  }
}

function createEntry(phase: Entry['phase'], until: Millis): Entry {
  return {
    phase,
    holders: new Set(),
    source: null,
    alternates: [],
    until,
    waiting: new Map(),
    awaitsSweep: false,
    infected: 0,
    attempts: 0,
  }
}
