// Replaces main-event and the global classes for events, as far as libp2p uses them. Node's classes cost several times
// as much time and memory, and libp2p has a target for each stream and an event for each read.
import { required } from '../../foundation/required.ts'

export type EventHandler = ((event: PlainEvent) => void) | { handleEvent(event: PlainEvent): void }

interface Registration {
  readonly type: string
  readonly listener: EventHandler
  readonly once: boolean
  isRemoved: boolean
}

export class PlainEvent {
  readonly type: string
  readonly detail: unknown
  target: unknown = null

  constructor(type: string, init?: { readonly detail?: unknown }) {
    this.type = type
    this.detail = init?.detail ?? null
  }
}

export class TypedEventEmitter {
  /** The list is replaced at each change, so that a dispatch does not reach listeners that are added during it. */
  #registrations: readonly Registration[] = []

  listenerCount(type: string): number {
    let count = 0
    for (const registration of this.#registrations) if (registration.type === type) count++
    return count
  }

  addEventListener(
    type: string,
    listener: EventHandler,
    { once = false, signal }: { once?: boolean; signal?: AbortSignal } = {},
  ): void {
    if (signal?.aborted || this.#indexOf(type, listener) >= 0) return
    this.#registrations = this.#registrations.toSpliced(this.#registrations.length, 0, {
      type,
      listener,
      once,
      isRemoved: false,
    })
    signal?.addEventListener('abort', () => this.removeEventListener(type, listener))
  }

  removeEventListener(type: string, listener: EventHandler): void {
    const index = this.#indexOf(type, listener)
    if (index < 0) return
    required(this.#registrations[index], 'listener', index).isRemoved = true
    this.#registrations = this.#registrations.toSpliced(index, 1)
  }

  dispatchEvent(event: PlainEvent): boolean {
    const dispatched = event.type
    event.target = this
    for (const { type, listener, once, isRemoved } of this.#registrations) {
      if (type !== dispatched || isRemoved) continue
      if (once) this.removeEventListener(type, listener)
      notify(listener, event)
    }
    return true
  }

  safeDispatchEvent(type: string, init?: { readonly detail?: unknown }): boolean {
    return this.dispatchEvent(new PlainEvent(type, init))
  }

  #indexOf(type: string, listener: EventHandler): number {
    return this.#registrations.findIndex(each => each.listener === listener && each.type === type)
  }
}

/** Does nothing, because neither these event targets nor the abort signals limit their number of listeners. */
export const setMaxListeners = (): void => {}

export function notify(listener: EventHandler, event: PlainEvent): void {
  try {
    if (typeof listener === 'function') listener(event)
    else listener.handleEvent(event)
  } catch (error) {
    // As in Node, the caller does not see the error, and it ends the process.
    void Promise.reject(error)
  }
}
