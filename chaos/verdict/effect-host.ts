// A fault of a disk took effect when it delayed or failed calls of each target, and a CPU limit when it stopped each of them.
import type { HostCounters } from '../../api/host-faults.ts'
import { plural, span } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import { both, type FaultEffect } from './effect-seen.ts'
import type { Observations, Window } from './observations.ts'

type Counter = keyof HostCounters

export function diskEffect(_observations: Observations, window: Window): FaultEffect {
  const { action } = window.compiled.fault
  const fails = action.kind === 'disk' && (action.full || action.errors > 0)
  const delays = action.kind === 'disk' && action.delayMs > 0
  const text = (of: (counter: Counter) => number): string =>
    [
      ...(delays ? [`${plural(of('delayedCalls'), 'call')} delayed`] : []),
      ...(fails ? [`${plural(of('failedCalls'), 'call')} failed`] : []),
    ].join(', ')
  const isRandom = fails && !delays && !action.full && action.errors < 1
  return byCounters(window, 'disk', ['delayedCalls', 'failedCalls'], text, isRandom)
}

export const cpuEffect = (_observations: Observations, window: Window): FaultEffect =>
  byCounters(window, 'CPU', ['stoppedMs'], of => `stopped for ${span(of('stoppedMs'))}, ran for ${span(of('cpuMs'))}`)

/**
 * `proofs`: the counters of which one must be above 0 for each target. Where the fault hits calls at random, one target is
 * enough, because chance spares a node that makes few calls.
 */
function byCounters(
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
    if (own.length === 0) return { node, seen: null, line: `${node}: it reported no counters` }
    return { node, seen: proofs.some(counter => sumOf(own)(counter) > 0), line: `${node}: ${text(sumOf(own))}` }
  })
  const hit = results.filter(({ seen }) => seen).map(({ node }) => node)
  const needed = isRandom && hit.length > 0 ? results.filter(({ seen }) => seen !== false) : results
  const seen = needed.reduce<boolean | null>((all, result) => both(all, result.seen), true)
  const missed = targets.filter(node => !hit.includes(node))
  const others = missed.length > 0 ? `, and none of ${listed(missed)}` : ''
  const lacking = results.filter(result => result.seen === seen).map(({ line }) => line)
  return {
    seen,
    isIdle: seen === false,
    why: seen ? `${part} of ${listed(hit)}: ${text(sumOf(machines))}${others}` : lacking.slice(0, 3).join('; '),
    lines: results.map(({ line }) => line),
    figures: Object.fromEntries(proofs.map(counter => [counter, sumOf(machines)(counter)])),
  }
}
