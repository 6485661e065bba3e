// Downloads a snapshot from peers. The scheduler in node/sync/snapshot decides whom to ask for which part. This class
// sends the requests, stores verified headers, and hands the result to `onEnd`.
import { blockHash, type Chain, DecodeError, encodeHeader } from '../chain/index.ts'
import type { PeerId, Stack } from '../port/stack.ts'
import type { Store } from '../store/store.ts'
import type { Status } from '../sync/messages.ts'
import { type AssembledSnapshot, SnapshotAssembly, type SnapshotPart } from '../sync/snapshot/assembly.ts'
import { encodeSnapshotRequest } from '../sync/snapshot/messages.ts'
import { type SnapshotEffect, type SnapshotEvent, SnapshotScheduler } from '../sync/snapshot/scheduler.ts'
import { requestFailureOf } from './requests.ts'
import type { SyncerEvents, SyncerParts } from './syncer.ts'

const TICK_MS = 250
/** The most that a silent peer delays one part. */
const PART_TIMEOUT_MS = 5_000

export type SnapshotOutcome =
  | { readonly kind: 'assembled'; readonly snapshot: AssembledSnapshot }
  | { readonly kind: 'abandoned'; readonly reason: string }

export interface SnapshotSyncerParts extends Pick<SyncerParts, 'verify' | 'now'> {
  readonly stack: Pick<Stack, 'request'>
  readonly chain: Chain
  readonly store: Store
  /** How long to wait without any peer. */
  readonly aloneMs: number
  readonly events: Pick<SyncerEvents, 'onMisbehaviour' | 'onRequest' | 'onError'>
  /** Called once, unless the syncer is stopped before. */
  readonly onEnd: (outcome: SnapshotOutcome) => void
}

export class SnapshotSyncer {
  readonly #parts: SnapshotSyncerParts
  readonly #scheduler: SnapshotScheduler
  #assembly: SnapshotAssembly
  readonly #stopped = new AbortController()
  #timer: NodeJS.Timeout | undefined

  constructor(parts: SnapshotSyncerParts) {
    this.#parts = parts
    this.#scheduler = new SnapshotScheduler(parts.now(), parts.aloneMs)
    this.#assembly = new SnapshotAssembly(parts.chain, parts.verify)
  }

  start(): void {
    this.#timer = setInterval(() => this.#feed({ kind: 'tick' }), TICK_MS)
  }

  stop(): void {
    clearInterval(this.#timer)
    this.#stopped.abort()
  }

  onStatus(peer: PeerId, { finalized }: Pick<Status, 'finalized'>): void {
    this.#feed({ kind: 'status', peer, finalized: finalized.height })
  }

  onDisconnected(peer: PeerId): void {
    this.#feed({ kind: 'gone', peer })
  }

  #feed(event: SnapshotEvent): void {
    if (this.#stopped.signal.aborted) return
    for (const effect of this.#scheduler.step(event, this.#parts.now())) this.#run(effect)
  }

  #run(effect: SnapshotEffect): void {
    switch (effect.kind) {
      case 'request':
        this.#request(effect.peer, effect.part).catch(this.#parts.events.onError)
        break
      case 'restart':
        this.#assembly = new SnapshotAssembly(this.#parts.chain, this.#parts.verify)
        break
      case 'punish':
        this.#parts.events.onMisbehaviour(effect.peer, 'sync-wrong-snapshot')
        break
      case 'install':
        this.#end({ kind: 'assembled', snapshot: this.#assembly.result() })
        break
      case 'abandon':
        this.#end({ kind: 'abandoned', reason: effect.reason })
    }
  }

  #end(outcome: SnapshotOutcome): void {
    this.stop()
    this.#parts.onEnd(outcome)
  }

  async #request(peer: PeerId, part: SnapshotPart): Promise<void> {
    const assembly = this.#assembly
    const event = await this.#fetch(peer, part, assembly)
    if (assembly === this.#assembly) this.#feed(event)
  }

  /** Fetches and verifies one part, and returns the event for the scheduler. It rejects only if the store fails. */
  async #fetch(peer: PeerId, part: SnapshotPart, assembly: SnapshotAssembly): Promise<SnapshotEvent> {
    const { events, store } = this.#parts
    const answer = await this.#ask(peer, part).catch(requestFailureOf)
    if (typeof answer === 'string') {
      events.onRequest('snapshot', answer)
      return { kind: answer === 'malformed' ? 'refuted' : 'unserved', peer }
    }
    const verified = await assembly.add(part, answer).catch(error => {
      if (!(error instanceof DecodeError)) throw error
    })
    events.onRequest('snapshot', verified ? 'answered' : 'malformed')
    if (!verified) return { kind: 'refuted', peer }
    const { next, headers } = verified
    if (headers && !this.#stopped.signal.aborted)
      await store.putHeaders(headers.map(header => ({ hash: blockHash(header.message), header: encodeHeader(header) })))
    return { kind: 'verified', peer, next }
  }

  async #ask(peer: PeerId, part: SnapshotPart): Promise<Uint8Array | 'refused'> {
    const options = { timeoutMs: PART_TIMEOUT_MS, signal: this.#stopped.signal }
    const frames = this.#parts.stack.request(peer, 'snapshot', encodeSnapshotRequest(part), options)
    const [answer] = await Array.fromAsync(frames)
    return answer ?? 'refused'
  }
}
