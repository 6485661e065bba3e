// Keeps the faults of a node's clock, CPU and disk (its *host*, see host.ts) in force, and reports what each has done.
// Each fault has a *lease*: it ends at its `endsAt` unless the runner renews it.
import type { HostCounters, HostFault, HostFaultStatus, HostReport } from '../../api/control/host-faults.ts'
import { LeaseKeeper } from '../../foundation/async/lease-keeper.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import { HttpError } from '../http/errors.ts'
import type { FaultHost, HostLease } from './host.ts'

/** At most this many faults are in force at one time. The counters of as many expired faults are kept. */
export const MAX_HOST_FAULTS = 16
/** A lease lasts a day at most, as for link rules, so that a forgotten fault ends. */
export const MAX_LEASE_MS = 24 * 3_600_000

/**
 * A renewal may be this late and still continue the fault's counters. A node under a CPU limit may get to handle it
 * only after the lease has expired.
 */
const LATE_RENEWAL_MS = 2_000

export interface HostListener {
  /** Called after a fault has begun, changed or ended. */
  onChange(id: string, change: 'applied' | 'replaced' | 'ended', inForce: readonly HostFault[]): void
  /** The host could not end a fault that has expired. */
  onError(error: unknown): void
}

/** Applies, renews and ends the faults of one host, one change at a time. */
export class HostLeases {
  readonly #host: Omit<FaultHost, 'time'>
  readonly #listener: HostListener
  readonly #leases = new LeaseKeeper<HostLease>({
    undo: lease => this.#remove(lease),
    inTurn: expire => this.#inTurn(expire),
    onError: error => this.#listener.onError(error),
    unref: true,
  })
  readonly #expired = new Map<string, { readonly lease: HostLease; readonly status: HostFaultStatus }>()
  #changing: Promise<unknown> = Promise.resolve()

  constructor(host: Omit<FaultHost, 'time'>, listener: HostListener) {
    this.#host = host
    this.#listener = listener
  }

  /** Continues the faults that the node's last process had when it exited. Never rejects. */
  start(): Promise<void> {
    return this.#inTurn(async () => {
      const left = (await this.#host.handOver?.(() => [...this.#expiredOfDisk(), ...this.#inForce])) ?? []
      if (left.length === 0) return
      const totals = await this.#host.counters()
      const lasting = left.filter(({ fault }) => fault.endsAt > Date.now())
      for (const lease of left) if (!lasting.includes(lease)) this.#keepCounters(lease, statusOf(lease, totals))
      await this.#host.apply(lasting.map(({ fault }) => fault))
      for (const lease of lasting) this.#leases.keep(lease.fault.id, lease, lease.fault.endsAt)
      for (const { fault } of lasting) this.#notify(fault.id, 'applied')
    }).catch(error => this.#listener.onError(error))
  }

  async report(withDiskCalls = false): Promise<HostReport> {
    const totals = await this.#host.counters()
    const faults = this.#inForce.map(lease => statusOf(lease, totals))
    const unsupported = await this.#host.unsupported()
    const diskCalls = withDiskCalls ? this.#host.diskCalls?.() : undefined
    return {
      faults,
      unsupported,
      ...(diskCalls && { diskCalls }),
      ...(this.#host.hasRunUnwatched?.() && { ranUnwatched: true }),
    }
  }

  /** Applies the fault, or renews the one with its id, whose counters continue. @throws HttpError with the reason */
  put(fault: HostFault): Promise<'applied' | 'replaced'> {
    return this.#inTurn(async () => {
      const { id, kind, endsAt } = fault
      const reason = kind === 'production' || kind === 'process' ? undefined : (await this.#host.unsupported())[kind]
      if (reason !== undefined) throw new HttpError('refused', reason, 'kind')
      const leftMs = endsAt - Date.now()
      if (leftMs <= 0) throw new HttpError('refused', `fault "${id}" ended ${-leftMs} ms ago`, 'endsAt')
      if (leftMs > MAX_LEASE_MS)
        throw new HttpError('refused', `fault "${id}" ends in ${leftMs} ms; at most 24 h are allowed`, 'endsAt')
      const known = this.#leases.get(id)
      if (!known && this.#inForce.length >= MAX_HOST_FAULTS)
        throw new HttpError('refused', `${MAX_HOST_FAULTS} faults are in force; end one first`, 'id')
      const expired = this.#expired.get(id)?.lease
      const renewed = expired && Date.now() - expired.fault.endsAt < LATE_RENEWAL_MS ? expired : undefined
      const begun = known ?? renewed ?? { since: Date.now(), before: await this.#host.counters() }
      await this.#host.apply([...this.#faultsWithout(id), fault]).catch((error: Error) => {
        throw new HttpError('refused', error.message)
      })
      this.#leases.keep(id, { ...begun, fault }, endsAt)
      this.#expired.delete(id)
      const change = known ? 'replaced' : 'applied'
      this.#notify(id, change)
      return change
    })
  }

  /** Ends the fault now and returns its counters, also if it has expired; undefined when none has that id. */
  end(id: string): Promise<HostFaultStatus | undefined> {
    return this.#inTurn(async () => {
      await this.#leases.end(id)
      const status = this.#expired.get(id)?.status
      // The next run of the experiment uses the same id.
      this.#expired.delete(id)
      return status
    })
  }

  /** Stops the timers. */
  stop(): void {
    this.#leases.stop()
  }

  get #inForce(): HostLease[] {
    return this.#leases.all.map(({ held }) => held)
  }

  /**
   * Returns the expired disk faults, whose counters are handed over too. A client may exit because of a failed write
   * after the fault has expired, but before the runner has read them.
   */
  #expiredOfDisk(): HostLease[] {
    return [...this.#expired.values()].map(({ lease }) => lease).filter(({ fault }) => fault.kind === 'disk')
  }

  #keepCounters(lease: HostLease, status: HostFaultStatus): void {
    this.#expired.set(lease.fault.id, { lease, status })
    dropOldest(this.#expired, MAX_HOST_FAULTS)
  }

  #faultsWithout(id?: string): HostFault[] {
    return this.#inForce.flatMap(({ fault }) => (fault.id === id ? [] : [fault]))
  }

  /** Lifts a fault whose lease has ended, and keeps its final counters. */
  async #remove(lease: HostLease): Promise<void> {
    const { id } = lease.fault
    await this.#host.apply(this.#faultsWithout()).finally(() => this.#notify(id, 'ended'))
    this.#keepCounters(lease, statusOf(lease, await this.#host.counters()))
  }

  #notify(id: string, change: 'applied' | 'replaced' | 'ended'): void {
    this.#listener.onChange(id, change, this.#faultsWithout())
  }

  /** Runs `change` after all earlier changes have ended. */
  #inTurn<T>(change: () => Promise<T>): Promise<T> {
    const done = this.#changing.then(change)
    this.#changing = done.catch(() => {})
    return done
  }
}

const statusOf = ({ fault, since, before }: HostLease, totals: HostCounters): HostFaultStatus => ({
  id: fault.id,
  since,
  delayedCalls: totals.delayedCalls - before.delayedCalls,
  failedCalls: totals.failedCalls - before.failedCalls,
  stoppedMs: totals.stoppedMs - before.stoppedMs,
  cpuMs: totals.cpuMs - before.cpuMs,
})
