// Acquires and renews the Lease. election.ts decides; this file has the requests and the clock.
// A leader that cannot renew in time stops writing. It goes on if the lease is then still its own, because a slow
// machine or API server is no reason for a restart. Once another process has had the lease, the signal of its term
// aborts, and it should exit. One write can still arrive late: the one that was being sent when the whole process was
// stopped. The API server cannot refuse it; the next leader sees the change and corrects it.

import { setTimeout as delay } from 'node:timers/promises'
import type { Api } from '../api.ts'
import { ifFound, isConflict, NotLeaderError } from '../api-error.ts'
import { collectionPath, type Lease, type ObjectName, objectPath, resources } from '../resource.ts'
import type { WriteGuard } from '../writer.ts'
import {
  afterWrite,
  decide,
  type Election,
  type ElectionTimes,
  electionTimes,
  type LeaseRecord,
  mayWrite,
  mayWriteUntil,
  newElection,
  observed,
  released,
  type SeenLease,
} from './election.ts'

/** This factor, which is client-go's, spreads the requests of followers. */
const JITTER = 1.2
/** Returns monotonic milliseconds. This clock must advance while the process is stopped (SIGSTOP). */
const now = (): number => performance.now()

export type LeaderNote =
  | { readonly kind: 'leading'; readonly transitions: number }
  | { readonly kind: 'following'; readonly holder: string }
  | { readonly kind: 'lapsed' }
  | { readonly kind: 'lost' }
  | { readonly kind: 'failed'; readonly message: string }

export interface LeaderOptions {
  readonly lease: ObjectName
  /** The name of this process: that of its pod, and a random part that makes it unique. */
  readonly identity: string
  readonly times?: ElectionTimes
  readonly onNote?: (note: LeaderNote) => void
  /**
   * Called when the time until which this process may write has changed, with a function that returns the
   * milliseconds left.
   */
  readonly onDeadline?: (leftMs: () => number) => void
}

/** What an operator needs of its election. */
export type Leadership = Pick<Leader, 'elected' | 'term' | 'isLeader' | 'check' | 'run' | 'release'>

export class Leader implements WriteGuard {
  readonly #api: Api
  readonly #options: LeaderOptions
  readonly #times: ElectionTimes
  readonly #term = new AbortController()
  readonly #elected = Promise.withResolvers<void>()
  #state: Election
  /** Aborts the writes in flight. It is present only while this process may write. */
  #writes: AbortController | undefined
  /** True from its election until the end of its term. */
  #leading = false
  #holder: string | undefined
  #watchdog: NodeJS.Timeout | undefined
  /** False after a failure: the lease must be read before the next write. */
  #fresh = false

  constructor(api: Api, options: LeaderOptions) {
    this.#api = api
    this.#options = options
    this.#times = options.times ?? electionTimes
    this.#state = newElection(options.identity, this.#times)
  }

  /** Resolves when this process leads. */
  get elected(): Promise<void> {
    return this.#elected.promise
  }

  /** Aborts when this process must never write again. */
  get term(): AbortSignal {
    return this.#term.signal
  }

  get isLeader(): boolean {
    return this.#leading && !this.#term.signal.aborted && mayWrite(this.#state, now())
  }

  /**
   * Returns the signal for a write, and must be called before each one. It reads the clock too, because after a pause
   * of the whole process, other code may run before the timer that stops the writes.
   * @throws NotLeaderError
   */
  check(): AbortSignal {
    this.#expire()
    if (this.#term.signal.aborted) throw this.#term.signal.reason
    if (!this.#writes) throw new NotLeaderError('this process does not lead')
    return this.#writes.signal
  }

  /**
   * Acquires the lease and renews it until the signal aborts or the lease is lost. Afterwards call `release` when all
   * writes are done.
   */
  async run(signal: AbortSignal): Promise<void> {
    const { onNote } = this.#options
    const until = AbortSignal.any([signal, this.#term.signal])
    const { retryMs, renewEveryMs = retryMs } = this.#times
    while (!until.aborted) {
      const began = now()
      try {
        await this.#step(until)
      } catch (error) {
        this.#fresh = false
        if (!until.aborted && !isConflict(error)) onNote?.({ kind: 'failed', message: (error as Error).message })
      }
      this.#expire()
      const pause = this.#writes ? began + renewEveryMs - now() : retryMs * (1 + (JITTER - 1) * Math.random())
      await delay(Math.max(0, pause), undefined, { signal: until }).catch(() => {})
    }
  }

  /** Releases the lease, so that another process can lead at once. Nothing may be written afterwards. */
  async release(): Promise<void> {
    const record = released(this.#state, new Date())
    const held = this.#leading
    this.#lose('this process released the lease')
    if (!held || !record || !this.#state.seen) return
    const signal = AbortSignal.timeout(this.#times.renewMs / 2)
    try {
      await this.#write(record, this.#state.seen, signal)
    } catch (error) {
      if (!isConflict(error)) throw error
      // A renewal that was in flight may have succeeded and changed the lease.
      const seen = await this.#read(signal)
      if (seen?.record.holderIdentity === this.#options.identity) await this.#write(record, seen, signal)
    }
  }

  /** Reads the lease if necessary, and then acquires it, renews it, or follows its holder. */
  async #step(signal: AbortSignal): Promise<void> {
    if (!this.#leading || !this.#fresh) {
      this.#state = observed(this.#state, await this.#read(signal), now())
      this.#fresh = true
      // Another process took the lease, so this one was paused for longer than it knew.
      if (this.#leading && this.#state.heldSince === undefined) return this.#lose()
    }
    const sentAt = now()
    this.#expire()
    const step = decide(this.#state, sentAt, new Date())
    if (step.kind === 'wait') return this.#follow(step.holder)
    const seen = await this.#write(step.record, this.#state.seen, signal)
    this.#expire()
    this.#state = afterWrite(this.#state, seen, sentAt, now())
    if (mayWrite(this.#state, now())) this.#lead()
  }

  /** Allows writes after a successful write of the lease, and sets a timer that stops them if no renewal follows. */
  #lead(): void {
    clearTimeout(this.#watchdog)
    this.#watchdog = setTimeout(() => this.#expire(), Math.max(0, mayWriteUntil(this.#state) - now()) + 1)
    this.#watchdog.unref()
    this.#options.onDeadline?.(() => mayWriteUntil(this.#state) - now())
    if (this.#writes || this.#term.signal.aborted) return
    this.#writes = new AbortController()
    this.#leading = true
    this.#options.onNote?.({ kind: 'leading', transitions: this.#state.seen?.record.leaseTransitions ?? 0 })
    this.#elected.resolve()
  }

  /** Aborts the writes when the last renewal is too old. */
  #expire(): void {
    if (!this.#writes || mayWrite(this.#state, now())) return
    this.#endWrites('the lease was not renewed in time')
    this.#options.onNote?.({ kind: 'lapsed' })
  }

  #endWrites(message: string): void {
    const writes = this.#writes
    this.#writes = undefined
    this.#options.onDeadline?.(() => -1)
    writes?.abort(new NotLeaderError(message))
  }

  #follow(holder: string): void {
    if (this.#holder === holder) return
    this.#holder = holder
    this.#options.onNote?.({ kind: 'following', holder })
  }

  /** Ends the term permanently, and aborts the writes in flight. */
  #lose(message = 'another process may lead now'): void {
    clearTimeout(this.#watchdog)
    if (this.#term.signal.aborted) return
    const was = this.#leading
    this.#leading = false
    this.#endWrites(message)
    this.#term.abort(new NotLeaderError(message))
    if (was) this.#options.onNote?.({ kind: 'lost' })
  }

  async #read(signal: AbortSignal): Promise<SeenLease | undefined> {
    const path = objectPath(resources.leases, this.#options.lease)
    return await ifFound(this.#api.send({ method: 'GET', path, signal, deadlineMs: this.#deadlineMs }).then(seenLease))
  }

  /** Writes the lease if it is still as `seen`. @throws ApiError with status 409 if it has changed. */
  async #write(record: LeaseRecord, seen: SeenLease | undefined, signal: AbortSignal): Promise<SeenLease> {
    const { lease } = this.#options
    const metadata = { ...lease, ...(seen && { resourceVersion: seen.resourceVersion }) }
    const { apiVersion, kind } = resources.leases
    const request = { body: { apiVersion, kind, metadata, spec: record }, signal, deadlineMs: this.#deadlineMs }
    const answer = seen
      ? await this.#api.send({ method: 'PUT', path: objectPath(resources.leases, lease), ...request })
      : await this.#api.send({ method: 'POST', path: collectionPath(resources.leases, lease.namespace), ...request })
    return seenLease(answer)
  }

  /** A request's deadline is short enough to leave time for a second request before the lease expires. */
  get #deadlineMs(): number {
    return Math.max(1, this.#times.renewMs / 2)
  }
}

function seenLease(answer: Record<string, unknown>): SeenLease {
  const { metadata, spec = {} } = answer as unknown as Lease
  const { holderIdentity, leaseDurationSeconds, acquireTime, renewTime, leaseTransitions } = spec
  return {
    resourceVersion: metadata.resourceVersion ?? '',
    record: {
      holderIdentity: holderIdentity ?? '',
      leaseDurationSeconds: leaseDurationSeconds ?? 0,
      acquireTime: acquireTime ?? '',
      renewTime: renewTime ?? '',
      leaseTransitions: leaseTransitions ?? 0,
    },
  }
}
