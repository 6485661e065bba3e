// The search: it draws experiments while nothing has failed, and confirms, shrinks and repeats each new failure before it goes on.

import { writtenName } from '../experiment/values.ts'
import { historyOf } from '../verdict/history/history.ts'
import { effectiveFaults } from '../verdict/validity/effect.ts'
import { type CheckedCandidate, kindsOf, searchKindOf } from './candidate.ts'
import { confirm } from './confirm.ts'
import { statesIn } from './reached.ts'
import { checkedOf, isUnfinished, REPETITIONS, repeatFind, shrink } from './shrink.ts'
import { type Confirmed, countRun, type SearchState, type UnconfirmedFailure } from './state.ts'
import { failsAt, failuresOf, type SearchExecutor, type TrialRun, wasDisturbed, wasLate } from './trial.ts'

/** Runs of one candidate until one is not disturbed. */
const MAX_DISTURBED = 3
/** Further ones are counted as runs, but get no folder. */
const MAX_UNCONFIRMED = 20

export interface SearchPlan {
  /** Returns the experiment with this number; undefined when none was found that can run. */
  draw(
    number: number,
  ): (CheckedCandidate & Pick<UnconfirmedFailure, 'values'> & { readonly isReduced?: boolean }) | undefined
  /** The search ends after so many drawn experiments, or with so many finds. */
  readonly runs: number
  readonly finds: number
}

/** Keeps what a search finds. Each call follows a change of the state. */
export interface SearchListener {
  onChange(): void
  /** A finding of a drawn experiment has failed in a new way. */
  onFailure(failure: UnconfirmedFailure, run: TrialRun): void
  /** `run` is the first that failed in the present form of the find. */
  onFind(find: Confirmed, run: TrialRun, isOriginal: boolean): void
  /** The find has turned out to be an earlier one. */
  onDuplicate(find: Confirmed, of: Confirmed): void
}

/** Continues the search of the state, and changes the state. Rejects when the executor does, and other runs may then still go on. */
export async function search(
  state: SearchState,
  plan: SearchPlan,
  executor: SearchExecutor,
  listener: SearchListener,
): Promise<void> {
  const further: SearchExecutor = {
    ...executor,
    run: async candidate => {
      for (let count = 1; ; count++) {
        const run = await executor.run(candidate)
        state.furtherRuns++
        if (count === MAX_DISTURBED || executor.isSimulated || !wasDisturbed(run.verdict)) return run
      }
    },
  }
  const resumed = [...state.unfinished]
  const drawn = new Set<Promise<void>>()
  for (;;) {
    const open = state.finds.find(isUnfinished)
    if (open) {
      await refine(state, open, further, listener)
      if (!open.isShrunk) return
    } else if (state.finds.length >= plan.finds) return
    else if (state.toConfirm.length > 0) await confirmNext(state, further, listener)
    else if (drawn.size < executor.jobs() && (resumed.length > 0 || state.next < plan.runs)) {
      const number = resumed.shift() ?? state.next++
      state.unfinished = [...new Set([...state.unfinished, number])]
      const trial = tryDrawn(state, number, plan, executor, further, listener).then(() => {
        state.unfinished = state.unfinished.filter(other => other !== number)
        drawn.delete(trial)
        listener.onChange()
      })
      // A rejected one stays in the set, where the next wait finds it.
      trial.catch(() => {})
      drawn.add(trial)
    } else if (drawn.size > 0) await Promise.race(drawn)
    else return
  }
}

async function tryDrawn(
  state: SearchState,
  number: number,
  plan: SearchPlan,
  executor: SearchExecutor,
  further: SearchExecutor,
  listener: SearchListener,
): Promise<void> {
  const drawn = plan.draw(number)
  if (!drawn) return
  const first = await executor.run(drawn.candidate, true)
  // A late machine may hide a failure, and a time lapse may cause one.
  const { result, timeLapse } = first.verdict
  const isRepeated = result === 'failed' ? timeLapse : wasLate(first.verdict) && !executor.isSimulated
  const run = isRepeated ? await further.run(drawn.candidate) : first
  countRun(state, run.verdict)
  if (drawn.isReduced) state.reducedRuns++
  // An inconclusive run has tested nothing.
  if (run.record && run.verdict.result !== 'inconclusive') {
    const history = historyOf(run.record)
    const effective = effectiveFaults(history)
    const kinds = drawn.faults.flatMap(each => (effective.includes(writtenName(each.fault)) ? searchKindOf(each) : []))
    state.reached = [...new Set([...state.reached, ...statesIn(history), ...kinds])]
  }
  const found = failureIn(run, first)
  if (!found) return
  const { finding, doubt, run: failed } = found
  const { candidate, verdict } = failed
  const failure = { name: `unconfirmed/${finding}-${number + 1}`, candidate, values: drawn.values, finding, verdict }
  if (isKnown(state, failure, executor) || (doubt && state.unconfirmed.length >= MAX_UNCONFIRMED)) return
  if (doubt) state.unconfirmed.push({ ...failure, why: doubt, failsAnyway: false })
  else state.toConfirm.push(failure)
  listener.onFailure(failure, failed)
}

/** Returns what failed in the last or the first run of a drawn experiment. A failure with a `doubt` is listed, and not followed. */
function failureIn(last: TrialRun, first: TrialRun): { run: TrialRun; finding: string; doubt?: string } | undefined {
  const [[plain], [inTimeLapse]] = [failuresOf(last.verdict), failuresOf(first.verdict)]
  if (plain) return { run: last, finding: plain }
  if (inTimeLapse)
    return {
      run: first,
      finding: inTimeLapse,
      doubt: `it failed in the time lapse, and its run in true time ${last.verdict.result === 'passed' ? 'passed' : 'was inconclusive'}`,
    }
}

/** Whether each fails the finding of the other, and the failure has all kinds of faults that the find needs. */
function explains(find: Confirmed, failure: UnconfirmedFailure, executor: SearchExecutor): boolean {
  const isAlike = find.finding === failure.finding || (failsAt(failure, find.finding) && failsAt(find, failure.finding))
  if (!isAlike) return false
  const kinds = kindsOf(checkedOf(executor, failure))
  return find.triggers.some(trigger => trigger.every(kind => kinds.includes(kind)))
}

/** Counts a failure that a find explains. */
function isKnown(state: SearchState, failure: UnconfirmedFailure, executor: SearchExecutor): boolean {
  const known = state.finds.find(find => explains(find, failure, executor))
  if (known) known.seen++
  return (
    known !== undefined ||
    state.unconfirmed.some(({ finding, failsAnyway }) => failsAnyway && finding === failure.finding)
  )
}

/** Makes the first failure a find, or notes why it is none. */
async function confirmNext(state: SearchState, executor: SearchExecutor, listener: SearchListener): Promise<void> {
  const failure = state.toConfirm[0]!
  const checked = checkedOf(executor, failure)
  const outcome = isKnown(state, failure, executor) ? undefined : await confirm(executor, checked, failure.finding)
  state.toConfirm.shift()
  if (outcome && 'why' in outcome) {
    if (outcome.failsAnyway || state.unconfirmed.length < MAX_UNCONFIRMED)
      state.unconfirmed.push({ ...failure, ...outcome })
  } else if (outcome) {
    const { run, fails, of } = outcome
    const find: Confirmed = {
      ...failure,
      name: `${state.finds.length + 1}-${failure.finding}`,
      verdict: run.verdict,
      triggers: [kindsOf(checked)],
      refusedSteps: [],
      isShrunk: false,
      fails,
      of,
      seen: 1,
    }
    state.finds.push(find)
    listener.onFind(find, run, true)
  }
  listener.onChange()
}

async function refine(
  state: SearchState,
  find: Confirmed,
  executor: SearchExecutor,
  listener: SearchListener,
): Promise<void> {
  const onChange = (run?: TrialRun): void => {
    if (run) listener.onFind(find, run, false)
    // More shrinking is of no use once it has the form of an earlier find.
    const same = state.finds.slice(0, state.finds.indexOf(find)).find(other => explains(other, find, executor))
    if (same) {
      same.seen += find.seen
      same.triggers.push(...find.triggers)
      Object.assign(find, { isShrunk: true, of: REPETITIONS })
      state.finds.splice(state.finds.indexOf(find), 1)
      listener.onDuplicate(find, same)
    }
    for (const failure of state.toConfirm.splice(0))
      if (!isKnown(state, failure, executor)) state.toConfirm.push(failure)
    for (const failure of state.unconfirmed.splice(0))
      if (!state.finds.some(each => explains(each, failure, executor))) state.unconfirmed.push(failure)
    listener.onChange()
  }
  await shrink(executor, find, onChange)
  await repeatFind(executor, find, listener.onChange)
}
