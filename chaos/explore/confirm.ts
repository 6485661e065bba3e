// Decides whether a failure is a find. A failure with proof, such as a crash or a fork, is one immediately. So is a
// halt, even of a single node or validator. Any other failure must happen again, and the testnet must be healthy
// without the faults. A control run shows that, unless an earlier run has already passed on the same testnet.
//
// A *find* is a failure that the search reports. A *finding* is the result of one rule of the verdict. A *form* is a
// variant of the failed experiment, such as its last stage alone.

import type { Verdict } from '../../api/results/verdict.ts'
import { hasRotation, isFinalByVotes } from '../../api/testnet/promises.ts'
import { milliseconds } from '../../api/values/units.ts'
import { USUAL_HEAL_MS } from '../experiment/schema.ts'
import { tenthsText } from '../faults/choices.ts'
import { historyOf } from '../faults/history-of.ts'
import { keptBlocks } from '../history/chain/blocks.ts'
import { DEEP_BLOCKS } from '../history/constants.ts'
import { timelinesOf } from '../history/nodes/timeline.ts'
import { heightAt } from '../history/rounds.ts'
import type { RunRecord } from '../journal/record.ts'
import { endOf } from '../model/network/link-rules.ts'
import { LONGEST_OBSERVE_MS, usualObserveMs } from '../model/run-length.ts'
import { failedFindings } from '../verdict/judge.ts'
import {
  type Candidate,
  type CheckedCandidate,
  checkedOf,
  lastStage,
  withBegunStages,
  withEnd,
  withFaults,
  withStages,
} from './candidate.ts'
import { failsLike, type Symptom } from './symptom.ts'
import type { SearchExecutor, TrialRun } from './trial.ts'

/**
 * A repetition runs this many copies of a stage on one testnet. A failure that the stage causes one time in four then
 * shows in 4 of 5 runs.
 */
const DENSE_COPIES = 6
const MAX_CONTROL_RUNS = 3
/** After this many failed control runs, the finding is known to fail without faults and is no longer followed. */
const CONTROL_FAILURES = 2

export type Confirmation =
  /**
   * The failure is confirmed, and `run` has failed again. Its form has run `of` times and failed `fails` times. Both
   * counts include the first failure if that had the same form.
   */
  | { readonly run: TrialRun; readonly fails: number; readonly of: number }
  | { readonly why: string; readonly failsAnyway: boolean }

/**
 * Returns whether this run alone shows a bug, so that it needs no repetition. A halt counts, because the judge has
 * already ruled out an overloaded machine as its cause.
 */
export const isCertain = ({ verdict, record }: Pick<TrialRun, 'verdict' | 'record'>, finding: string): boolean =>
  failedFindings(verdict).some(({ id, cause, at, nodes = [] }) => {
    if (id !== finding) return false
    if (cause === 'proof') return true
    if (id === 'validators') return nodes.some(node => record && hasStoppedWork(record, node, at))
    const isOfNodes = id === 'healed' || id === 'responsive'
    return id === 'halt' || (isOfNodes && nodes.some(node => record && isStuck(record, node)))
  })

/**
 * Returns whether a validator that had its turns before has had none for the usual time of a heal. Where turns rotate,
 * that cannot be chance.
 */
function hasStoppedWork(record: RunRecord, node: string, since = Number.POSITIVE_INFINITY): boolean {
  const history = historyOf(record)
  const hadTurn = keptBlocks(history).some(({ maker, madeAt }) => maker === node && madeAt <= since)
  return hasRotation(record.testnet) && hadTurn && history.lastRoundAt - since >= USUAL_HEAL_MS
}

/**
 * Returns whether the node got no new block for at least the usual time of a heal, up to the end of the run, while the
 * chain grew. A slow node is not stuck.
 */
function isStuck(record: RunRecord, node: string): boolean {
  const history = historyOf(record)
  const { rounds, faults, lastRoundAt, stopped, finalChain } = history
  const answers = timelinesOf(history).get(node)?.answers ?? []
  // This is the last time at which the node showed a new head. A head that the final chain contradicts is no progress.
  const movedAt = answers.findLast(
    ({ status: { head } }, at) =>
      head.hash !== answers[at - 1]?.status.head.hash && head.hash === (finalChain.get(head.height) ?? head.hash),
  )?.at
  const since = Math.max(movedAt ?? Infinity, faults?.to ?? Infinity)
  if (stopped.has(node) || lastRoundAt - since < USUAL_HEAL_MS) return false
  return history.blocksBetween(heightAt(rounds, since), heightAt(rounds, lastRoundAt)) >= DEEP_BLOCKS
}

/**
 * Returns the three forms in which a failure is tried again: many copies of the stage in which it showed, the whole
 * experiment, and that stage alone.
 */
export function formsToTry({ check, isDeterministic }: SearchExecutor, candidate: Candidate): Candidate[] {
  // Only the seed decides a simulated run, so another form would just have other luck.
  if (isDeterministic) return [candidate, candidate, candidate]
  const last = lastStage(candidate)
  const { faults } = last.experiment.spec
  const dense = withStages(last, [...Array(DENSE_COPIES - 1).fill(faults.map(withEnd)), faults])
  // A run ends at its first failure, so the further copies cost no time if the first one fails, and `dense` is tried
  // first. If a fault has no duration, all copies but the last must give it an end, which may hide the bug. The
  // unchanged stage is then tried first.
  const forms = faults.every(({ duration }) => duration) ? [dense, candidate, last] : [last, dense, candidate]
  return forms.map(form => {
    const checked = form === candidate ? '' : check(form)
    return typeof checked === 'string' ? candidate : checked.candidate
  })
}

/** Runs the forms of a candidate that has failed once, until one fails the same finding. */
export async function confirm(
  executor: SearchExecutor,
  failure: Symptom & { readonly candidate: Candidate },
  forms: readonly Candidate[] = Array(3).fill(failure.candidate),
): Promise<Confirmation> {
  const { candidate, finding } = failure
  for (const [index, form] of forms.entries()) {
    const run = withBegunStages(await executor.run(form))
    if (!failsLike(run, failure)) continue
    // The repetition of a simulated run is the same run, and neither the machine nor chance can have caused
    // its failure.
    if (executor.isDeterministic) return { run, fails: 1, of: 1 }
    const isClear = isCertain(run, finding) || executor.hasPassedOn?.(form.testnet)
    const doubt = isClear ? undefined : await doubtFromControl(executor, checkedOf(executor, run.candidate), finding)
    // Count the earlier runs of this very form. Of those, only the first run of the candidate has failed.
    const before = [candidate, ...forms.slice(0, index)].filter(other => other === form).length
    return doubt ?? { run, fails: form === candidate ? 2 : 1, of: before + 1 }
  }
  return { why: `it failed only 1 of ${forms.length + 1} runs`, failsAnyway: false }
}

/**
 * Runs the experiment without its faults. Returns undefined if such a run clears the finding, and otherwise the reason
 * why the failure is not confirmed.
 */
async function doubtFromControl(
  executor: SearchExecutor,
  checked: CheckedCandidate,
  finding: string,
): Promise<Confirmation | undefined> {
  let why = ''
  let failures = 0
  for (let count = 1; count <= MAX_CONTROL_RUNS && failures < CONTROL_FAILURES; count++) {
    const { verdict } = await executor.run(controlOf(checked))
    const same = failedFindings(verdict).find(({ id }) => id === finding)
    if (same) {
      failures++
      why = `a run without faults fails too: ${same.value}`
    } else if (clears(verdict, finding) && failures === 0) return undefined
    else if (failures === 0) why = `no run without faults was healthy: ${verdict.reason}`
  }
  return { why, failsAnyway: failures >= CONTROL_FAILURES }
}

/**
 * Returns whether a control run shows that the finding holds without faults. It must have been a valid test, in which
 * the nodes had one growing chain.
 */
const clears = ({ findings }: Verdict, finding: string): boolean =>
  findings.some(({ id, passed }) => id === 'healed' && passed) &&
  findings.every(({ id, group, passed }) => passed || (id !== finding && group !== 'validity'))

/**
 * Returns the control run, which is the experiment without its faults. It observes the testnet for as much longer as
 * the faults would take.
 */
function controlOf({ candidate, faults, testnet }: CheckedCandidate): Candidate {
  const control = withFaults(candidate, [])
  const { heal, ...spec } = control.experiment.spec
  const usualMs = heal?.observe ? milliseconds(heal.observe) : usualObserveMs(isFinalByVotes(testnet.finality), testnet)
  const observe = tenthsText(Math.min(LONGEST_OBSERVE_MS, endOf(faults) + usualMs))
  return {
    ...control,
    experiment: { ...control.experiment, spec: { ...spec, expect: 'healed', heal: { ...heal, observe } } },
  }
}
