// Undoes a fault when its lease ends, so that no fault depends on a living runner (ADR 3).
import { type AlarmOptions, alarmAt } from './alarm.ts'

interface KeeperOptions<Held> extends AlarmOptions {
  /** Undoes the fault. The keeper no longer lists it at that time. */
  undo(held: Held, key: string): unknown
  /** If `undo` fails, the keeper retries it after this time. By default it does not retry. */
  readonly retryMs?: number
  /**
   * Queues an expiry behind the owner's other changes. If one of those changes renews the lease, the expiry
   * does nothing.
   */
  inTurn?(expire: () => Promise<void>, key: string): Promise<void>
  /** Gets the error of an `undo` that no caller waits for. By default it is an unhandled rejection. */
  readonly onError?: (error: unknown) => void
}

interface Lease<Held> {
  readonly key: string
  readonly held: Held
  readonly until: number | undefined
}

/**
 * Keeps one lease for each key, and calls `undo` when a lease expires without a renewal. The code that owns the keeper
 * applies the faults and bounds their number. `Held` is the data that it needs to undo one fault.
 */
export class LeaseKeeper<Held = undefined> {
  readonly #options: KeeperOptions<Held>
  readonly #leases = new Map<string, Lease<Held> & { cancel?: () => void }>()
  #isStopped = false

  constructor(options: KeeperOptions<Held>) {
    this.#options = options
  }

  /** The leases in force, in the order in which they began. */
  get all(): Lease<Held>[] {
    return [...this.#leases.values()].map(({ key, held, until }) => ({ key, held, until }))
  }

  get(key: string): Held | undefined {
    return this.#leases.get(key)?.held
  }

  /**
   * Begins or renews a lease. `until` is a time of the keeper's clock in milliseconds. Without it, only `end` ends
   * the lease.
   */
  keep(key: string, held: Held, until?: number): void {
    const { inTurn = expire => expire(), onError } = this.#options
    const lease: Lease<Held> & { cancel?: () => void } = { key, held, until }
    this.#leases.get(key)?.cancel?.()
    this.#leases.set(key, lease)
    if (until === undefined || this.#isStopped) return
    const expire = async (): Promise<void> => {
      if (this.#leases.get(key) === lease) await this.end(key)
    }
    lease.cancel = alarmAt(until, () => void inTurn(expire, key).catch(onError), this.#options)
  }

  /** Calls `undo` immediately, and resolves with whether there was a lease. @throws the error of `undo` */
  async end(key: string): Promise<boolean> {
    const { undo, retryMs, now = Date.now } = this.#options
    const lease = this.#leases.get(key)
    if (!lease) return false
    this.forget(key)
    try {
      await undo(lease.held, key)
      return true
    } catch (error) {
      if (retryMs !== undefined && !this.#leases.has(key)) this.keep(key, lease.held, now() + retryMs)
      throw error
    }
  }

  /** Drops the lease of a fault that has ended in another way. */
  forget(key: string): void {
    this.#leases.get(key)?.cancel?.()
    this.#leases.delete(key)
  }

  /**
   * Stops all timers, so that no lease expires. The leases stay listed, so that the owner can end them or hand
   * them over.
   */
  stop(): void {
    this.#isStopped = true
    for (const { cancel } of this.#leases.values()) cancel?.()
  }
}
