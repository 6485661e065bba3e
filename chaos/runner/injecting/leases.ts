// Injects a fault into one node under a lease, and lifts it again. fault.ts decides when.

import { pause } from '../../../foundation/async/pause.ts'
import type { FaultActuator, Leased, LeaseTerms } from '../../faults/fault-run.ts'
import { ALLOWANCE_MS } from '../../model/run-length.ts'
import type { ActuatorContext } from './actuator-context.ts'

/** Injection fails when a node has not accepted its row within this time. */
const INJECT_TIMEOUT_MS = 3_000
/** Shorter, for nodes that another fault has stopped and that do not answer: they are retried. */
const STOPPED_TIMEOUT_MS = 1_000
const RETRY_MS = 200

export function leasedActuator<Item extends Leased, Status>(
  { store, item, counted = () => {}, revive = async () => {}, ...terms }: LeaseTerms<Item, Status>,
  {
    id,
    now,
    target,
    isStopped,
    isKeptStopped,
    isDown,
    isGone,
  }: Pick<ActuatorContext, 'id' | 'now' | 'target' | 'isStopped' | 'isKeptStopped' | 'isDown' | 'isGone'>,
): FaultActuator {
  const lifting = new AbortController()
  // Faults must be lifted even when the run was aborted.
  const always = new AbortController().signal
  /** By node, the latest end of the fault's lease: after that it need not be lifted. */
  const lapses = new Map<string, number>()
  /** Lifting waits for these: a row must not arrive after its removal. */
  const renewals = new Map<string, Promise<void>>()
  /** For nodes that were stopped when the fault began: whether they accepted it later. */
  const late = new Map<string, Promise<boolean>>()
  const put = async (node: string, until: number, signal: AbortSignal, timeoutMs: number): Promise<void> => {
    const leased = item(node, Math.ceil(until))
    lapses.set(node, Math.max(lapses.get(node) ?? 0, Math.min(until, leased.endsAt)))
    const status = await store.put(node, leased, { signal, timeoutMs })
    if (status) counted(node, status)
  }
  const putWhenBack = async (node: string): Promise<boolean> => {
    while (!lifting.signal.aborted) {
      try {
        await put(node, lapses.get(node) ?? now(), lifting.signal, STOPPED_TIMEOUT_MS)
        return true
      } catch {
        await pause(RETRY_MS, lifting.signal)
      }
    }
    return false
  }
  const end = async (node: string, liftedAt: number): Promise<void> => {
    // A node that was stopped for the whole time had no traffic to act on.
    if ((await late.get(node)) === false && isStopped(node) && target.fidelity !== 'commands') return
    // The row of a node that does not answer ends with its lease: there is no need to retry after that.
    // No packet of a node that is down waits for it, so the heal must not either. Only a net agent can answer for it.
    while (!isDown(node) || target.fidelity !== 'userspace') {
      try {
        const status = await store.end(node, id, { signal: always, liftedAt })
        if (status) counted(node, status)
        return
      } catch {
        // A node that only the end of its lease sets free needs time to report its counters.
        const left = (lapses.get(node) ?? 0) + (terms.endsWithLease ? ALLOWANCE_MS : 0) - now()
        if (left <= 0 || isGone() || isDown(node)) return
        await revive(node)
        await pause(Math.min(RETRY_MS, left), always)
      }
    }
  }
  return {
    ...terms,
    inject: async (node, until) => {
      // The judge takes the fault for in force from now on. So wait for a node that may be running, and for the kernel in any case.
      const wasStopped = isStopped(node)
      if (!wasStopped || !isKeptStopped(node) || target.fidelity === 'kernel') {
        try {
          await put(node, until, always, wasStopped ? STOPPED_TIMEOUT_MS : INJECT_TIMEOUT_MS)
          return undefined
        } catch (error) {
          if (!wasStopped && !isStopped(node)) throw error
        }
      }
      lapses.set(node, until)
      late.set(node, putWhenBack(node))
      return undefined
    },
    renew: async (node, until) => {
      // One at a time for each node: an answer may take longer than the renewal interval.
      if (lifting.signal.aborted || renewals.has(node)) return
      const renewal = put(node, until, lifting.signal, INJECT_TIMEOUT_MS)
        .catch(() => {})
        .finally(() => renewals.delete(node))
      renewals.set(node, renewal)
      await renewal
    },
    lift: async node => {
      const liftedAt = now()
      lifting.abort()
      await renewals.get(node)
      await end(node, liftedAt)
      await revive(node)
    },
  }
}
