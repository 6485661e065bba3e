// How a run in a cluster ended: the verdict on its recorded run or, without a record, the result in its status.

import { valuesOf } from '../../api/experiment-matrix.ts'
import type { ExperimentStatus } from '../../api/status.ts'
import { type ComparedRun, type Comparison, exitCodes, type Result, type Verdict, worst } from '../../api/verdict.ts'
import { runsOf } from '../../chaos/experiment/document.ts'
import { type ChaosExperiment, isSeries } from '../../chaos/experiment/schema.ts'
import type { RunRecord } from '../../chaos/record.ts'
import { compare } from '../../chaos/report/comparison.ts'
import { runJson } from '../../chaos/report/json.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { checkStoredExperiment, documentOf, type StoredExperiment } from '../../operator/chaos/stored-experiment.ts'
import { listRuns } from '../../sdk/cluster/chaos-experiments.ts'
import { fetchRecord } from '../../sdk/cluster/chaos-record.ts'
import { requireRecord } from '../../sdk/cluster/chaos-results.ts'
import type { Cluster } from '../../sdk/cluster/connect.ts'
import { InterruptedError, UsageError } from '../../sdk/errors.ts'
import { secondsOf } from '../../sdk/recorded-run.ts'
import type { ExitCode, SetExit } from '../exit-codes.ts'
import type { Terminal } from '../terminal.ts'
import { numbered } from './chaos-matrix.ts'
import {
  type ReportOptions,
  report,
  reportComparison,
  reportVerdict,
  verdictWithoutRecord,
  writeReport,
} from './chaos-reports.ts'
import { warnIfCut } from './run-source.ts'

/** Reasons of Inconclusive that mean that nothing began: usage or environment, as on this machine. */
const refused = new Set([
  'Invalid',
  'TooLarge',
  'Busy',
  'TestnetNotFound',
  'PreflightFailed',
  'Unusable',
  'Unsupported',
])

export interface Telling {
  readonly cluster: Cluster
  readonly options: ReportOptions
  readonly terminal: Terminal
  readonly setExit: SetExit
  readonly signal: AbortSignal
}

/** Prints, writes reports, sets the exit code. @throws UsageError and InterruptedError when nothing was begun */
export async function tellOutcome(
  over: StoredExperiment,
  experiment: ChaosExperiment,
  telling: Telling,
): Promise<void> {
  const { cluster, options, terminal, setExit, signal } = telling
  const { status = {} } = over
  const { name } = over.metadata
  const comparison = experiment.spec.matrix && (await compareRuns(over, experiment, telling))
  if (comparison) return reportComparison(comparison, options, terminal, setExit)
  const found = isSeries(experiment) ? { none: 'each run has its own' } : await fetchRecord(cluster, over, signal)
  if ('record' in found) return tellRecord(status, found.record, telling)
  if (status.phase === 'Aborted' && status.startedAt === undefined)
    throw new InterruptedError(`${name} was aborted before it began`, 'run it again with --replace')
  if (status.phase === 'Inconclusive' && refused.has(status.reason ?? ''))
    throw new UsageError(`${status.reason}: ${status.message}`, `fix that, and run it again with --replace`)
  for (const line of status.verdict ?? []) terminal.err(line)
  reportVerdict(verdictOf(over, experiment), secondsOfStatus(status), options, terminal, setExit)
  const missing = [options.report && '--report', options.record && '--record'].filter(Boolean)
  if (missing.length > 0)
    terminal.err(`no recorded run: ${found.none}; nothing was written for ${missing.join(' and ')}`)
}

/** Does the same for an experiment that ended earlier, but only from records. @throws UsageError when there is none */
export async function tellResult(over: StoredExperiment, telling: Telling): Promise<void> {
  const { cluster, options, terminal, setExit, signal } = telling
  const { valid } = checkStoredExperiment(over)
  const comparison = valid && isSeries(valid) && (await compareRuns(over, documentOf(valid), telling))
  if (comparison) reportComparison(comparison, options, terminal, setExit)
  else tellRecord(over.status ?? {}, await requireRecord(cluster, over, signal), telling)
}

function tellRecord(status: ExperimentStatus, record: RunRecord, { options, terminal, setExit }: Telling): void {
  const verdict = judge(record)
  report({ record, verdict }, options, terminal, setExit)
  warnIfCut(record, terminal)
  if (agrees(status, verdict)) return
  terminal.err(`the status says ${status.phase}, but the record was judged ${verdict.result}; the worse result counts`)
  setExit(exitCodes[worst(resultOf(status), verdict.result)] as ExitCode)
}

/** The runs of a series, each judged by its record where it has one; undefined when there are none. */
async function compareRuns(
  series: StoredExperiment,
  experiment: ChaosExperiment,
  { cluster, options, terminal, signal }: Telling,
): Promise<Comparison | undefined> {
  const variants = runsOf(experiment)
  const runs: ComparedRun[] = []
  for (const { number, run } of await listRuns(cluster, series, signal)) {
    const { assignments, experiment } = variants[(number - 1) % variants.length]!
    const found = await fetchRecord(cluster, run, signal)
    const isRecorded = 'record' in found
    if (isRecorded) warnIfCut(found.record, terminal)
    else terminal.err(`${run.metadata.name} is shown by its status; no recorded run: ${found.none}`)
    if (isRecorded && options.record) writeReport(numbered(options.record, number), runJson(found.record))
    runs.push({
      values: valuesOf(assignments),
      seconds: isRecorded ? secondsOf(found.record.phases) : secondsOfStatus(run.status),
      verdict: isRecorded ? judge(found.record) : verdictOf(run, experiment),
    })
  }
  if (runs.length === 0) return undefined
  // The oldest runs of a long series are deleted; its status still counts their results.
  const { status = {} } = series
  const notMade = variants.length * (experiment.spec.repeat ?? 1) - (status.runs?.made ?? runs.length)
  const about = { experiment: series.metadata.name, testnet: experiment.spec.testnet }
  const comparison = compare({ ...about, combinations: runs.length + notMade }, runs)
  return { ...comparison, result: worst(comparison.result, resultOf(status)) }
}

/** The result in the status, when there is no record to judge. */
function verdictOf({ status = {} }: StoredExperiment, experiment: ChaosExperiment): Verdict {
  const reason = `${status.reason ?? status.phase ?? ''}: ${status.message ?? ''}`
  return verdictWithoutRecord(experiment, { result: resultOf(status), reason, fidelity: status.fidelity })
}

function resultOf({ phase }: ExperimentStatus): Result {
  return phase === 'Passed' ? 'passed' : phase === 'Failed' ? 'failed' : 'inconclusive'
}

/** An aborted run may still have failed: conflicting finality always counts. */
const agrees = (status: ExperimentStatus, { result }: Verdict): boolean =>
  status.phase === 'Aborted' ? result !== 'passed' : result === resultOf(status)

const secondsOfStatus = ({ startedAt, endedAt }: ExperimentStatus = {}): number =>
  startedAt && endedAt ? (Date.parse(endedAt) - Date.parse(startedAt)) / 1_000 : 0
