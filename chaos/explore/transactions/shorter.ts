// The experiments with shorter lists of transactions that shrinking tries (ADR 32). Each try takes a new testnet, so
// the guesses that the failed run suggests come first, and a bisection follows.
//
// A *draft* is one transaction or query of a list, and its *label* is its number. The *suspects* are the drafts that
// the verdict blames, and the *successes* are those that the chain has executed without an error. An *object* is
// something that a draft creates and later drafts refer to. A *form* is one variant of the experiment.

import { isProducer } from '../../../api/testnet/roles.ts'
import type { WrittenDraft } from '../../faults/transactions/action.ts'
import { type DraftLabels, References } from '../../faults/transactions/references.ts'
import { isSent } from '../../model/drafts.ts'
import { WRITTEN_INTERVAL_MS } from '../../model/run-length.ts'
import { endsProcess, skewsClocks } from '../../model/traits.ts'
import { writtenName } from '../../model/values.ts'
import type { Candidate, CheckedCandidate } from '../candidate.ts'
import type { Simplification } from '../simplify.ts'
import type { DraftClues } from './as-recorded.ts'
import { withFewerObjects } from './fewer-objects.ts'
import { inAHurry, withJumpAtEnd, withLongTail } from './hurry.ts'
import {
  draftsIn,
  inOneStage,
  isList,
  lastDraftMs,
  withChangedDrafts,
  withOnlyDrafts,
  withPausesBefore,
  withShortPauses,
} from './lists.ts'
import { referencesWithNames, withSameNames } from './same-names.ts'
import { withSkewedClocks } from './skewed-clocks.ts'

/**
 * The cause of a failure is often among the successful transactions of the last few blocks, which are about this many.
 */
const LAST_SUCCESSES = 32
/** A draft that refers to another is in a block this many block intervals later. */
const PAUSE_BLOCKS = 2
/** Drafts that are this many block intervals apart are in different blocks. */
const APART_BLOCKS = 1.3
/** At most this many suspects get a block each. More would take longer in turn than a bisection does. */
const MOST_APART = 24
const NONE: DraftLabels = new Set()
/** A guess is worth its run if it leaves at most this share of the drafts. */
const GUESSED_SHARE = 0.75
/** A list that is sent faster (hurry.ts) is worth its run if it takes less than this share of the time. */
const HURRIED_SHARE = 0.6
/** A part of a list has at most this share of its drafts, unless one object has more. */
const PART_SHARE = 0.3
/** A bug usually needs this many drafts of which none refers to another. */
const USUALLY_NEEDED = 2
/** A list with fewer drafts than this is not divided into parts, but only bisected. */
const LEAST_DIVIDED = 32
/** The safest guess gets this many tries, because a bug such as the order of a map shows only in some runs. */
const RELATED_TRIES = 2

/** Returns the block interval in the unit of the experiment's times. */
const intervalOf = ({ candidate, testnet }: CheckedCandidate): number =>
  Math.min(testnet.blockIntervalMs, candidate.experiment.spec.portable ? WRITTEN_INTERVAL_MS : Infinity)

const hasJump = ({ faults }: CheckedCandidate): boolean => faults.some(({ traits }) => traits.advancesTime)

/** Returns the candidate with only these drafts, and without the pauses that the others leave. */
const shortened = (checked: CheckedCandidate, candidate: Candidate, kept: DraftLabels): Candidate =>
  withShortPauses(withOnlyDrafts(candidate, kept), PAUSE_BLOCKS * intervalOf(checked))

/** Yields the form without any draft, for a bug that only the other faults cause. */
export function* withoutLists({ candidate }: CheckedCandidate): Generator<Simplification> {
  const { faults } = candidate.experiment.spec
  if (faults.some(isList) && !faults.every(isList))
    yield { step: 'no transactions', candidate: withOnlyDrafts(candidate, NONE) }
}

/**
 * Yields the forms that the clues of the last failure suggest, the most promising first. It yields none for an
 * experiment without a list. With `onOneNode`, the forms have a single node and no fault of its process.
 */
export function* guessedLists(
  checked: CheckedCandidate,
  clues: DraftClues | undefined,
  onOneNode: boolean,
): Generator<Simplification> {
  const drafts = draftsIn(checked.candidate)
  if (drafts.length === 0 || !clues) return
  const references = new References(drafts)
  const failed = new Set(clues.failed)
  const withNames = referencesWithNames(drafts, failed)
  const failedNodes = onOneNode ? [] : clues.nodes
  const joined = inOneStage(withoutLateNodes(checked.candidate, failedNodes), likelyFaults(checked, failedNodes))
  const whole = onOneNode ? withOneNode(joined) : joined
  const stepOf = (what: string): string => `only ${what}${onOneNode ? ', on one node' : ''}`
  /**
   * Yields the form with only the chosen drafts and those that they need, if that is short enough. Each draft in
   * `apart` gets a block of its own.
   */
  function* keeping(
    what: string,
    chosen: Iterable<number>,
    { tries = 1, apart = NONE } = {},
  ): Generator<Simplification> {
    const kept = withNames.withNeeded(chosen)
    if (kept.size === 0 || kept.size > GUESSED_SHARE * drafts.length) return
    const candidate = withPausesBefore(shortened(checked, whole, kept), apart, APART_BLOCKS * intervalOf(checked))
    yield { step: stepOf(what), candidate, tries, isOfList: true }
  }
  /** Yields the forms that may have as many drafts, but make all later tries cheaper. */
  function* cheaper(chosen: DraftLabels): Generator<Simplification> {
    const hurried = inAHurry(withOnlyDrafts(whole, withNames.withNeeded(chosen)), PAUSE_BLOCKS * intervalOf(checked))
    if (draftsIn(hurried).length > 0 && lastDraftMs(draftsIn(hurried)) < HURRIED_SHARE * lastDraftMs(draftsIn(whole))) {
      const step = stepOf('the successes, in a hurry')
      // The form without a jump of the time comes first, so that it wins if both fail. A find with a needless jump
      // would suggest that the bug needs one.
      yield { step, candidate: hurried }
      if (onOneNode && !hasJump(checked))
        yield { step: `${step}, with a jump`, candidate: withJumpAtEnd(hurried, PAUSE_BLOCKS * intervalOf(checked)) }
    }
    if (onOneNode && checked.testnet.nodes.length > 1)
      yield { step: stepOf('the transactions'), candidate: shortened(checked, whole, references.labels) }
  }
  const suspects = new Set(clues.suspects).intersection(references.labels)
  const succeeded = new Set(clues.succeeded).intersection(references.labels)
  // Suspects that have succeeded are more likely the cause than those that have failed, if there are any.
  const likely = suspects.isDisjointFrom(succeeded) ? suspects : suspects.intersection(succeeded)
  // A verdict suspects all drafts of a block. If each gets its own block, the next failure shows which is the cause.
  const apart = likely.size > 1 && likely.size <= MOST_APART ? likely : NONE
  // A draft may need another one without referring to it, as a withdrawal needs a deposit. Both then name the
  // same object.
  const related = references.withDependent(withSameNames(drafts, references.withNeeded(likely)))
  const senders = new Set(drafts.flatMap(({ label, from }) => (likely.has(label) ? [from] : [])))
  const ofSenders = new Set(drafts.flatMap(({ label, from }) => (senders.has(from) ? label : [])))
  const earlierSteps = related.intersection(succeeded)
  // A refused step is remembered by its name. The name leaves out the labels of several suspects, because these differ
  // from run to run, and a guess that did not help once should not be tried again with the next ones.
  const which = likely.size === 1 ? `draft ${[...likely]}` : 'the suspects'
  const effective = suspects.union(succeeded)
  // On one node, all successes are tried before the suspects. A chain may halt long after the cause, and the suspects
  // of a halt are only the drafts that were still waiting then.
  if (onOneNode) yield* cheaper(effective)
  for (const guess of keeping(`${which} and the successes about their objects`, likely.union(earlierSteps), {
    apart,
  })) {
    yield guess
    if (clues.isDisputed && !checked.faults.some(({ traits }) => skewsClocks(traits)))
      yield { step: `${guess.step}, with wrong clocks`, candidate: withSkewedClocks(checked, guess.candidate) }
  }
  // Most failed drafts are about other objects, so only references count here, and no shared names.
  const referring = references.withDependent(references.withNeeded(likely))
  const executed = referring.intersection(succeeded.union(failed))
  yield* keeping(`${which} and what their senders had executed`, likely.union(executed.intersection(ofSenders)), {
    apart,
  })
  yield* keeping(`${which} and all that was executed about their objects`, likely.union(executed), { apart })
  if (onOneNode && checked.testnet.nodes.length > 1) {
    const kept = references.withNeeded(effective)
    const ofSuccesses = drafts.filter(({ label }) => kept.has(label))
    for (const { step, left } of singleParts(ofSuccesses, [], failed)) yield* keeping(`the successes of ${step}`, left)
  }
  yield* keeping(`all about the objects of ${which}`, related, { tries: RELATED_TRIES })
  yield* keeping(`${which} and those of their senders`, likely.union(earlierSteps.intersection(ofSenders)), { apart })
  yield* keeping(which, likely, { apart })
  yield* keeping('the last successes', suspects.union(new Set([...succeeded].slice(-LAST_SUCCESSES))))
  if (!onOneNode) yield* cheaper(effective)
  yield* keeping('the successes', effective)
}

/**
 * Returns the names of the faults that a shorter form keeps: those that change the time, and the last one that ended
 * the process of one of these failed nodes. Earlier restarts leave no trace in the memory of the last process.
 */
function likelyFaults({ faults }: CheckedCandidate, nodes: readonly string[]): string[] {
  const ending = faults.filter(
    ({ traits, targets }) => endsProcess(traits) && targets.some(node => nodes.includes(node)),
  )
  const last = ending.toSorted((a, b) => a.fault.atMs - b.fault.atMs).slice(-1)
  const ofTime = faults.filter(({ traits }) => traits.advancesTime || skewsClocks(traits))
  return [...ofTime, ...last].map(({ fault }) => writtenName(fault))
}

/** Removes the nodes that join late, because a run has to wait for each. Those that have failed stay. */
function withoutLateNodes({ testnet, experiment }: Candidate, failed: readonly string[]): Candidate {
  const groups = testnet.spec.groups.filter(
    ({ name, joins }) => !joins || failed.some(node => node.startsWith(`${name}-`)),
  )
  return { testnet: { ...testnet, spec: { ...testnet.spec, groups } }, experiment }
}

/** Yields the form with only the `common` drafts, which were in every list that failed in the last parallel tries. */
export function* commonList(checked: CheckedCandidate, common: readonly number[] = []): Generator<Simplification> {
  const references = new References(draftsIn(checked.candidate))
  const kept = references.withNeeded(common)
  if (kept.size > 0 && kept.size < references.labels.size)
    yield {
      step: `only the common drafts ${[...kept]}`,
      candidate: shortened(checked, checked.candidate, kept),
      isOfList: true,
    }
}

/** Yields the other simpler forms of an experiment with a list, those that save the most runs first. */
export function* shorterLists(
  checked: CheckedCandidate,
  suspects: readonly number[],
  refusedSteps: readonly string[],
  failed: DraftLabels = NONE,
): Generator<Simplification> {
  const { candidate } = checked
  const drafts = draftsIn(candidate)
  if (drafts.length === 0) return
  const references = new References(drafts)
  if (!candidate.experiment.spec.faults.every(isList)) {
    const alone = shortened(checked, inOneStage(candidate), references.labels)
    // Without the jump, what the drafts have scheduled needs time to come about.
    const lasting = hasJump(checked) ? withLongTail(alone, PAUSE_BLOCKS * intervalOf(checked)) : alone
    yield { step: 'only the transactions', candidate: lasting }
  }
  // A removal that takes all suspects will most likely be refused.
  const keepsSuspect = ({ left }: { readonly left: DraftLabels }): number =>
    Number(suspects.some(label => left.has(label)))
  const changes = withFewerObjects(drafts).map(
    ({ step, drafts: changed }): ShorterList => ({
      step,
      changed,
      left: new Set(changed.map(({ label }) => label)),
    }),
  )
  const parts = singleParts(drafts, refusedSteps, failed)
  // The steps with the greatest gain come first. That is the number of drafts that go, times the chance that the bug's
  // drafts stay. With suspects, the sort below takes care of that chance. Without them, each of the `USUALLY_NEEDED`
  // drafts stays with a chance in proportion to `left.size`.
  const gainOf = ({ left }: ShorterList): number =>
    (drafts.length - left.size) * (suspects.length > 0 ? 1 : left.size ** USUALLY_NEEDED)
  const others = [...removals(drafts, references), ...changes].sort((a, b) => gainOf(b) - gainOf(a))
  for (const { step, changed = [], left } of [...parts, ...others].sort((a, b) => keepsSuspect(b) - keepsSuspect(a)))
    yield {
      step,
      candidate: shortened(checked, withChangedDrafts(candidate, changed), left),
      isOfList: true,
      changesDrafts: changed.length > 0,
    }
  yield { step: 'short pauses', candidate: shortened(checked, candidate, references.labels) }
}

/** Yields the forms without one draft in which the others keep their times, for a bug that needs a pause. */
export function* listsWithPauses(checked: CheckedCandidate): Generator<Simplification> {
  const { candidate } = checked
  const references = new References(draftsIn(candidate))
  for (const label of references.labels) {
    const left = references.labels.difference(references.withDependent([label]))
    const paused = withOnlyDrafts(candidate, left)
    if (left.size > 0 && JSON.stringify(paused) !== JSON.stringify(shortened(checked, candidate, left)))
      yield { step: `a pause for draft ${label}`, candidate: paused, isOfList: true }
  }
}

/** Reduces the testnet to one validator, so that many runs fit on a machine. */
function withOneNode({ testnet, experiment }: Candidate): Candidate {
  const first = testnet.spec.groups.filter(isProducer).slice(0, 1)
  const groups = first.map(({ overrides: _, ...group }) => ({ ...group, count: 1 }))
  return { testnet: { ...testnet, spec: { ...testnet.spec, groups } }, experiment }
}

/**
 * Divides the list into small parts with whole objects, and returns them with the largest first. Most bugs need only
 * one object, and the parts can run side by side, whereas the steps of a bisection follow each other. A part that has
 * passed is not divided any further.
 */
function singleParts(
  drafts: readonly WrittenDraft[],
  refusedSteps: readonly string[],
  failed: DraftLabels,
): ShorterList[] {
  const references = new References(drafts)
  const withNames = referencesWithNames(drafts, failed)
  const [roots = []] = references.levels
  const most = PART_SHARE * references.labels.size
  function partsOf(range: LabelRange): ShorterList[] {
    const step = `the objects of the drafts from ${range.from} to ${range.to - 1}`
    if (range.labels.length === 0 || refusedSteps.includes(step)) return []
    const left = withNames.withNeeded(references.withDependent(range.labels))
    if (left.size > most && range.labels.length > 1) return halvesOf(range).flatMap(partsOf)
    return left.size <= GUESSED_SHARE * references.labels.size ? [{ step, left }] : []
  }
  return references.labels.size < LEAST_DIVIDED
    ? []
    : partsOf({ from: 0, to: ALL_LABELS, labels: roots }).sort((a, b) => b.left.size - a.left.size)
}

/**
 * Returns what is left without a type or a range of drafts and all that refer to them. A range has drafts
 * of one depth, so that the drafts about one object go together (Misherghi and Su, "Hierarchical Delta
 * Debugging", 2006).
 */
function removals(drafts: readonly WrittenDraft[], references: References): ShorterList[] {
  const types = [...Map.groupBy(drafts, ({ type }) => type)].map(([type, own]) => ({
    step: `no drafts of the type ${type}`,
    labels: own.map(({ label }) => label),
  }))
  const ranges = references.levels.flatMap((all, depth) =>
    labelRanges(all).map(({ from, to, labels }) => ({
      step: `no drafts of depth ${depth} from ${from} to ${to - 1}`,
      labels,
    })),
  )
  const queries = { step: 'no queries', labels: drafts.flatMap(draft => (isSent(draft) ? [] : draft.label)) }
  return [queries, ...types, ...ranges]
    .map(({ step, labels }) => ({ step, left: references.labels.difference(references.withDependent(labels)) }))
    .filter(({ left }) => left.size > 0 && left.size < drafts.length)
}

interface ShorterList {
  readonly step: string
  readonly left: DraftLabels
  /** These take the place of the drafts with their labels. */
  readonly changed?: readonly WrittenDraft[]
}

interface LabelRange {
  readonly from: number
  /** This is the first label after the range. */
  readonly to: number
  readonly labels: readonly number[]
}

/** Labels have at most nine digits. This is the next power of two, so that each half of a range has whole bounds. */
const ALL_LABELS = 2 ** 30

/**
 * Returns the range of all labels, its halves, its quarters, and so on down to single labels. The bounds are fixed,
 * such as 0 to 64 and 64 to 128, and do not depend on which drafts are left. So a step that was refused keeps its name
 * when the list gets shorter, and is not tried again. A half that has all labels of its parent range is left out,
 * because it would be the same step.
 */
function labelRanges(all: readonly number[]): LabelRange[] {
  const whole = { from: 0, to: ALL_LABELS, labels: all }
  const found: LabelRange[] = [whole]
  const ranges: LabelRange[] = [whole]
  for (const range of ranges) {
    if (range.labels.length < 2) continue
    const halves = halvesOf(range)
    if (halves.every(half => half.labels.length > 0)) found.push(...halves)
    ranges.push(...halves)
  }
  return found
}

function halvesOf({ from, to, labels }: LabelRange): LabelRange[] {
  const middle = (from + to) / 2
  return [
    { from, to: middle, labels: labels.filter(label => label < middle) },
    { from: middle, to, labels: labels.filter(label => label >= middle) },
  ]
}
