// Replaces the globals AbortController and AbortSignal. Node's keep weak references and finalizers, which the garbage
// collector pays for, and libp2p makes several signals for each stream.
import { type EventHandler, notify, PlainEvent } from './events.ts'

const aborted = new DOMException('This operation was aborted', 'AbortError')
const timedOut = new DOMException('The operation was aborted due to timeout', 'TimeoutError')
const abort = Symbol('abort')

export class PlainAbortSignal {
  aborted = false
  reason: unknown
  #listeners: Set<EventHandler> | undefined
  /** The signals that `any` made from this one and that have not aborted. They are kept as long as this signal is. */
  #dependents: Set<PlainAbortSignal> | undefined
  #sources: readonly PlainAbortSignal[] | undefined

  static abort(reason: unknown = aborted): PlainAbortSignal {
    const signal = new PlainAbortSignal()
    signal[abort](reason)
    return signal
  }

  static timeout(ms: number): PlainAbortSignal {
    const signal = new PlainAbortSignal()
    setTimeout(() => signal[abort](timedOut), ms)
    return signal
  }

  static any(sources: readonly PlainAbortSignal[]): PlainAbortSignal {
    const first = sources.find(source => source.aborted)
    if (first) return PlainAbortSignal.abort(first.reason)
    const signal = new PlainAbortSignal()
    signal.#sources = sources
    for (const source of sources) source.#dependents = (source.#dependents ?? new Set()).add(signal)
    return signal
  }

  throwIfAborted(): void {
    if (this.aborted) throw this.reason
  }

  addEventListener(type: 'abort', listener: EventHandler, options?: { readonly signal?: PlainAbortSignal }): void {
    if (options?.signal?.aborted) return
    this.#listeners = (this.#listeners ?? new Set()).add(listener)
    options?.signal?.addEventListener(type, () => this.removeEventListener(type, listener))
  }

  removeEventListener(_type: 'abort', listener: EventHandler): void {
    if (this.#listeners?.delete(listener) && this.#listeners.size === 0) this.#listeners = undefined
  }

  /** `setMaxListeners` of node:events calls this. There is no limit. */
  setMaxListeners(): void {}

  /** As the DOM standard says, all dependent signals have aborted before the first listener runs. */
  [abort](reason: unknown): void {
    if (this.aborted) return
    const signals: PlainAbortSignal[] = []
    this.#mark(reason, signals)
    for (const signal of signals) signal.#dispatch()
  }

  #mark(reason: unknown, marked: PlainAbortSignal[]): void {
    this.aborted = true
    this.reason = reason
    marked.push(this)
    if (this.#sources) for (const source of this.#sources) source.#dependents?.delete(this)
    if (this.#dependents) for (const dependent of this.#dependents) dependent.#mark(reason, marked)
  }

  #dispatch(): void {
    if (!this.#listeners) return
    const event = new PlainEvent('abort')
    event.target = this
    for (const listener of [...this.#listeners]) if (this.#listeners?.has(listener)) notify(listener, event)
    this.#listeners = undefined
  }
}

export class PlainAbortController {
  readonly signal = new PlainAbortSignal()

  abort(reason: unknown = aborted): void {
    this.signal[abort](reason)
  }
}
