// Decides which peer is asked for which part of a snapshot, and when to give up. A peer has one request at a time and
// gets none after a false answer, so a liar costs one part.
// The first part is a *certificate*, which proves a checkpoint final. The others are the headers and the state of that
// checkpoint.

import { dropOldest } from '../../../foundation/bounded-map.ts'
import { required } from '../../../foundation/required.ts'
import type { Millis } from '../../chain/types.ts'
import type { PeerId } from '../../port/stack.ts'
import { MAX_SYNC_PEERS } from '../bounds.ts'
import type { SnapshotPart } from './assembly.ts'

export const MAX_SNAPSHOT_REQUESTS = 8
/** How long to wait for a peer with a checkpoint if the first peers have none. They may be new themselves. */
export const CHECKPOINT_WAIT_MS = 3_000
/** A download counts as stalled after this long without a verified part. */
export const SNAPSHOT_STALL_MS = 15_000
/**
 * The pause for a peer that did not deliver. It is long enough that the peer never takes our retries for an offence.
 */
export const SNAPSHOT_RETRY_MS = 2_500

/** The most certificates that are tried. A valid one may be so old that no peer keeps its state. */
export const MAX_SNAPSHOT_CERTIFICATES = 3

export type SnapshotEvent =
  /** `finalized`: the height that the peer claims. */
  | { readonly kind: 'status'; readonly peer: PeerId; readonly finalized: number }
  | { readonly kind: 'gone'; readonly peer: PeerId }
  /** Every request ends with one of the next three, also when its peer is gone. */
  | { readonly kind: 'verified'; readonly peer: PeerId; readonly next: readonly SnapshotPart[] }
  | { readonly kind: 'unserved'; readonly peer: PeerId }
  | { readonly kind: 'refuted'; readonly peer: PeerId }
  | { readonly kind: 'tick' }

/** `install` or `abandon` is the last effect. */
export type SnapshotEffect =
  | { readonly kind: 'request'; readonly peer: PeerId; readonly part: SnapshotPart }
  | { readonly kind: 'punish'; readonly peer: PeerId }
  /** Forget all parts, and the open requests, which then end without an event. */
  | { readonly kind: 'restart' }
  | { readonly kind: 'install' }
  | { readonly kind: 'abandon'; readonly reason: string }

interface Source {
  readonly id: PeerId
  finalized: number
  asked: number
  failures: number
  retryAt: Millis
}

export class SnapshotScheduler {
  readonly #aloneMs: number
  readonly #sources = new Map<PeerId, Source>()
  readonly #liars = new Set<PeerId>()
  /** The peers whose certificates were used. */
  readonly #certificateSources = new Set<PeerId>()
  readonly #open = new Map<PeerId, SnapshotPart>()
  /** The parts are fetched depth first, so this list has only a few for each level of the state's tree. */
  #wanted: SnapshotPart[] = [{ kind: 'checkpoint' }]
  /** The time of the start, of the last verified part, or of the first peer after a time without any. */
  #waitingSince: Millis
  #isAlone = true
  #sawCheckpoint = false
  #hasCertificate = false
  #hasEnded = false

  /** @param aloneMs How long to wait without any peer. */
  constructor(now: Millis, aloneMs: number) {
    this.#waitingSince = now
    this.#aloneMs = aloneMs
  }

  step(event: SnapshotEvent, now: Millis): SnapshotEffect[] {
    if (this.#hasEnded) return []
    this.#apply(event, now)
    const restart = this.#restartIfStalled(now)
    const end = this.#end(now)
    this.#hasEnded = end !== undefined
    const effects = end ? [end] : [...restart, ...this.#plan(now)]
    return event.kind === 'refuted' ? [{ kind: 'punish', peer: event.peer }, ...effects] : effects
  }

  #apply(event: SnapshotEvent, now: Millis): void {
    switch (event.kind) {
      case 'status':
        this.#learn(event.peer, event.finalized, now)
        break
      case 'gone':
        this.#sources.delete(event.peer)
        break
      case 'verified':
        if (!this.#hasCertificate) this.#certificateSources.add(event.peer)
        this.#hasCertificate = true
        this.#open.delete(event.peer)
        this.#wanted.unshift(...event.next)
        this.#waitingSince = now
        break
      case 'refuted':
        this.#liars.add(event.peer)
        dropOldest(this.#liars, MAX_SYNC_PEERS)
        this.#sources.delete(event.peer)
        this.#failed(event.peer, now)
        break
      case 'unserved':
        this.#failed(event.peer, now)
        break
      case 'tick':
        // The next peer restarts the wait only if the download has already stalled and no peer is left. Otherwise a
        // peer that keeps reconnecting could prolong the wait.
        this.#isAlone ||= this.#sources.size === 0 && now - this.#waitingSince >= SNAPSHOT_STALL_MS
    }
  }

  #learn(id: PeerId, finalized: number, now: Millis): void {
    if (this.#liars.has(id)) return
    if (this.#isAlone) this.#waitingSince = now
    this.#isAlone = false
    this.#sawCheckpoint ||= finalized > 0
    const known = this.#sources.get(id)
    if (known) known.finalized = finalized
    else if (this.#sources.size < MAX_SYNC_PEERS)
      this.#sources.set(id, { id, finalized, asked: 0, failures: 0, retryAt: now })
  }

  #failed(peer: PeerId, now: Millis): void {
    this.#wanted.unshift(required(this.#open.get(peer), 'the open request to', peer))
    this.#open.delete(peer)
    const source = this.#sources.get(peer)
    if (!source) return
    source.failures++
    source.retryAt = now + SNAPSHOT_RETRY_MS
  }

  /** Begins again with the certificate of another peer. */
  #restartIfStalled(now: Millis): SnapshotEffect[] {
    const isStalled = this.#hasCertificate && now - this.#waitingSince >= SNAPSHOT_STALL_MS
    if (!isStalled || this.#certificateSources.size >= MAX_SNAPSHOT_CERTIFICATES) return []
    if (!this.#sources.values().some(({ id, finalized }) => finalized > 0 && !this.#certificateSources.has(id)))
      return []
    this.#open.clear()
    this.#wanted = [{ kind: 'checkpoint' }]
    this.#hasCertificate = false
    this.#waitingSince = now
    return [{ kind: 'restart' }]
  }

  /**
   * Returns `install` when all parts have arrived, `abandon` when the wait has been too long, and otherwise undefined.
   */
  #end(now: Millis): SnapshotEffect | undefined {
    if (this.#wanted.length + this.#open.size === 0) return { kind: 'install' }
    const after = (limitMs: number, reason: string): SnapshotEffect | undefined =>
      now - this.#waitingSince >= limitMs ? { kind: 'abandon', reason } : undefined
    if (this.#sources.size === 0) return after(this.#aloneMs, 'the node has no peers')
    if (!this.#sawCheckpoint) return after(CHECKPOINT_WAIT_MS, 'no peer has a finalized checkpoint')
    return after(SNAPSHOT_STALL_MS, 'no peer serves the snapshot')
  }

  /** Gives the next wanted parts to idle peers, the most reliable first. */
  #plan(now: Millis): SnapshotEffect[] {
    return [...this.#sources.values()]
      .filter(({ id, finalized, retryAt }) => finalized > 0 && retryAt <= now && !this.#open.has(id))
      .filter(({ id }) => this.#hasCertificate || !this.#certificateSources.has(id))
      .sort((a, b) => a.failures - b.failures || a.asked - b.asked || b.finalized - a.finalized)
      .slice(0, Math.min(this.#wanted.length, MAX_SNAPSHOT_REQUESTS - this.#open.size))
      .map(source => this.#request(source))
  }

  #request(source: Source): SnapshotEffect {
    const part = required(this.#wanted.shift(), 'the next wanted part')
    this.#open.set(source.id, part)
    source.asked++
    return { kind: 'request', peer: source.id, part }
  }
}
