// Finds the nodes that a kill, a pause or a restart cannot hit, because another fault keeps them down at that time.
// Pure.

import { type CompiledFault, staggerOf } from '../model/network/link-rules.ts'
import { plannedOutages } from '../model/timeline.ts'
import { actsOnProcesses, keepsNodesDown } from '../model/traits.ts'

/** Faults begin and end a little later than planned, so two times that are this close may come in either order. */
const MARGIN_MS = 1_000

interface DownTarget {
  /** The message names the node and the other fault, and says what to change. */
  readonly text: string
  /** True if the fault is sure to have no effect there, so that the run cannot pass. */
  readonly isCertain: boolean
}

/**
 * Returns whether the file alone says when the fault hits which nodes. A repeated fault does not count, because a
 * single repetition is allowed to miss its target.
 */
const isFixed = (compiled: CompiledFault): boolean =>
  !compiled.fault.when &&
  !compiled.fault.repetition &&
  !compiled.isTentative &&
  !compiled.traits.oneProcess &&
  staggerOf(compiled) === 0

/**
 * Returns the targets of the fault that another fault keeps down. `all` has the faults of the run in the order of the
 * file.
 */
export function findDownTargets(fault: CompiledFault, all: readonly CompiledFault[]): DownTarget[] {
  if (!actsOnProcesses(fault.traits)) return []
  // Only kills and pauses can be in the way, and not the fault that this one waits for. A kill leaves no process to
  // act on. A pause only hinders a second pause, because a frozen process can still be ended.
  const others = all.filter(
    other =>
      other !== fault &&
      other.fault.name !== fault.fault.when?.after?.fault &&
      (other.traits.process === 'kill' || fault.traits.process === 'pause'),
  )
  const outages = others.flatMap(other => plannedOutages([other]).map(outage => ({ ...outage, other })))
  // `plannedOutages` knows only kills and pauses. Passing the fault as a kill gives the time `from` at which it hits
  // each target, even if it is a restart.
  return plannedOutages([{ ...fault, traits: { ...fault.traits, process: 'kill' } }]).flatMap(({ node, from }) => {
    // Look for an outage that has begun before `from` and is not over. If both begin at the same time, the fault that
    // is first in the file acts first. The planned end counts as inside, because a fault ends a moment late.
    const outage = outages.find(
      each =>
        each.node === node && (each.from - from || all.indexOf(each.other) - all.indexOf(fault)) < 0 && from <= each.to,
    )
    if (!outage) return []
    const { other } = outage
    const isInside = outage.from + MARGIN_MS <= from && from + MARGIN_MS <= outage.to
    const isSameStage = other.fault.stage?.number === fault.fault.stage?.number
    return {
      text: `fault ${other.fault.name} already keeps ${node} down: choose another node or time`,
      isCertain: isInside && isSameStage && isFixed(fault) && isFixed(other) && keepsNodesDown(other.traits),
    }
  })
}

/** Returns the message for the first target that is sure to be down, or undefined if the fault has no such target. */
export const whyCertainlyDown = (fault: CompiledFault, all: readonly CompiledFault[]): string | undefined =>
  isFixed(fault) ? findDownTargets(fault, all.filter(isFixed)).find(({ isCertain }) => isCertain)?.text : undefined
