// Keeps a store equal to the API server's objects of one resource: by one list, then by watches that resume where the
// last one ended. It notices a dead connection within a minute, because every stream ends after WATCH_SECONDS or is
// ended after a grace period. `silentMs` is the time since the last answer.
import { setTimeout as delay } from 'node:timers/promises'
import type { Api, Selection, WatchEvent } from '../api.ts'
import { ApiError, ConnectionError, isGone } from '../api-error.ts'
import { type ApiResource, type KubeObject, keyOf } from '../resource.ts'
import { type InformerStep, initialStanding, planRetry, SHORT_WATCH_MS, type StreamResult } from './informer-plan.ts'
import { isOlderVersion } from './resource-version.ts'
import { type IndexBy, ObjectStore, type ReadStore } from './store.ts'

const PAGE_SIZE = 500
/**
 * Watches are short, so that a dead connection is noticed, and because proxies cut at 60 s. The server sends a bookmark
 * before the end.
 */
export const WATCH_SECONDS = 45
/** A stream that lasts this much longer counts as dead. Together with WATCH_SECONDS, that is less than a minute. */
export const WATCH_GRACE_MS = 8_000
/** An informer without an answer for so long is not healthy. */
export const DEAF_AFTER_MS = 60_000
/** A list whose later pages have expired is restarted at most so often before it counts as failed. */
const MAX_PAGE_RESTARTS = 3

export type StoreChange<T> =
  | { readonly kind: 'added'; readonly object: T }
  | { readonly kind: 'updated'; readonly object: T; readonly before: T }
  | { readonly kind: 'deleted'; readonly object: T }

/** What an informer reports for metrics and logs. */
export type InformerNote =
  | { readonly kind: 'listed'; readonly objects: number }
  | { readonly kind: 'watching'; readonly resourceVersion: string }
  | { readonly kind: 'broke'; readonly reason: string; readonly next: 'list' | 'watch'; readonly delayMs: number }

export interface InformerOptions<T extends KubeObject> {
  readonly selection?: Selection
  readonly indexes?: Readonly<Record<string, IndexBy<T>>>
  /** Called for every change, in order. Must not throw. */
  readonly onChange?: (change: StoreChange<T>) => void
  readonly onNote?: (note: InformerNote) => void
  /** Removes unneeded fields before an object is stored; `managedFields` are always removed. */
  readonly trim?: (object: T) => T
  /** Returns monotonic milliseconds. */
  readonly now?: () => number
  readonly pageSize?: number
  readonly watchSeconds?: number
  readonly watchGraceMs?: number
}

export class Informer<T extends KubeObject> {
  readonly resource: ApiResource<T>
  readonly #api: Api
  readonly #options: InformerOptions<T>
  readonly #store: ObjectStore<T>
  readonly #now: () => number
  readonly #synced = Promise.withResolvers<void>()
  readonly #settled = Promise.withResolvers<void>()
  #hasSynced = false
  /** The newest known version, at which the next watch begins. */
  #cursor = ''
  #contactAt: number
  #problem: string | undefined
  #run: Promise<void> | undefined

  constructor(api: Api, resource: ApiResource<T>, options: InformerOptions<T> = {}) {
    this.#api = api
    this.resource = resource
    this.#options = options
    this.#store = new ObjectStore<T>(options.indexes)
    this.#now = options.now ?? (() => performance.now())
    this.#contactAt = this.#now()
  }

  get store(): ReadStore<T> {
    return this.#store
  }

  /** Whether the first list has arrived. */
  get hasSynced(): boolean {
    return this.#hasSynced
  }

  /** The name for people and metrics: `pods`, or `lab/pods` for a single namespace. */
  get name(): string {
    const { namespace } = this.#options.selection ?? {}
    return namespace ? `${namespace}/${this.resource.plural}` : this.resource.plural
  }

  /** The server's last refusal since the last successful list or watch. */
  get problem(): string | undefined {
    return this.#problem
  }

  /** Milliseconds since the server's last answer, which may be a refusal. */
  get silentMs(): number {
    return this.#now() - this.#contactAt
  }

  /** Resolves with the first list; never rejects. */
  get synced(): Promise<void> {
    return this.#synced.promise
  }

  /** Resolves with the first list or the first refusal; never rejects. */
  get settled(): Promise<void> {
    return this.#settled.promise
  }

  /** Runs until the signal aborts; resolves when all connections are closed. */
  run(signal: AbortSignal): Promise<void> {
    this.#run ??= this.#loop(signal)
    return this.#run
  }

  async #loop(signal: AbortSignal): Promise<void> {
    let next: InformerStep = { standing: initialStanding, action: 'list', delayMs: 0, acceptOlder: false }
    while (!signal.aborted) {
      const watching = next.action === 'watch'
      const started = this.#now()
      let progressed = false
      let openedAt = Number.POSITIVE_INFINITY
      let outcome: StreamResult
      try {
        outcome = watching
          ? await this.#watch(signal, {
              onOpen: () => {
                openedAt = this.#now()
              },
              onProgress: () => {
                progressed = true
              },
            })
          : await this.#list(next.acceptOlder, signal)
      } catch (error) {
        if (signal.aborted) return
        // Proxies cut idle streams, so a stream that lasted counts as successful.
        outcome = failure(error, progressed || this.#now() - openedAt >= SHORT_WATCH_MS)
        if (error instanceof ApiError) this.#noteRefusal(error, watching)
      }
      next = planRetry(next.standing, outcome, watching, Math.random)
      if (outcome.kind !== 'listed' && !(outcome.kind === 'ended' && next.delayMs === 0)) {
        const reason = outcome.kind === 'failed' ? outcome.reason : outcome.kind
        this.#options.onNote?.({ kind: 'broke', reason, next: next.action, delayMs: Math.round(next.delayMs) })
      }
      // Ensures a pause between requests, whatever the plan says.
      const pause = Math.max(next.delayMs, outcome.kind === 'ended' && this.#now() - started < 10 ? 10 : 0)
      if (pause > 0) await delay(pause, undefined, { signal, ref: false }).catch(() => {})
    }
  }

  /** Records an error answer of the server, which also shows that the connection works. */
  #noteRefusal({ status, message }: ApiError, watching: boolean): void {
    this.#contactAt = this.#now()
    if (status === 410 || status === 429) return
    this.#problem = message
    if (status === 403 || status === 404) this.#settled.resolve()
    // The resource definition was removed, and all its objects with it.
    if (status === 404 && !watching) for (const key of this.#store.keys()) this.#remove(key)
  }

  /**
   * Replaces the store's content with a new list. A list that is older than the store counts only with `acceptOlder`.
   */
  async #list(acceptOlder: boolean, signal: AbortSignal): Promise<StreamResult> {
    const { items, resourceVersion } = await this.#fetchAllPages(signal)
    this.#contactAt = this.#now()
    if (isOlderVersion(resourceVersion, this.#cursor) && !acceptOlder) return { kind: 'stale list' }
    const current = new Set(items.map(({ metadata }) => keyOf(metadata)))
    this.#cursor = resourceVersion
    for (const item of items) this.#put(item)
    for (const key of this.#store.keys()) if (!current.has(key)) this.#remove(key)
    this.#hasSynced = true
    this.#problem = undefined
    this.#synced.resolve()
    this.#settled.resolve()
    this.#options.onNote?.({ kind: 'listed', objects: items.length })
    return { kind: 'listed' }
  }

  async #fetchAllPages(signal: AbortSignal): Promise<{ items: T[]; resourceVersion: string }> {
    const { selection = {}, pageSize = PAGE_SIZE } = this.#options
    for (let restarts = 0; ; restarts++) {
      try {
        const items: T[] = []
        let page = await this.#api.page(this.resource, selection, pageSize, undefined, signal)
        items.push(...page.items)
        while (page.continue) {
          page = await this.#api.page(this.resource, selection, pageSize, page.continue, signal)
          items.push(...page.items)
          this.#contactAt = this.#now()
        }
        return { items, resourceVersion: page.resourceVersion }
      } catch (error) {
        if (!isGone(error) || restarts >= MAX_PAGE_RESTARTS) throw error
      }
    }
  }

  /** Applies the events of one watch to the store, until the server ends it or an event comes out of order. */
  async #watch(signal: AbortSignal, on: { onOpen: () => void; onProgress: () => void }): Promise<StreamResult> {
    const { selection = {}, watchSeconds = WATCH_SECONDS, watchGraceMs = WATCH_GRACE_MS, onNote } = this.#options
    // Spreads the requests of informers that start together.
    const timeoutSeconds = Math.max(1, Math.round(watchSeconds * (1 - 0.2 * Math.random())))
    const started = this.#now()
    const stop = new AbortController()
    let disordered = false
    try {
      await this.#api.watch(this.resource, selection, {
        resourceVersion: this.#cursor,
        timeoutSeconds,
        deadlineMs: timeoutSeconds * 1_000 + watchGraceMs,
        signal: AbortSignal.any([signal, stop.signal]),
        onOpen: () => {
          this.#contactAt = this.#now()
          this.#problem = undefined
          on.onOpen()
          onNote?.({ kind: 'watching', resourceVersion: this.#cursor })
        },
        onEvent: event => {
          this.#contactAt = this.#now()
          if (disordered) return
          if (this.#applyEvent(event)) return on.onProgress()
          disordered = true
          stop.abort()
        },
      })
    } catch (error) {
      if (!disordered) throw error
    }
    if (disordered) return { kind: 'disordered' }
    this.#contactAt = this.#now()
    return { kind: 'ended', lastedMs: this.#now() - started }
  }

  /** Applies the event to the store. Returns false if it is older than the event before it. */
  #applyEvent(event: WatchEvent<T>): boolean {
    const version = event.type === 'BOOKMARK' ? event.resourceVersion : event.object.metadata.resourceVersion
    if (version === undefined || isOlderVersion(version, this.#cursor)) return false
    if (event.type === 'DELETED') this.#remove(keyOf(event.object.metadata), event.object)
    else if (event.type !== 'BOOKMARK') this.#put(event.object)
    this.#cursor = version
    return true
  }

  /** Stores the object and reports the change, unless this version is already stored. */
  #put(object: T): void {
    const trimmed = (this.#options.trim ?? (same => same))(withoutManagedFields(object))
    const before = this.#store.get(keyOf(object.metadata))
    if (before && before.metadata.resourceVersion === object.metadata.resourceVersion) return
    this.#store.set(trimmed)
    const { onChange } = this.#options
    if (before && before.metadata.uid === object.metadata.uid) onChange?.({ kind: 'updated', object: trimmed, before })
    else {
      // Another uid means another object of the same name: the deletion of the old one was missed.
      if (before) onChange?.({ kind: 'deleted', object: before })
      onChange?.({ kind: 'added', object: trimmed })
    }
  }

  #remove(key: string, last?: T): void {
    const before = this.#store.delete(key)
    if (before) this.#options.onChange?.({ kind: 'deleted', object: last ?? before })
  }
}

function withoutManagedFields<T extends KubeObject>(object: T): T {
  if (!object.metadata.managedFields) return object
  const { managedFields: _, ...metadata } = object.metadata
  return { ...object, metadata }
}

function failure(error: unknown, progressed: boolean): StreamResult {
  if (error instanceof ApiError) {
    const { status, reason, retryAfterMs } = error
    return { kind: 'failed', status, reason: reason || String(status), retryAfterMs, progressed }
  }
  const reason = error instanceof ConnectionError ? 'connection' : String(error)
  return { kind: 'failed', status: 0, reason, progressed }
}
