// Decides whether a failure is a find: it must happen again, and not happen without the faults.

import { isFinalByVotes } from '../../api/promises.ts'
import { milliseconds } from '../../api/units.ts'
import type { Verdict } from '../../api/verdict.ts'
import { endOf } from '../link-rules.ts'
import { usualObserveMs } from '../run-length.ts'
import { failedFindings } from '../verdict/judge.ts'
import { type Candidate, type CheckedCandidate, tenthsText, withFaults } from './candidate.ts'
import { failsAt, type SearchExecutor, type TrialRun } from './trial.ts'

const MAX_REPETITIONS = 3
const MAX_CONTROL_RUNS = 3
/** The maximum of `heal.observe`. */
const MAX_OBSERVE_MS = 3_600_000
/** After so many the finding is known to fail without faults, and is followed no more. */
const CONTROL_FAILURES = 2

export type Confirmation =
  /** `run` has failed again. The counts include the first failure. */
  | { readonly run: TrialRun; readonly fails: number; readonly of: number }
  | { readonly why: string; readonly failsAnyway: boolean }

export async function confirm(
  executor: SearchExecutor,
  checked: CheckedCandidate,
  finding: string,
): Promise<Confirmation> {
  // Nothing but the seed decides a simulated run, so neither the machine nor chance can have caused its failure.
  const [repeated, doubt] = await Promise.all([
    repeat(executor, checked.candidate, finding),
    executor.isSimulated ? undefined : doubtFromControl(executor, checked, finding),
  ])
  return doubt ?? repeated
}

async function repeat(executor: SearchExecutor, candidate: Candidate, finding: string): Promise<Confirmation> {
  for (let count = 1; count <= MAX_REPETITIONS; count++) {
    const run = await executor.run(candidate)
    // The repetition of a simulated run is the same run.
    if (failsAt(run, finding)) return executor.isSimulated ? { run, fails: 1, of: 1 } : { run, fails: 2, of: count + 1 }
  }
  return { why: `it failed only 1 of ${MAX_REPETITIONS + 1} runs`, failsAnyway: false }
}

async function doubtFromControl(
  executor: SearchExecutor,
  checked: CheckedCandidate,
  finding: string,
): Promise<Confirmation | undefined> {
  let [why, failures] = ['', 0]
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

/** Whether a control run shows that the finding holds without faults: it was a valid test, and the nodes had one growing chain. */
const clears = ({ findings }: Verdict, finding: string): boolean =>
  findings.some(({ id, passed }) => id === 'healed' && passed) &&
  findings.every(({ id, group, passed }) => passed || (id !== finding && group !== 'validity'))

/** Returns the experiment without its faults. It observes the testnet for longer by their time. */
function controlOf({ candidate, faults, testnet }: CheckedCandidate): Candidate {
  const control = withFaults(candidate, [])
  const { heal, ...spec } = control.experiment.spec
  const usualMs = heal?.observe ? milliseconds(heal.observe) : usualObserveMs(isFinalByVotes(testnet.finality), testnet)
  const observe = tenthsText(Math.min(MAX_OBSERVE_MS, endOf(faults) + usualMs))
  return {
    ...control,
    experiment: { ...control.experiment, spec: { ...spec, expect: 'healed', heal: { ...heal, observe } } },
  }
}
