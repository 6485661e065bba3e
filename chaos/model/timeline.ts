// Predicts when the planned faults will be in force, and which nodes will be able to reach each other at each time.

import { type ConnectedNode, Connectivity, type Outage, type TimeSpan } from './network/connectivity.ts'
import { actsOnLinks, type CompiledFault, lengthOf, staggerOf } from './network/link-rules.ts'
import { stopsNodes } from './traits.ts'

/**
 * Returns the planned start and end of the fault, in milliseconds after the injection begins. The end is Infinity for a
 * fault that lasts until the end of the run.
 */
export const plannedSpan = (compiled: CompiledFault): TimeSpan => ({
  from: compiled.fault.atMs,
  to: compiled.fault.atMs + lengthOf(compiled),
})

/** Returns the planned times in which kills and pauses keep a node from running. */
export function plannedOutages(faults: readonly CompiledFault[]): Outage[] {
  return faults.flatMap(compiled => {
    const { atMs, durationMs } = compiled.fault
    if (!stopsNodes(compiled.traits)) return []
    return compiled.targets.map((node, turn) => {
      const from = atMs + turn * staggerOf(compiled)
      return {
        node,
        from,
        to: from + (durationMs ?? Number.POSITIVE_INFINITY),
        isPause: compiled.traits.process === 'pause',
      }
    })
  })
}

export const plannedConnectivity = (nodes: readonly ConnectedNode[], faults: readonly CompiledFault[]): Connectivity =>
  new Connectivity(
    nodes,
    faults.filter(actsOnLinks).map(fault => ({ fault, ...plannedSpan(fault) })),
    plannedOutages(faults),
  )
