// Keeps a fault that lasts until the end of the run in force, however long the run takes. Its first lease ends at the
// planned end of the run, and the runner renews it from there. So the fault still ends if the runner dies.
//
// A *lease* is the time for which a node keeps a fault unless the runner renews it.

import { pause } from '../../../foundation/async/pause.ts'
import type { FaultActuator } from '../../faults/fault-run.ts'
import { ALLOWANCE_MS, RENEW_MS } from '../../model/run-length.ts'
import type { ActuatorContext } from './actuator-context.ts'

/**
 * This lease is longer than the usual one, because a lapse cannot be repaired: a killed node would start again, and a
 * second kill would be another fault. The lease is renewed when half of this time is left.
 */
const LASTING_LEASE_MS = 60_000

type LeaseContext = Pick<ActuatorContext, 'window' | 'report' | 'now'>

export class LastingLeases {
  readonly #act: FaultActuator
  readonly #context: LeaseContext
  readonly #lease: { readonly lastsMs: number; readonly renewMs: number }
  readonly #over = new AbortController()
  readonly #renewals: Promise<void>[] = []
  /**
   * Maps each node to the end of the lease that it has confirmed. The earliest becomes the window's `plannedEnd`. If
   * the run goes on beyond that time, the judge knows that a node may have lost the fault.
   */
  readonly #ends = new Map<string, number>()

  constructor(act: FaultActuator, context: LeaseContext, lease = { lastsMs: LASTING_LEASE_MS, renewMs: RENEW_MS }) {
    this.#lease = lease
    this.#act = act
    this.#context = context
  }

  /** Returns the end of a lease that begins now. */
  nextEnd(): number {
    const { window, now } = this.#context
    return Math.max(window.plannedEnd, now() + this.#lease.lastsMs)
  }

  /** Begins to renew the lease of a node that has just got the fault until `end`. */
  keep(node: string, end: number): void {
    this.#renewals.push(this.#renew(node, end))
  }

  /** Resolves when no renewal is under way any more. */
  async stop(): Promise<void> {
    this.#over.abort()
    await Promise.all(this.#renewals)
  }

  /** Renews the node's lease each time shortly before it ends, until `stop` is called or the lease has lapsed. */
  async #renew(node: string, firstEnd: number): Promise<void> {
    const { prolong } = this.#act
    const { window, report, now } = this.#context
    const { lastsMs, renewMs } = this.#lease
    const { signal } = this.#over
    // If the node took long to shut down, `firstEnd` may have passed already. The lease has not lapsed, because the
    // time of the shutdown was added to it, so there is still time for a renewal.
    let end = Math.max(firstEnd, now() + renewMs)
    while (prolong && !signal.aborted) {
      this.#ends.set(node, end)
      const plannedEnd = Math.min(...this.#ends.values())
      if (plannedEnd > window.plannedEnd) report({ plannedEnd })
      await pause(end - lastsMs / 2 - now(), signal)
      if (signal.aborted || now() > end) return
      const next = now() + lastsMs
      try {
        await prolong(node, next + ALLOWANCE_MS)
        // The old lease may have ended before the new one arrived.
        if (now() > end) return
        end = next
      } catch {
        await pause(renewMs, signal)
      }
    }
  }
}
