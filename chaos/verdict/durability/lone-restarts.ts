// Predicts which faults start a node again while a peer still has its blocks in memory.

import { RESTART_MS } from '../../history/constants.ts'
import { type CompiledFault, isLasting, staggerOf } from '../../model/link-rules.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import { endsProcess, keepsNodesDown, losesData } from '../../model/traits.ts'

interface PlannedEnd {
  readonly compiled: CompiledFault
  readonly node: string
  readonly from: number
  readonly to: number
}

function plannedEnds(compiled: CompiledFault): PlannedEnd[] {
  const { fault, traits, targets } = compiled
  const downMs = keepsNodesDown(traits) ? (fault.durationMs ?? Infinity) : 0
  return targets.map((node, turn) => {
    const from = fault.atMs + turn * staggerOf(compiled)
    return { compiled, node, from, to: from + downMs + RESTART_MS }
  })
}

function mayOverlap(own: PlannedEnd, other: PlannedEnd): boolean {
  const { fault } = own.compiled
  const { fault: otherFault } = other.compiled
  if (fault.stage?.number !== otherFault.stage?.number) return other.to === Infinity
  // Only the run shows when a trigger comes.
  if (fault !== otherFault && (fault.when || otherFault.when)) return true
  return other.from <= own.to && own.from <= other.to
}

/** Returns the faults that restart a node on its data while another node certainly stays up. */
export function findLoneRestarts(faults: readonly CompiledFault[], { nodes }: TestnetFacts): CompiledFault[] {
  const ending = faults.filter(({ traits }) => endsProcess(traits))
  const all = ending.flatMap(plannedEnds)
  const isAlone = (own: PlannedEnd): boolean => {
    // Each target that is picked during the run may be one more node.
    const down = all.filter(other => mayOverlap(own, other)).map(end => (end.compiled.isTentative ? end : end.node))
    return new Set(down).size < nodes.length
  }
  return ending.filter(
    compiled => !isLasting(compiled) && !losesData(compiled.traits) && plannedEnds(compiled).some(isAlone),
  )
}
