// Makes a find smaller while the same finding fails, and then measures how often it fails. A step is one
// simplification, which is refused if the simpler experiment does not fail. A list is the written list of a
// `transactions` fault.
//
// A *find* is a failure that the search reports, and its *form* is the experiment that currently shows it. A *draft* is
// one transaction or query of a list.
import { sha256 } from '@noble/hashes/sha2.js'
import { utf8ToBytes } from '@noble/hashes/utils.js'
import { type Candidate, type CheckedCandidate, checkedOf, kindsOf, withSeed } from './candidate.ts'
import { confirm, isCertain } from './confirm.ts'
import { type Simplification, simplifications } from './simplify.ts'
import type { Confirmed } from './state.ts'
import { errorWords, failsLike, isDisagreement } from './symptom.ts'
import { asRecorded, cluesOf } from './transactions/as-recorded.ts'
import { draftsIn, hasLongList } from './transactions/lists.ts'
import { commonList, guessedLists, listsWithPauses, shorterLists, withoutLists } from './transactions/shorter.ts'
import { failuresOf, lastFaultBefore, type RunTerms, type SearchExecutor, type TrialRun } from './trial.ts'

export const REPETITIONS = 10
/** Shrinking ends after this many refused steps, which matters for an experiment with very many faults. */
const MAX_REFUSED_STEPS = 500
/**
 * Any change shifts all later random choices in a simulated run, so a step is tried with its own seed and two others.
 */
const SEEDS = 3
/** The tries of a list wait in a queue, so that the next begins as soon as one has passed. */
const QUEUED_PER_JOB = 3
/**
 * A flaky find gets this many tries of each step. A step that fails in half of its runs is then refused wrongly once in
 * eight times.
 */
const FLAKY_TRIES = 3

interface RunnableStep extends Simplification {
  readonly isOnOneNode: boolean
}

/**
 * Tries the next simplifications side by side. Among those that fail, it chooses the one with the fewest drafts, or the
 * first of equal ones. Once that failure is confirmed, the find takes its form. Returns that run, or undefined if no
 * step was taken.
 */
export async function shrinkOnce(executor: SearchExecutor, find: Confirmed): Promise<TrialRun | undefined> {
  const steps = nextSteps(executor, find, allSteps(executor, find))
  find.isShrunk = steps.length === 0 || find.refusals >= MAX_REFUSED_STEPS
  return find.isShrunk ? undefined : await trySteps(executor, find, steps)
}

/** Tries the forms that the failure of a list of transactions suggests, until one fails. Returns its run. */
export async function tryGuesses(executor: SearchExecutor, find: Confirmed): Promise<TrialRun | undefined> {
  for (;;) {
    const steps = nextSteps(executor, find, guesses(checkedOf(executor, find.candidate), find))
    const run = await trySteps(executor, find, steps)
    if (run || steps.length === 0) return run
  }
}

/** Runs the steps in parallel, and notes the refused ones. Returns the run whose form the find takes, if any. */
async function trySteps(
  executor: SearchExecutor,
  find: Confirmed,
  steps: readonly RunnableStep[],
): Promise<TrialRun | undefined> {
  const tries = steps.map(step => ({ step, size: draftsIn(step.candidate).length, cancel: new AbortController() }))
  // A try on a testnet of one node is not cancelled once it has begun. It is cheap, and if several of them fail, only
  // the drafts that they have in common can be needed (`commonDrafts`).
  const spared = new Set<RunnableStep>()
  const runs = await Promise.all(
    tries.map(async ({ step, size, cancel }, index) => {
      const onStart = step.isOnOneNode ? () => void spared.add(step) : undefined
      const run = await attempt(executor, find, step, { cancel: cancel.signal, onStart })
      // Only a find with a list has `clues`. It has many steps, and a run that passes takes longest. So a failure
      // cancels the other tries, except those that come earlier and also have fewer drafts.
      const needless = run && find.clues ? tries.filter((other, at) => at > index || other.size >= size) : []
      for (const other of needless) if (!spared.has(other.step)) other.cancel.abort()
      return run ?? (cancel.signal.aborted ? 'cancelled' : 'refused')
    }),
  )
  const refused = steps.filter((_, index) => runs[index] === 'refused')
  for (const step of refused) noteRefusal(find, step)
  formsOf(find)?.refused.push(...refused.map(({ candidate }) => digestOf(candidate)))
  const failures = tries.flatMap((each, index) => {
    const run = runs[index]
    return typeof run === 'object' ? { ...each, run } : []
  })
  const [shortest] = failures.toSorted((a, b) => a.size - b.size)
  if (!shortest) return undefined
  const { run, step } = shortest
  // The failure is confirmed first, because a real run may have failed by chance, and a smaller testnet may fail
  // without any fault. For a list of transactions, with its many steps, that would double the time. So one run is
  // enough there if it alone shows a bug.
  const needsOneRun = find.clues && failuresOf(run.verdict).some(id => isCertain(run, id))
  const outcome =
    executor.isDeterministic || needsOneRun
      ? { run, fails: 1, of: 1 }
      : await confirm(executor, { ...find, candidate: run.candidate })
  if (!('run' in outcome)) return void noteRefusal(find, step)
  if (step.changesDrafts) find.refusedListSteps = []
  if (find.clues) {
    const lists = failures.map(each => new Set(draftsIn(each.run.candidate).map(({ label }) => label)))
    find.commonDrafts = [...lists.reduce((common, list) => common.intersection(list))]
  }
  return adoptForm(executor, find, outcome)
}

function noteRefusal(find: Confirmed, { step, isOfList }: Simplification): void {
  find.refusals++
  const steps = isOfList ? find.refusedListSteps : find.refusedSteps
  steps.push(step)
}

/** Gives the find the form in which a run has failed, with the counts of that form. Returns the run. */
export function adoptForm(
  executor: SearchExecutor,
  find: Confirmed,
  { run: failed, fails, of }: Pick<Confirmed, 'fails' | 'of'> & { readonly run: TrialRun },
): TrialRun {
  // The drafts that a long list sends after the failure cannot be its cause, so they are dropped without a try.
  const run = hasLongList(failed.candidate) ? asRecorded(executor, failed) : failed
  formsOf(find)?.had.push(digestOf(find.candidate))
  if (fails < of) noteFlaky(find)
  Object.assign(find, { candidate: run.candidate, verdict: run.verdict, clues: cluesOf(run), fails, of })
  find.lastFault = lastFaultBefore(run, find.finding)
  const kinds = kindsOf(checkedOf(executor, run.candidate))
  if (`${find.triggers.at(-1)}` !== `${kinds}`) find.triggers.push(kinds)
  return run
}

const digestOf = (candidate: Candidate): string =>
  sha256(utf8ToBytes(JSON.stringify(candidate)))
    .toHex()
    .slice(0, 16)

/** Returns the digests of the forms that were already tried. Only a find with a list keeps them. */
function formsOf(find: Confirmed): Confirmed['forms'] {
  if (find.clues) find.forms ??= { had: [], refused: [] }
  return find.forms
}

/** Marks the find as flaky. Chance may have refused the steps of its list so far, so each gets further tries. */
function noteFlaky(find: Confirmed): void {
  if (!find.clues || find.isFlaky) return
  Object.assign(find, { isFlaky: true, isShrunk: false, refusedSteps: [], refusedListSteps: [], refusals: 0 })
  if (find.forms) find.forms.refused = []
}

/**
 * Yields the forms that the failure suggests. A bug in a transaction mostly shows as a disagreement or a client's
 * error. Any other failure probably comes from the other faults.
 */
function* guesses(checked: CheckedCandidate, find: Confirmed): Generator<Simplification> {
  if (!isDisagreement(find) && errorWords(find).size === 0) yield* withoutLists(checked)
  // The guesses on a single node are the cheapest. They need an error by which to recognize the bug, because a single
  // node may well fail the same finding for another reason.
  if (errorWords(find).size > 0) yield* guessedLists(checked, find.clues, true)
  if (checked.testnet.nodes.length > 1 || errorWords(find).size === 0) yield* guessedLists(checked, find.clues, false)
  if (!isDisagreement(find)) yield* withoutLists(checked)
}

/** Yields all steps. Those that shorten a list come first, because that makes all later tries faster. */
function* allSteps(executor: SearchExecutor, find: Confirmed): Generator<Simplification> {
  const checked = checkedOf(executor, find.candidate)
  yield* commonList(checked, find.commonDrafts)
  yield* guesses(checked, find)
  // The suspects guide the bisection only after a disagreement, where they are the drafts of the disputed block.
  const suspects = isDisagreement(find) ? (find.clues?.suspects ?? []) : []
  yield* shorterLists(checked, suspects, find.refusedListSteps, new Set(find.clues?.failed))
  yield* withoutLists(checked)
  yield* simplifications(checked, find.lastFault)
  yield* listsWithPauses(checked)
}

/** Returns the first steps that can run and were not refused, as many as the executor shall get at a time. */
function nextSteps(executor: SearchExecutor, find: Confirmed, all: Iterable<Simplification>): RunnableStep[] {
  const { had = [], refused = [] } = find.forms ?? {}
  const known = new Set([digestOf(find.candidate), ...had, ...refused])
  const refusedSteps = new Set([...find.refusedSteps, ...find.refusedListSteps])
  const steps = new Map<string, RunnableStep>()
  for (const simpler of all) {
    const checked = refusedSteps.has(simpler.step) ? '' : executor.check(simpler.candidate)
    if (typeof checked === 'string') continue
    const digest = digestOf(checked.candidate)
    const isOnOneNode = checked.testnet.nodes.length === 1
    if (!known.has(digest)) steps.getOrInsert(digest, { ...simpler, candidate: checked.candidate, isOnOneNode })
    if (steps.size === executor.jobs() * (find.clues ? QUEUED_PER_JOB : 1)) break
  }
  return [...steps.values()]
}

/** Returns a run of the simpler experiment that fails in the same way, or undefined if none of its tries does. */
async function attempt(
  executor: SearchExecutor,
  find: Confirmed,
  { candidate, isOfTime, tries: least = 1 }: Simplification,
  terms: RunTerms,
) {
  // A step that only changes a time gets one try. If it fails only in some runs, the find would be harder to repeat and
  // no simpler. Other steps get more tries if the find itself has not always failed.
  const realTries = find.isFlaky ? FLAKY_TRIES : Math.max(least, find.fails < find.of ? 2 : 1)
  const usualTries = executor.isDeterministic ? SEEDS : realTries
  const tries = isOfTime ? 1 : usualTries
  for (let count = 0; count < tries && !terms.cancel?.aborted; count++) {
    const run = await executor.run(
      count === 0 ? candidate : withNewChance(executor, candidate, `${find.refusals}.${count}`),
      terms,
    )
    if (!failsLike(run, find)) continue
    if (count > 0) noteFlaky(find)
    return run
  }
  return undefined
}

/** Returns the candidate for one more run, in which chance decides anew. */
function withNewChance(executor: SearchExecutor, candidate: Candidate, suffix: string): Candidate {
  if (!executor.isDeterministic) return candidate
  // The suffix replaces an earlier one, so the seed `abc/3.1` becomes `abc/3.2` and does not grow.
  const checked = executor.check(
    withSeed(candidate, `${`${candidate.testnet.spec.seed}`.replace(/\/[\d.]+$/, '')}/${suffix}`),
  )
  return typeof checked === 'string' ? candidate : checked.candidate
}

/** Repeats the find as many times as the executor runs in parallel, up to `REPETITIONS` runs in all. */
export async function repeatFind(executor: SearchExecutor, find: Confirmed): Promise<void> {
  const runs = Array.from({ length: Math.min(executor.jobs(), REPETITIONS - find.of) }, async (_, index) => {
    const run = await executor.run(withNewChance(executor, find.candidate, `${find.of + index}`))
    find.of++
    if (failsLike(run, find)) find.fails++
    else noteFlaky(find)
  })
  await Promise.all(runs)
}
