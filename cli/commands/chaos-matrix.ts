// The runs of a matrix, one after the other. A run that cannot be carried out is inconclusive, and the others go on.
import { join, parse } from 'node:path'
import { valuesOf } from '../../api/experiment-matrix.ts'
import type { ComparedRun, Comparison } from '../../api/verdict.ts'
import type { ChaosExperiment } from '../../chaos/experiment/schema.ts'
import type { RunRecord } from '../../chaos/record.ts'
import { compare, valuesText } from '../../chaos/report/comparison.ts'
import { runJson } from '../../chaos/report/json.ts'
import { resultWords } from '../../chaos/verdict/wording.ts'
import { plain } from '../../foundation/theme.ts'
import type { LocalTestnet } from '../../local/testnets.ts'
import type { PlannedRun } from '../../sdk/experiment-plan.ts'
import { secondsOf } from '../../sdk/recorded-run.ts'
import { explainError } from '../errors.ts'
import type { CommandContext } from '../own-testnet.ts'
import type { ProgressDisplay } from '../progress.ts'
import { runShown } from '../run-experiment.ts'
import { type ReportOptions, verdictWithoutRecord, writeReport } from './chaos-reports.ts'

/** Runs that share a testnet. */
export interface TestnetRuns {
  readonly runs: readonly PlannedRun[]
  /** Calls `use` with the testnet, unless it is interrupted before. */
  readonly on: (use: (local: LocalTestnet) => Promise<void>) => Promise<void>
}

/** `run.json` of the third run is `run-3.json`. */
export function numbered(file: string, number: number): string {
  const { dir, name, ext } = parse(file)
  return join(dir, `${name}-${number}${ext}`)
}

/** Undefined when interrupted before any run had a result. Throws the first error when no run could be carried out. */
export async function runMatrix(
  { metadata }: ChaosExperiment,
  stages: readonly TestnetRuns[],
  { record }: Pick<ReportOptions, 'record'>,
  context: CommandContext,
): Promise<Comparison | undefined> {
  const { progress, interrupts } = context
  const combinations = stages.reduce((sum, { runs }) => sum + runs.length, 0)
  const done: ComparedRun[] = []
  const errors: unknown[] = []
  const add = ({ assignments }: PlannedRun, rest: Omit<ComparedRun, 'values'>): void => {
    const run = { values: valuesOf(assignments), ...rest }
    done.push(run)
    const { result, reason } = run.verdict
    progress.line(`run ${done.length} of ${combinations}, ${valuesText(run.values)}: ${resultWords[result]}: ${reason}`)
  }
  const fail = (run: PlannedRun, error: unknown): void => {
    if (interrupts.stop.aborted) return
    errors.push(error)
    const reason = textOf(error)
    add(run, { seconds: 0, verdict: verdictWithoutRecord(run.experiment, { result: 'inconclusive', reason }) })
  }
  for (const { runs, on } of stages) {
    const waiting = [...runs]
    try {
      await on(async local => {
        for (let run = waiting.shift(); run; run = interrupts.stop.aborted ? undefined : waiting.shift())
          try {
            const result = await runShown(local, run.experiment, context)
            add(run, { seconds: secondsOf(result.record.phases), verdict: result.verdict })
            if (record) keep(numbered(record, done.length), result.record, progress)
          } catch (error) {
            fail(run, error)
          }
      })
    } catch (error) {
      if (waiting.length === 0) progress.line(textOf(error))
      for (const run of waiting) fail(run, error)
    }
  }
  if (errors.length > 0 && errors.length === done.length) throw errors[0]
  const testnet = stages[0]?.runs[0]?.testnet.metadata.name ?? ''
  return done.length > 0 ? compare({ experiment: metadata.name, testnet, combinations }, done) : undefined
}

/** A full disk does not end the runs. */
function keep(file: string, record: RunRecord, progress: ProgressDisplay): void {
  try {
    writeReport(file, runJson(record))
  } catch (error) {
    progress.line(textOf(error))
  }
}

const textOf = (error: unknown): string =>
  explainError(error, plain).text.replaceAll(/^✗ /gm, '').replaceAll('\n', '; ')
