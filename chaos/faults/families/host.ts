// Shared code of the host faults that slow down a CPU or disturb the disk of a running node. Each node keeps such a
// fault under a lease, and counts what the fault does.

import type { HostAction, HostCounters, HostFault } from '../../../api/control/host-faults.ts'
import { required } from '../../../foundation/required.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { Window } from '../../history/history.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import type { ChaosTarget } from '../../target/target.ts'
import type { FaultEffect } from '../effect.ts'
import { both } from '../effect.ts'
import type { FaultRun, LeaseTerms } from '../fault-run.ts'

/**
 * The first renewals come soon, because each one fetches the counters, which are lost if another fault ends the
 * process.
 */
const FIRST_RENEWAL_MS = 150

type Counter = keyof HostCounters

/** Runs the fault on its targets from its start to its end, and reports their counters as evidence. */
export function keepCounted(
  { targets }: CompiledFault,
  { target, id, window, report, now, keepInForce, leased }: FaultRun,
  fault: HostAction,
  terms: Pick<LeaseTerms, 'endsWithLease' | 'leaseMs' | 'revive'>,
): Promise<void> {
  // Until the fault is injected, its end is estimated as its planned length from now.
  const end = (): number =>
    window.injectedAt === null ? now() + window.plannedEnd - window.plannedStart : window.plannedEnd
  return keepInForce(
    leased({
      ...terms,
      targets,
      firstRenewalMs: FIRST_RENEWAL_MS,
      store: withFinalZeros(target.machines),
      item: (_, until): HostFault => ({
        ...fault,
        id,
        // With `endsWithLease` the node ends the fault on time by itself, even if it is too impaired to handle a
        // request.
        endsAt: terms.endsWithLease ? Math.min(until, Math.ceil(end())) : until,
      }),
      counted: (node, { id: _, ...status }) => report({ machines: [{ node, ...status }] }),
    }),
  )
}

/**
 * Wraps the store so that it ignores counters of 0 until the fault ends. A fault may act only late, and a node may
 * crash before it reports its final counters. An early 0 would then wrongly prove that the fault did nothing.
 */
const withFinalZeros = (store: ChaosTarget['machines']): Omit<ChaosTarget['machines'], 'inForce'> => ({
  put: async (...args) => {
    const status = await store.put(...args)
    return status && status.stoppedMs + status.delayedCalls + status.failedCalls > 0 ? status : undefined
  },
  end: (...args) => store.end(...args),
})

/**
 * Judges the effect by the counters, which also become figures. The last of `counters` must be above 0 for each target.
 * `part` names the hardware, `text` describes the counters, and `fix` tells the user what to do if the fault had no
 * effect.
 */
export function byCounters(
  { compiled: { targets }, record: { machines = [] } }: Window,
  part: string,
  counters: readonly Counter[],
  text: (total: (counter: Counter) => number) => string,
  fix: string,
): FaultEffect {
  const sumOf = (entries: typeof machines) => (counter: Counter) =>
    Math.round(entries.reduce((sum, entry) => sum + entry[counter], 0))
  const decisive = required(counters.at(-1), 'the counter that decides')
  const results = targets.map(node => {
    const own = machines.filter(entry => entry.node === node)
    if (own.length === 0) return { node, holds: null, line: `${node}: it reported no counters` }
    return { node, holds: sumOf(own)(decisive) > 0, line: `${node}: ${text(sumOf(own))}` }
  })
  const holds = results.reduce<boolean | null>((all, result) => both(all, result.holds), true)
  const lacking = results.filter(result => result.holds === holds).map(({ line }) => line)
  const why = [...lacking.slice(0, 3), ...(holds === false ? [fix] : [])]
  return {
    holds,
    isIdle: holds === false,
    text: holds ? `${part} of ${listed(targets)}: ${text(sumOf(machines))}` : why.join('; '),
    lines: results.map(({ line }) => line),
    figures: Object.fromEntries(counters.map(counter => [counter, sumOf(machines)(counter)])),
  }
}
