// The main loop of the search. It draws experiments, and meanwhile confirms, shrinks and repeats those that have
// failed. A find is a failure that the search reports. The runs that are not newly drawn are called further runs.
//
// A *finding* is the result of one rule of the verdict. A *proof* is a failed finding that shows a bug by itself, such
// as a crash. A *form* is a variant of a failed experiment, and a *list* is the written list of its transactions.

import type { ThemeName } from '../../api/results/search.ts'
import { required } from '../../foundation/required.ts'
import { historyOf } from '../faults/history-of.ts'
import {
  type Candidate,
  type CheckedCandidate,
  checkedOf,
  kindsOf,
  kindsOfLastStage,
  stagesIn,
  withBegunStages,
} from './candidate.ts'
import { confirm, formsToTry, isCertain } from './confirm.ts'
import { noteCode } from './functions/note.ts'
import { noteTried } from './reached.ts'
import { adoptForm, REPETITIONS, repeatFind, shrinkOnce, tryGuesses } from './shrink.ts'
import { type Confirmed, countRun, distinctFinds, type SearchState, type UnconfirmedFailure } from './state.ts'
import { errorWords, failsLike, isRelated, isSameSymptom, proofOf } from './symptom.ts'
import { asRecorded, cluesOf, suspectsOf } from './transactions/as-recorded.ts'
import { draftsIn, hasLongList } from './transactions/lists.ts'
import {
  failuresOf,
  lastFaultBefore,
  type RunTerms,
  type SearchExecutor,
  type TrialRun,
  wasDisturbed,
} from './trial.ts'

/** A candidate is run at most this often until one of its runs is not disturbed. */
const MAX_DISTURBED = 3
/** At most this many unconfirmed failures get a folder. Further ones are only counted as runs. */
const MAX_UNCONFIRMED = 20
/**
 * Only shrinking shows whether two failures of one finding are the same bug. At most this many of them wait to be
 * confirmed or shrunk, and any further one is assumed to be a duplicate.
 */
const MAX_UNSHRUNK = 3
/** At most this many finds with one symptom are kept, each with other faults. */
const MAX_ALIKE = 12
/** This is the default of `SearchPlan.furtherShare`. */
const FURTHER_SHARE = 1 / 3
/** The search keeps time in reserve for this many consecutive runs, to repeat the result of shrinking. */
const RESERVED_RUNS = 2

/**
 * While a find has a long list, drawing stops and all time goes to shrinking it (`isUrgent`). After this many
 * simplifications that did not fail, the list seems to need its length, and drawing goes on.
 */
const MAX_URGENT_REFUSALS = 40

/** The state remembers this many testnets on which a run has passed. A failure on one of them needs no control run. */
const MAX_PASSED_TESTNETS = 8

type DrawnCandidate = CheckedCandidate &
  Pick<UnconfirmedFailure, 'values'> & { readonly isReduced?: boolean; readonly theme?: ThemeName }

export interface SearchPlan {
  /** Returns the experiment with this number; undefined when none was found that can run. */
  draw(number: number): DrawnCandidate | undefined
  /** The search ends after `runs` drawn experiments, or when it has `finds` finds. */
  readonly runs: number
  readonly finds: number
  /** Failures get this share of the time while there is still something to draw. Default: a third. */
  readonly furtherShare?: number
}

/** Keeps what a search finds. Each call follows a change of the state. */
export interface SearchListener {
  onChange(): void
  /** A drawn experiment has failed in a new way, which one run does not prove. */
  onFailure(failure: UnconfirmedFailure, run: TrialRun): void
  /** `run` is the first that failed in the present form of the find. */
  onFind(find: Confirmed, run: TrialRun, isOriginal: boolean): void
  /** The find has turned out to be an earlier one. */
  onDuplicate(find: Confirmed, of: Confirmed): void
}

/**
 * Continues the search that `state` describes, and changes `state` in place. At the time limit it waits only for the
 * drawn runs, because each has minutes of faults. Other runs may still be going on when it ends, or when it rejects
 * because the executor does.
 */
export async function search(
  state: SearchState,
  plan: SearchPlan,
  executor: SearchExecutor,
  listener: SearchListener,
): Promise<void> {
  const { furtherShare = FURTHER_SHARE } = plan
  const hasEnoughFinds = (): boolean => distinctFinds(state).length >= plan.finds
  const resumed = [...state.unfinished]
  const refused = setAsideRefused(state, executor)
  const running = { drawn: 0, further: 0, steps: 0 }
  /** Cancels the drawn runs in progress. They begin again later. */
  let drawing = new AbortController()
  const errors: unknown[] = []
  let change = Promise.withResolvers<void>()
  const wake = (): void => {
    change.resolve()
    change = Promise.withResolvers()
  }
  executor.watch?.(wake)
  /** Counts the work while it goes on. Its end wakes all that wait for their turn. */
  const counted = <T>(kind: keyof typeof running, work: Promise<T>): Promise<T> => {
    running[kind]++
    work.catch(error => errors.push(error))
    return work.finally(() => {
      running[kind]--
      wake()
    })
  }
  const mayDraw = (): boolean =>
    !hasEnoughFinds() &&
    !state.finds.some(isUrgent) &&
    (resumed.length > 0 || state.next < plan.runs) &&
    executor.hasTimeToDraw()
  /** Returns how many further runs may go on in parallel now, given their share of the time so far. */
  const furtherJobs = (): number => {
    if (!executor.hasTimeFor(0)) return 0
    if (!mayDraw()) return executor.jobs()
    const isDue = state.furtherMs <= furtherShare * (state.drawnMs + state.furtherMs)
    return isDue ? Math.ceil(furtherShare * executor.jobs()) : 0
  }
  const runFurther = async (candidate: Candidate, terms?: RunTerms, repeated?: Confirmed): Promise<TrialRun> => {
    const run = await executor.run(candidate, terms)
    if (terms?.cancel?.aborted && !run.record) return run
    state.furtherRuns++
    state.furtherMs += run.tookMs
    if (!hasEnoughFinds()) addNewProof(state, withBegunStages(run), { values: {}, repeated }, executor, listener)
    return run
  }
  /** Returns the executor for the runs that repeat or shrink this find. Without a find, the runs confirm a failure. */
  const furtherFor = (find?: Confirmed): SearchExecutor => ({
    ...executor,
    jobs: () => Math.max(1, furtherJobs()),
    hasPassedOn: testnet => hasPassedOn(state, testnet),
    run: async (candidate, terms) => {
      for (let count = 1; ; count++) {
        while (running.further >= furtherJobs() && !terms?.cancel?.aborted) await change.promise
        const run = await counted('further', runFurther(candidate, terms, find))
        const isLast = count === MAX_DISTURBED || executor.isDeterministic || terms?.cancel?.aborted
        if (isLast || !wasDisturbed(run.verdict)) return run
      }
    },
  })
  const draw = async (number: number): Promise<void> => {
    state.unfinished = [...new Set([...state.unfinished, number])]
    const { signal } = drawing
    const drawn = plan.draw(number)
    const run = drawn && (await executor.run(drawn.candidate, { isDrawn: true, cancel: signal }))
    if (signal.aborted && !run?.record) return void resumed.push(number)
    if (drawn && run) noteDrawn(state, { ...drawn, number }, run, executor, listener)
    state.unfinished = state.unfinished.filter(other => other !== number)
    listener.onChange()
  }
  // Each turn starts a *step*, which is the next piece of work on a failure, or else a drawn run if a job is free. Only
  // one step goes on at a time. If neither is possible, the search ends or waits for a change.
  while (errors.length === 0) {
    if (state.finds.some(isUrgent)) {
      drawing.abort()
      drawing = new AbortController()
    }
    const find = nextFind(state, refused, executor.hasTimeFor(RESERVED_RUNS))
    const step = running.steps === 0 ? nextStep(state, find, furtherFor(find), listener) : undefined
    // While a step goes on, its share of the jobs stays reserved, even between two of its runs.
    const taken = running.drawn + Math.max(running.further, running.steps > 0 ? furtherJobs() : 0)
    if (step) counted('steps', step).catch(() => {})
    else if (mayDraw() && taken < executor.jobs())
      counted('drawn', draw(resumed.shift() ?? state.next++)).catch(() => {})
    else if ((running.steps === 0 || !executor.hasTimeFor(0)) && (running.drawn === 0 || hasEnoughFinds()))
      return dropDuplicates(state, executor, listener)
    else await change.promise
  }
  throw errors[0]
}

/**
 * Returns whether the find should get all the time for shrinking. A list of hundreds of transactions does not show what
 * the bug is, and most further runs would end with the same bug.
 */
const isUrgent = ({ candidate, parent, isRepeatable, isShrunk, refusals }: Confirmed): boolean =>
  !parent && isRepeatable !== false && !isShrunk && refusals < MAX_URGENT_REFUSALS && hasLongList(candidate)

/**
 * A later release may refuse an experiment that an earlier one has run. Such a failure stays in the report, but does not
 * run again. Returns the finds among them.
 */
function setAsideRefused(state: SearchState, { check }: SearchExecutor): Set<Confirmed> {
  for (const failure of state.toConfirm.splice(0)) {
    const checked = check(failure.candidate)
    if (typeof checked !== 'string') state.toConfirm.push(failure)
    else state.unconfirmed.push({ ...failure, why: `it can no longer run: ${checked}`, failsAnyway: false })
  }
  return new Set(state.finds.filter(({ candidate }) => typeof check(candidate) === 'string'))
}

const hasPassedOn = ({ passedOn }: SearchState, testnet: Candidate['testnet']): boolean =>
  passedOn.some(other => JSON.stringify(other) === JSON.stringify(testnet))

/** Adds the result of a drawn run to the state. */
function noteDrawn(
  state: SearchState,
  drawn: DrawnCandidate & { readonly number: number },
  result: TrialRun,
  executor: SearchExecutor,
  listener: SearchListener,
): void {
  const run = asRecorded(executor, withBegunStages(result))
  const { candidate, verdict, record, tookMs } = run
  state.drawnMs += tookMs
  if (drawn.isReduced) state.reducedRuns++
  // A run counts for its theme only if all its stages and at least half of its faults began. It need not have all,
  // because when an awaited event does not come, the faults behind it in its stage do not begin.
  const hasMostFaults = 2 * (record?.windows.length ?? 0) >= drawn.faults.length
  const isWhole = hasMostFaults && stagesIn(candidate).length === stagesIn(drawn.candidate).length
  const history = record && historyOf(record)
  countRun(state, verdict, history ? noteTried(state, history, verdict) : 0, isWhole ? drawn.theme : undefined)
  if (history) noteCode(state, drawn, history, verdict)
  if (verdict.result === 'passed' && !hasPassedOn(state, candidate.testnet))
    state.passedOn = [...state.passedOn, candidate.testnet].slice(-MAX_PASSED_TESTNETS)
  const [finding] = failuresOf(verdict)
  if (finding === undefined) return
  const failure = {
    name: `unconfirmed/${finding}-${drawn.number + 1}`,
    candidate,
    values: drawn.values,
    finding,
    verdict,
  }
  if (isKnown(state, failure, executor)) addNewProof(state, run, drawn, executor, listener)
  else if (isCertain(run, finding)) addFind(state, failure, { run, fails: 1, of: 1 }, executor, listener)
  else if (isWorthConfirming(state, failure)) {
    state.toConfirm.push(failure)
    listener.onFailure(failure, run)
  }
}

function isWorthConfirming(state: SearchState, failure: UnconfirmedFailure): boolean {
  const waiting = state.toConfirm.filter(({ finding }) => finding === failure.finding)
  return !failsWithoutFaults(state, failure) && waiting.length < MAX_UNSHRUNK
}

/**
 * Returns whether the failure is the find again. They must have the same symptom, and if that includes an error of the
 * client, this is enough. Otherwise the failure must also have all kinds of faults of some form in which the find has
 * failed.
 */
function explains(find: Confirmed, failure: UnconfirmedFailure, executor: SearchExecutor): boolean {
  if (!isSameSymptom(failure, find)) return false
  if (errorWords(find).size > 0) return true
  if (suspectsOtherTypes(failure, find)) return false
  // For a find with one stage, only the failure's last stage is compared, because the failure showed there.
  const checked = executor.check(failure.candidate)
  if (typeof checked === 'string') return false
  const kinds = (stagesIn(find.candidate).length > 1 ? kindsOf : kindsOfLastStage)(checked)
  return find.triggers.some(trigger => trigger.every(kind => kinds.includes(kind)))
}

/** Returns whether the failure's verdict suspects only types of transactions that the find does not have. */
function suspectsOtherTypes({ candidate, verdict }: UnconfirmedFailure, find: Confirmed): boolean {
  const labels = suspectsOf(verdict)
  const suspected = new Set(draftsIn(candidate).flatMap(({ label, type }) => (labels.includes(label) ? type : [])))
  const needed = draftsIn(find.candidate)
  return suspected.size > 0 && needed.length > 0 && !needed.some(({ type }) => suspected.has(type))
}

/**
 * Returns whether a find explains the failure, and counts it there. A *rare* find, which has not failed again, explains
 * nothing, because the new failure may be easier to repeat. If too many finds have the same symptom already, the
 * failure counts for one of them in any case.
 */
function isKnown(state: SearchState, failure: UnconfirmedFailure, executor: SearchExecutor): boolean {
  const alike = state.finds.filter(find => isSameSymptom(failure, find))
  const unshrunk = alike.filter(({ isRepeatable, isShrunk }) => isRepeatable !== false && !isShrunk)
  const known =
    alike.find(find => find.isRepeatable !== false && explains(find, failure, executor)) ??
    unshrunk[MAX_UNSHRUNK - 1] ??
    alike[MAX_ALIKE - 1]
  if (known) known.seen++
  return known !== undefined
}

const failsWithoutFaults = ({ unconfirmed }: SearchState, failure: UnconfirmedFailure): boolean =>
  unconfirmed.some(({ finding, failsAnyway }) => failsAnyway && finding === failure.finding)

/**
 * Adds a find for a proof in this run that no find has yet. The proof may come together with a known failure, or in a
 * run that repeats or shrinks the find `repeated`. One bug often breaks several rules, so a later proof in a run counts
 * only if it quotes its own error.
 */
function addNewProof(
  state: SearchState,
  run: TrialRun,
  { values, repeated }: Pick<UnconfirmedFailure, 'values'> & { readonly repeated?: Confirmed | undefined },
  executor: SearchExecutor,
  listener: SearchListener,
): void {
  const symptom = failuresOf(run.verdict)
    .map(finding => ({ finding, verdict: run.verdict }))
    .filter((each, index) => proofOf(each) && (index === 0 || errorWords(each).size > 0))
    .find(each => !state.finds.some(find => failsLike(find, each)))
  if (!symptom) return
  const parent =
    errorWords(symptom).size === 0 && repeated && proofOf(repeated) ? (repeated.parent ?? repeated.name) : undefined
  addFind(state, { ...symptom, values, ...(parent && { parent }) }, { run, fails: 1, of: 1 }, executor, listener)
}

/** Adds the failure to the state as a find, and names its folder. That lies inside the folder of a related find. */
function addFind(
  state: SearchState,
  failure: Pick<Confirmed, 'finding' | 'values' | 'parent'>,
  { run, ...counts }: Pick<Confirmed, 'fails' | 'of' | 'isRepeatable'> & { readonly run: TrialRun },
  executor: SearchExecutor,
  listener: SearchListener,
): void {
  const related = state.finds.find(find => isRelated({ ...failure, verdict: run.verdict }, find))
  const parent = failure.parent ?? related?.parent ?? related?.name
  const siblings = state.finds
    .filter(find => find.parent === parent)
    .map(({ name }) => name.slice(name.lastIndexOf('/') + 1))
  const name = `${1 + Math.max(0, ...siblings.map(name => Number.parseInt(name, 10)))}-${failure.finding}`
  const find: Confirmed = {
    ...failure,
    ...counts,
    ...(parent ? { parent, name: `${parent}/${name}` } : { name }),
    candidate: run.candidate,
    verdict: run.verdict,
    lastFault: lastFaultBefore(run, failure.finding),
    clues: cluesOf(run),
    triggers: [kindsOf(checkedOf(executor, run.candidate))],
    refusedSteps: [],
    refusedListSteps: [],
    refusals: 0,
    isShrunk: false,
    seen: 1,
  }
  state.finds.push(find)
  listener.onFind(find, run, true)
}

/** Begins the most urgent work on the failures so far; undefined when there is none. */
function nextStep(
  state: SearchState,
  find: Confirmed | undefined,
  executor: SearchExecutor,
  listener: SearchListener,
): Promise<void> | undefined {
  const refined = async (find: Confirmed, work: Promise<TrialRun | undefined>): Promise<void> => {
    const run = await work
    if (run) listener.onFind(find, run, false)
    dropDuplicates(state, executor, listener)
    listener.onChange()
  }
  if (state.toConfirm.length > 0) return confirmNext(state, executor, listener)
  if (!find) return undefined
  if (find.isRepeatable === undefined) {
    // This find may lie in the folder of one that never failed again. If this one repeats and has the same finding, the
    // rare one takes over its form, and this one is then dropped as a duplicate.
    const rare = state.finds.find(({ name, isRepeatable }) => name === find.parent && isRepeatable === false)
    const adopted = async (): Promise<TrialRun | undefined> => {
      const run = await tryAgain(executor, find)
      if (!run || rare?.finding !== find.finding) return run
      rare.isRepeatable = true
      listener.onFind(rare, adoptForm(executor, rare, { ...find, run }), false)
    }
    return refined(find, adopted())
  }
  if (!find.isShrunk && (isUrgent(find) || executor.hasTimeFor(RESERVED_RUNS)))
    return refined(find, shrinkOnce(executor, find))
  return repeatFind(executor, find).then(listener.onChange)
}

/**
 * Returns the find whose turn it is: one to try again or to shrink, or else one to repeat. Finds that are related to
 * another wait for all that have their own folder.
 */
function nextFind(state: SearchState, refused: ReadonlySet<Confirmed>, mayShrink: boolean): Confirmed | undefined {
  const finds = state.finds.filter(find => !refused.has(find))
  const turnAmong = (among: readonly Confirmed[]) =>
    among.find(
      ({ isRepeatable, isShrunk }) => isRepeatable === undefined || (isRepeatable && !isShrunk && mayShrink),
    ) ?? among.find(({ isRepeatable, of }) => isRepeatable && of < REPETITIONS)
  if (state.toConfirm.length > 0) return undefined
  return finds.find(isUrgent) ?? turnAmong(distinctFinds({ finds })) ?? turnAmong(finds)
}

/** Looks for a form in which a certain find fails again. It stays a find even if there is none. */
async function tryAgain(executor: SearchExecutor, find: Confirmed): Promise<TrialRun | undefined> {
  const guessed = await tryGuesses(executor, find)
  if (guessed) {
    find.isRepeatable = true
    return guessed
  }
  const forms = formsToTry(executor, find.candidate)
  const outcome = await confirm(executor, find, forms)
  find.isRepeatable = 'run' in outcome
  if ('run' in outcome) return adoptForm(executor, find, outcome)
  find.of += forms.length
  return undefined
}

/** Makes the first failure a find, or notes why it is none. */
async function confirmNext(state: SearchState, executor: SearchExecutor, listener: SearchListener): Promise<void> {
  const failure = required(state.toConfirm[0], 'the next failure to confirm')
  const isNew = !isKnown(state, failure, executor) && !failsWithoutFaults(state, failure)
  const outcome = isNew ? await confirm(executor, failure, formsToTry(executor, failure.candidate)) : undefined
  state.toConfirm.shift()
  if (outcome && 'run' in outcome) addFind(state, failure, { ...outcome, isRepeatable: true }, executor, listener)
  else if (outcome && (outcome.failsAnyway || state.unconfirmed.length < MAX_UNCONFIRMED))
    state.unconfirmed.push({ ...failure, ...outcome })
  listener.onChange()
}

/** Removes the finds and the failures that an earlier find explains, as its smaller form has shown. */
function dropDuplicates(state: SearchState, executor: SearchExecutor, listener: SearchListener): void {
  const kept: Confirmed[] = []
  for (const find of [...state.finds]) {
    const hasRelated = state.finds.some(({ parent }) => parent === find.name)
    const same = !hasRelated && kept.find(other => other.isRepeatable !== false && explains(other, find, executor))
    if (!same) {
      kept.push(find)
      continue
    }
    same.seen += find.seen
    same.triggers.push(...find.triggers)
    state.finds.splice(state.finds.indexOf(find), 1)
    listener.onDuplicate(find, same)
  }
  for (const failure of state.unconfirmed.splice(0))
    if (!kept.some(find => explains(find, failure, executor))) state.unconfirmed.push(failure)
}
