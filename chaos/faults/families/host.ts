// What the faults of a CPU and of a running node's disk share. Each node holds them under a lease, and counts what they do.

import type { HostAction, HostCounters, HostFault } from '../../../api/host-faults.ts'
import { listed } from '../../../foundation/listed.ts'
import type { Window } from '../../history/history.ts'
import type { CompiledFault } from '../../model/link-rules.ts'
import type { ChaosTarget } from '../../target/target.ts'
import type { FaultEffect } from '../effect.ts'
import { both } from '../effect.ts'
import type { FaultRun, LeaseTerms } from '../fault-run.ts'

/** Each renewal brings the counters, which are lost when another fault ends the process. So the first ones come soon. */
const FIRST_RENEWAL_MS = 150

type Counter = keyof HostCounters

/** Runs the fault, and keeps its counters in the window. */
export function holdCounted(
  { targets }: CompiledFault,
  { target, id, window, report, now, hold, leased }: FaultRun,
  fault: HostAction,
  terms: Pick<LeaseTerms, 'endsWithLease' | 'leaseMs' | 'revive'>,
): Promise<void> {
  const end = (): number =>
    window.injectedAt === null ? now() + window.plannedEnd - window.plannedStart : window.plannedEnd
  return hold(
    leased({
      ...terms,
      targets,
      firstRenewalMs: FIRST_RENEWAL_MS,
      store: withFinalZeros(target.machines),
      item: (_, until): HostFault => ({
        ...fault,
        id,
        endsAt: terms.endsWithLease ? Math.min(until, Math.ceil(end())) : until,
      }),
      counted: (node, { id: _, ...status }) => report({ machines: [{ node, ...status }] }),
    }),
  )
}

/** Ignores counters of 0 until the fault ends: only the last ones can show that it has done nothing, and a node may never report them. */
const withFinalZeros = (store: ChaosTarget['machines']): Omit<ChaosTarget['machines'], 'inForce'> => ({
  put: async (...args) => {
    const status = await store.put(...args)
    return status && status.stoppedMs + status.delayedCalls + status.failedCalls > 0 ? status : undefined
  },
  end: (...args) => store.end(...args),
})

/**
 * Judges the effect by the counters. `proofs`: the counters of which one must be above 0 for each target. Where the fault hits calls at random, one target is
 * enough, because chance spares a node that makes few calls.
 */
export function byCounters(
  { compiled: { targets }, record: { machines = [] } }: Window,
  part: string,
  proofs: readonly Counter[],
  text: (of: (counter: Counter) => number) => string,
  isRandom = false,
): FaultEffect {
  const sumOf = (entries: typeof machines) => (counter: Counter) =>
    Math.round(entries.reduce((sum, entry) => sum + entry[counter], 0))
  const results = targets.map(node => {
    const own = machines.filter(entry => entry.node === node)
    if (own.length === 0) return { node, holds: null, line: `${node}: it reported no counters` }
    return { node, holds: proofs.some(counter => sumOf(own)(counter) > 0), line: `${node}: ${text(sumOf(own))}` }
  })
  const hit = results.filter(({ holds }) => holds).map(({ node }) => node)
  const needed = isRandom && hit.length > 0 ? results.filter(({ holds }) => holds !== false) : results
  const holds = needed.reduce<boolean | null>((all, result) => both(all, result.holds), true)
  const missed = targets.filter(node => !hit.includes(node))
  const others = missed.length > 0 ? `, and none of ${listed(missed)}` : ''
  const lacking = results.filter(result => result.holds === holds).map(({ line }) => line)
  return {
    holds,
    isIdle: holds === false,
    text: holds ? `${part} of ${listed(hit)}: ${text(sumOf(machines))}${others}` : lacking.slice(0, 3).join('; '),
    lines: results.map(({ line }) => line),
    figures: Object.fromEntries(proofs.map(counter => [counter, sumOf(machines)(counter)])),
  }
}
