// Runs a reconcile function on the keys of a work queue, with a bounded number of workers and with retries, as
// controller-runtime does. A key is the `namespace/name` of an object.
import { isTerminal, NotLeaderError } from './api-error.ts'
import type { RuntimeMetrics } from './metrics.ts'
import { QueueState } from './queue-state.ts'

/** A key is retried after this time if its writes were refused because the lease had lapsed. */
const LAPSED_RETRY_MS = 2_000
/** By default, this many keys are processed at the same time. */
const DEFAULT_CONCURRENCY = 4
/** A reconciliation that takes longer is aborted; otherwise one lost answer could block its key forever. */
const RECONCILE_TIMEOUT_MS = 120_000

export interface ReconcileResult {
  /** When to reconcile again without an event. */
  readonly requeueAfterMs?: number | undefined
}

export interface ControllerOptions {
  readonly name: string
  /**
   * Brings the state nearer to the object's spec. Errors are retried with backoff, except for terminal ones. The signal
   * aborts if the reconciliation takes too long, but not when the process shuts down.
   */
  readonly reconcile: (key: string, signal: AbortSignal) => Promise<ReconcileResult>
  readonly metrics: RuntimeMetrics
  readonly onError?: (key: string, error: unknown, retryInMs: number | undefined) => void
  readonly concurrency?: number
  /**
   * Whether the key needs few writes. One worker takes only such keys, so that they do not wait for many large ones.
   */
  readonly isSmall?: (key: string) => boolean
}

export class Controller {
  readonly name: string
  readonly #options: ControllerOptions
  readonly #queue: QueueState
  readonly #running = new Set<Promise<void>>()
  /** The number of keys in progress that are not small. */
  #large = 0
  #signal: AbortSignal | undefined
  #timer: NodeJS.Timeout | undefined
  #timerDue = Number.POSITIVE_INFINITY

  constructor(options: ControllerOptions) {
    this.name = options.name
    this.#options = options
    this.#queue = new QueueState(undefined, options.isSmall)
    options.metrics.maxConcurrent.set({ controller: this.name }, options.concurrency ?? DEFAULT_CONCURRENCY)
  }

  /** Queues the key. It may be called before `run`, and has no effect after `run` has ended. */
  add(key: string): void {
    if (this.#queue.add(key, performance.now())) this.#options.metrics.queueAdds.inc({ name: this.name })
    this.#dispatch()
  }

  /** Adds the key after the delay, or earlier if an earlier call said so. */
  addAfter(key: string, delayMs: number): void {
    this.#queue.addAt(key, performance.now() + delayMs)
    this.#dispatch()
  }

  /** Processes keys until the signal aborts, then finishes those it has begun. */
  async run(signal: AbortSignal): Promise<void> {
    if (this.#signal) throw new Error(`controller ${this.name} is already running`)
    this.#signal = signal
    this.#dispatch()
    if (!signal.aborted) await new Promise(resolve => signal.addEventListener('abort', resolve, { once: true }))
    clearTimeout(this.#timer)
    while (this.#running.size > 0) await Promise.all(this.#running)
  }

  /** Sets the gauges that change with time. Call it before a scrape. */
  observe(): void {
    const { metrics } = this.#options
    const times = [...this.#queue.working.values()].map(since => (performance.now() - since) / 1_000)
    metrics.queueDepth.set({ name: this.name }, this.#queue.depth)
    metrics.activeWorkers.set({ controller: this.name }, times.length)
    metrics.unfinishedSeconds.set(
      { name: this.name },
      times.reduce((sum, time) => sum + time, 0),
    )
    metrics.longestSeconds.set({ name: this.name }, Math.max(0, ...times))
  }

  /** Queues the keys that are due, and starts a reconciliation for as many keys as there are free workers. */
  #dispatch(): void {
    const { concurrency = DEFAULT_CONCURRENCY, isSmall = () => true, metrics } = this.#options
    if (!this.#signal || this.#signal.aborted) return
    const added = this.#queue.wake(performance.now())
    if (added > 0) metrics.queueAdds.inc({ name: this.name }, added)
    while (this.#running.size < concurrency) {
      const isReserved = concurrency > 1 && this.#large >= concurrency - 1
      const taken = this.#queue.take(performance.now(), isReserved)
      if (!taken) break
      metrics.queueSeconds.observe({ name: this.name }, taken.waitedMs / 1_000)
      const large = isSmall(taken.key) ? 0 : 1
      this.#large += large
      const work = this.#reconcileKey(taken.key, this.#signal).finally(() => {
        this.#large -= large
        this.#running.delete(work)
        this.#dispatch()
      })
      this.#running.add(work)
    }
    this.#setTimer()
  }

  /** Sets the timer for the next delayed key. */
  #setTimer(): void {
    const due = this.#queue.nextDue ?? Number.POSITIVE_INFINITY
    if (due === this.#timerDue && this.#timer) return
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#timerDue = due
    if (due === Number.POSITIVE_INFINITY) return
    // setTimeout may fire a little early by this clock, and fires at once for more than 2^31 ms.
    const inMs = Math.min(2 ** 31 - 1, Math.max(0, Math.ceil(due - performance.now())))
    this.#timer = setTimeout(() => {
      this.#timer = undefined
      this.#dispatch()
    }, inMs)
  }

  /** Reconciles one key, schedules its requeue or retry, and updates the metrics. `signal` means a shutdown. */
  async #reconcileKey(key: string, signal: AbortSignal): Promise<void> {
    const { metrics, reconcile, onError } = this.#options
    const controller = this.name
    const started = performance.now()
    const late = new AbortController()
    const timer = setTimeout(
      () => late.abort(new Error(`reconciliation of ${key} took longer than ${RECONCILE_TIMEOUT_MS} ms`)),
      RECONCILE_TIMEOUT_MS,
    )
    try {
      const { requeueAfterMs } = await reconcile(key, late.signal)
      this.#queue.forget(key)
      if (requeueAfterMs !== undefined) this.#queue.addAt(key, performance.now() + requeueAfterMs)
      metrics.reconciles.inc({ controller, result: requeueAfterMs === undefined ? 'success' : 'requeue_after' })
    } catch (error) {
      // The new leader does the work, and an abort at the end of the process is not a failure.
      if (signal.aborted) return
      // The key is kept, because this process may get its lease back.
      if (error instanceof NotLeaderError) return void this.#queue.addAt(key, performance.now() + LAPSED_RETRY_MS)
      metrics.reconciles.inc({ controller, result: 'error' })
      metrics.reconcileErrors.inc({ controller })
      if (isTerminal(error)) {
        this.#queue.forget(key)
        metrics.terminalErrors.inc({ controller })
        onError?.(key, error, undefined)
      } else {
        const pause = this.#queue.retry(key, performance.now(), Math.random)
        metrics.queueRetries.inc({ name: controller })
        onError?.(key, error, pause)
      }
    } finally {
      clearTimeout(timer)
      this.#queue.done(key, performance.now())
      const seconds = (performance.now() - started) / 1_000
      metrics.reconcileSeconds.observe({ controller }, seconds)
      metrics.workSeconds.observe({ name: controller }, seconds)
    }
  }
}
