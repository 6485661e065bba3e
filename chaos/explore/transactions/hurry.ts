// Changes the times in a failed run's list of transactions, so that the tries of shrinking take less time. A *draft* is
// one entry of the list, and its *label* is its number. Most drafts are about different objects and need not wait for
// each other, so a long list fits into a few blocks.

import { tenthsText } from '../../faults/choices.ts'
import type { WrittenDraft } from '../../faults/transactions/action.ts'
import { type Candidate, type WrittenFault, withFaults } from '../candidate.ts'
import { draftsIn, draftsOf, isList, lastDraftMs, withList, withTime, writtenMs } from './lists.ts'
import { referencesWithNames } from './same-names.ts'

/** One node takes this many drafts a second without falling behind. */
const DRAFTS_PER_SECOND = 50
/** A hurried list lasts this many pauses beyond its last draft, so that what the drafts have scheduled can happen. */
const TAIL_PAUSES = 15
/** The jump is longer than auctions, escrows and unbondings usually take. The list ends `pauses` pauses after it. */
const JUMP = { by: '30d', pauses: 5 }

/**
 * Returns the candidate with each draft as early as it can be. The candidate must have one stage and one list. A
 * *pause* of `pauseMs` is enough for a draft to get into a block. A draft comes a pause after the drafts that it refers
 * to or whose names it uses. Drafts that refer to the same draft keep their order, and a draft that came before or
 * after another fault still does.
 */
export function inAHurry(candidate: Candidate, pauseMs: number): Candidate {
  const { faults } = candidate.experiment.spec
  const list = faults.find(isList)
  if (!list) return candidate
  const waiting = faults.filter(fault => fault !== list).sort((a, b) => writtenMs(a.at) - writtenMs(b.at))
  const references = referencesWithNames(draftsOf(list))
  const others: WrittenFault[] = []
  const drafts: WrittenDraft[] = []
  /** Maps each label to the earliest time of the next draft that refers to it. */
  const readyAt = new Map<number, number>()
  let earliestMs = 0
  let lastMs = 0
  // Places the other faults that the file has up to this time. Each begins two pauses after the drafts so far, and the
  // following drafts wait for its end.
  const placeFaultsUntil = (ms: number): void => {
    for (const fault of waiting.filter(({ at }) => writtenMs(at) <= ms).slice(others.length)) {
      others.push(withTime(fault, lastMs + 2 * pauseMs))
      lastMs += 2 * pauseMs + writtenMs(fault.duration)
      earliestMs = lastMs
    }
  }
  for (const draft of draftsOf(list)) {
    placeFaultsUntil(writtenMs(draft.at))
    const needed = references.needsOf(draft.label)
    const atMs = Math.max(earliestMs, ...needed.map(label => readyAt.get(label) ?? 0))
    for (const label of needed) readyAt.set(label, atMs)
    readyAt.set(draft.label, atMs + pauseMs)
    drafts.push(withTime(draft, atMs))
    earliestMs += 1_000 / DRAFTS_PER_SECOND
    lastMs = Math.max(lastMs, atMs)
  }
  placeFaultsUntil(Number.POSITIVE_INFINITY)
  const sorted = drafts.sort((a, b) => writtenMs(a.at) - writtenMs(b.at))
  const hurried = withList({ ...list, duration: tenthsText(lastMs + TAIL_PAUSES * pauseMs) }, sorted)
  return withFaults(candidate, [hurried, ...others])
}

/**
 * Returns the candidate, which has one stage and one list, with a jump of the time after its last draft. What the
 * drafts have scheduled is then due at once, so that no try has to wait for it.
 */
export function withJumpAtEnd(candidate: Candidate, pauseMs: number): Candidate {
  const atMs = 2 * pauseMs + lastDraftMs(draftsIn(candidate))
  const duration = tenthsText(atMs + JUMP.pauses * pauseMs)
  const faults = candidate.experiment.spec.faults.map(fault => (isList(fault) ? { ...fault, duration } : fault))
  return withFaults(candidate, [...faults, { name: 'time-jump', at: tenthsText(atMs), timeJump: { by: JUMP.by } }])
}

/** Returns the candidate with lists that last at least as long after their last drafts as one in a hurry does. */
export function withLongTail(candidate: Candidate, pauseMs: number): Candidate {
  const faults = candidate.experiment.spec.faults.map(fault => {
    const endMs = lastDraftMs(draftsOf(fault)) + TAIL_PAUSES * pauseMs
    return isList(fault) && endMs > writtenMs(fault.duration) ? { ...fault, duration: tenthsText(endMs) } : fault
  })
  return withFaults(candidate, faults)
}
