// Predicts, before a run, which faults restart a node while a peer stays up. The node may then fetch lost blocks from
// that peer before Trellis sees the loss, so coverage.ts reports that the run cannot test durability.

import { ENDING_MS, SPELL_MS } from '../../history/constants.ts'
import { type CompiledFault, isLasting, staggerOf } from '../../model/network/link-rules.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import { endsProcess, keepsNodesDown, losesData } from '../../model/traits.ts'
import type { ExperimentFault } from '../../model/values.ts'

/** The planned downtime of one target, in milliseconds after the injection begins. */
interface PlannedEnd {
  readonly compiled: CompiledFault
  readonly node: string
  readonly from: number
  readonly to: number
}

type FaultsByName = ReadonlyMap<string, ExperimentFault>

function plannedEnds(compiled: CompiledFault): PlannedEnd[] {
  const { fault, traits, targets } = compiled
  const downMs = keepsNodesDown(traits) ? (fault.durationMs ?? Infinity) : 0
  return targets.map((node, turn) => {
    const from = fault.atMs + turn * staggerOf(compiled)
    // A node needs time to end, and then to answer again, so outages that are planned close together may overlap.
    return { compiled, node, from, to: from + downMs + ENDING_MS + SPELL_MS }
  })
}

/**
 * Returns whether the fault begins only after the other one has ended, so that they are at least as far apart
 * as planned.
 */
function waitsFor(fault: ExperimentFault, other: ExperimentFault, byName: FaultsByName): boolean {
  const before = fault.when?.after && byName.get(fault.when.after.fault)
  return before !== undefined && (before === other || waitsFor(before, other, byName))
}

/** Returns whether the other node may be down at some time during the planned downtime. */
function mayOverlap(planned: PlannedEnd, other: PlannedEnd, byName: FaultsByName): boolean {
  const { fault } = planned.compiled
  const { fault: otherFault } = other.compiled
  if (fault.stage?.number !== otherFault.stage?.number) return other.to === Infinity
  // The time of a fault with a trigger is unknown before the run. It may overlap with any other fault of its stage,
  // unless one of the two waits for the other.
  const isOrdered = fault === otherFault || waitsFor(fault, otherFault, byName) || waitsFor(otherFault, fault, byName)
  if ((fault.when || otherFault.when) && !isOrdered) return true
  return other.from <= planned.to && planned.from <= other.to
}

/** Returns the faults that restart a node on its data while another node certainly stays up. */
export function findLoneRestarts(faults: readonly CompiledFault[], { nodes }: TestnetFacts): CompiledFault[] {
  const ending = faults.filter(({ traits }) => endsProcess(traits))
  const all = ending.flatMap(plannedEnds)
  const byName = new Map(faults.map(({ fault }) => [fault.name, fault]))
  const isAlone = (planned: PlannedEnd): boolean => {
    // A target that is picked during the run is only a placeholder so far. It may turn out to be any node, so each
    // counts as one more node that is down.
    const down = all
      .filter(other => mayOverlap(planned, other, byName))
      .map(end => (end.compiled.isTentative ? end : end.node))
    return new Set(down).size < nodes.length
  }
  return ending.filter(
    compiled => !isLasting(compiled) && !losesData(compiled.traits) && plannedEnds(compiled).some(isAlone),
  )
}
