// Injects a fault into a node under a lease, and lifts it again. A lease is an end time at which the node removes the
// fault by itself, unless the runner has renewed it. fault.ts decides when all this happens.

import { pause } from '../../../foundation/async/pause.ts'
import type { FaultActuator, Leased, LeaseTerms } from '../../faults/fault-run.ts'
import { ALLOWANCE_MS } from '../../model/run-length.ts'
import type { ActuatorContext } from './actuator-context.ts'

/** The injection fails if a node has not accepted the fault within this time. */
const INJECT_TIMEOUT_MS = 3_000
/** A node that another fault has stopped gets a shorter timeout, because the request is retried anyway. */
const STOPPED_TIMEOUT_MS = 1_000
const RETRY_MS = 200

/** Returns an actuator that puts an item into each node's store under a lease. */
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
): FaultActuator & Required<Pick<FaultActuator, 'renew'>> {
  const lifting = new AbortController()
  // Faults must be lifted even when the run was aborted.
  const always = new AbortController().signal
  /** Maps each node to the latest end of its lease, after which the fault need not be lifted. */
  const lapses = new Map<string, number>()
  /** Lifting waits for these renewals, so that none arrives after the removal. */
  const renewals = new Map<string, Promise<void>>()
  /** For each node that was stopped when the fault began, this resolves with whether it accepted the fault later. */
  const late = new Map<string, Promise<boolean>>()
  /** Sends the item to the node with a lease until this time, and passes on the counters in the answer. */
  const put = async (node: string, until: number, signal: AbortSignal, timeoutMs: number): Promise<void> => {
    const leased = item(node, Math.ceil(until))
    lapses.set(node, Math.max(lapses.get(node) ?? 0, Math.min(until, leased.endsAt)))
    const status = await store.put(node, leased, { signal, timeoutMs })
    if (status) counted(node, status)
  }
  /** Retries `put` until the node accepts the item or the lifting begins. Returns whether the node has accepted it. */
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
  /** Removes the item from the node, with retries for as long as its lease lasts. */
  const end = async (node: string, liftedAt: number): Promise<void> => {
    // A node that was stopped for the whole time never accepted the fault, so there is nothing to remove. That does not
    // apply if the user's commands inject the fault, because they act outside of the node.
    if ((await late.get(node)) === false && isStopped(node) && target.fidelity !== 'commands') return
    // A node that does not answer loses the fault with its lease, so the retries end then. With the fidelity
    // `userspace`, a node that is down has lost the fault with its process, and is not asked. With any other, the rule
    // may be kept outside of the node, as by a net agent, so there is one try. Retries would only delay the heal,
    // because a node that is down has no traffic that the rule could still block.
    while (!isDown(node) || target.fidelity !== 'userspace') {
      try {
        const status = await store.end(node, id, { signal: always, liftedAt })
        if (status) counted(node, status)
        return
      } catch {
        // A node that can answer only once its lease has ended needs some more time to report its counters.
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
      // The judge takes the fault to be in force once this call returns, so it waits for the node's confirmation. It
      // skips that only for a node that another fault certainly keeps stopped, unless the kernel applies the rule,
      // which needs no running node. A stopped node that has not confirmed gets the fault in the background.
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
      // Each node gets one renewal at a time, because an answer may take longer than the interval between renewals.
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
