import { type ExperimentOptions, recordExperiment } from '../../chaos/runner/run.ts'
import { judge } from '../../chaos/verdict/judge.ts'

/** Runs the experiment, and returns its record with the verdict on it. */
export async function runAndJudge(options: ExperimentOptions) {
  const record = await recordExperiment(options)
  return { record, verdict: judge(record) }
}
