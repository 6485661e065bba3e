// Runs one experiment on this machine, in a cluster or in the simulator. The driver records the run, its journal goes
// into the run's folder, and only then is the run judged.

import type { LogLine } from '../api/observing/log-line.ts'
import { type Verdict, worst } from '../api/results/verdict.ts'
import type { ChaosExperiment } from '../chaos/experiment/schema.ts'
import type { RunRecord } from '../chaos/journal/record.ts'
import { PreflightFailed } from '../chaos/runner/phases/preflight.ts'
import { judge } from '../chaos/verdict/judge.ts'
import type { Recording, RunDriver, RunOrigin, RunRequest, StepListener } from './driver.ts'
import { UsageError } from './errors.ts'
import { writeOutput } from './output-file.ts'
import { secondsOf, textsOfRun } from './recorded-run.ts'
import { EvidenceKeeper, type KeptEvidence } from './run-folder/keeper.ts'

export interface RunResult extends KeptEvidence, Pick<Recording, 'whyNoRecord'> {
  readonly seconds: number
}

/**
 * The result of a run that has just ended. It has no secrets. Its functions work as long as the testnet and the
 * driver exist.
 */
export interface EndedRun extends RunResult {
  /** Returns the log lines of all nodes, even if `logs` is absent. */
  readLogs(): Promise<readonly LogLine[]>
  /** Replaces the verdict in the folder, as when a check of the user has failed. */
  revise(verdict: Verdict): Promise<KeptEvidence>
}

/**
 * Runs one experiment, writes its folder and returns its verdict. When the signal aborts, it lifts the faults and
 * judges what was recorded.
 * @throws whatever the driver throws if the run cannot begin, and the errors of `concludeRun`
 */
export async function run(
  driver: Pick<RunDriver, 'runsFolder' | 'record'>,
  request: RunRequest,
  progress: StepListener,
  signal: AbortSignal,
): Promise<EndedRun> {
  const keeper = new EvidenceKeeper(driver.runsFolder, request, progress)
  const openJournal = (origin: RunOrigin, copy?: (line: string) => void) => keeper.openJournal(origin, copy)
  const openJournalFile = () => keeper.openJournalFile()
  const keepSoFar = async (soFar: Recording) =>
    (await concludeRun(driver.runsFolder, request, soFar, progress, keeper)).folder
  const recording = await driver
    .record({ ...request, openJournal, openJournalFile, keepSoFar }, progress, signal)
    .catch(error => {
      keeper.closeJournal()
      if (error instanceof PreflightFailed || error?.cause instanceof PreflightFailed) keeper.discard()
      throw error
    })
  try {
    return await concludeRun(driver.runsFolder, request, recording, progress, keeper)
  } finally {
    await recording.close?.()
  }
}

/**
 * Judges a recording, and writes its folder in `root`.
 * @throws UsageError with the code `internal` if the judge throws; its message names the folder
 */
export async function concludeRun(
  root: string,
  request: RunRequest,
  recording: Recording,
  progress: StepListener,
  keeper = new EvidenceKeeper(root, request, progress),
): Promise<EndedRun> {
  keeper.take(recording)
  if (!request.needsFolder) keeper.begin()
  if (keeper.record && request.recordFile) storeRecord(keeper.record, request.recordFile, progress)
  let judged: RunResult
  try {
    judged = judgeRecording(recording, progress)
  } catch (error) {
    keeper.begin()
    const reason = 'Trellis could not judge the run, because of a bug of its own.'
    const fidelity = recording.record?.injector
    const { folder } = await keeper.keep(
      verdictWithoutRecord(request.experiment, { result: 'inconclusive', reason, ...(fidelity && { fidelity }) }),
    )
    const failure = new UsageError(
      `${request.experiment.metadata.name} could not be judged, and its record ${folder ? `is in ${folder}` : 'could not be stored'}`,
      `this is a bug in trellis, please report it:\n${(error as Error).stack ?? error}`,
      'internal',
    )
    throw Object.assign(failure, { cause: error })
  }
  return {
    ...judged,
    ...(await keeper.keep(judged.verdict)),
    readLogs: () => keeper.logs(),
    revise: verdict => keeper.keep(verdict),
  }
}

/** Returns the verdict on a recording: that of the judge, unless the recording reports a worse one. */
export function judgeRecording(recording: Recording, progress: StepListener): RunResult {
  const { record, reported, seconds = 0, whyNoRecord } = recording
  if (!record && reported.soak)
    return {
      verdict: reported,
      seconds: reported.soak.elapsedMs / 1_000,
      whyNoRecord: 'each round of a soak has its own',
    }
  if (!record) return { verdict: reported, seconds, whyNoRecord }
  return { record, verdict: worseOf(judge(record), reported, progress), seconds: secondsOf(record.phases) }
}

/** Writes the file of `--record`. An error is only printed, so that the verdict is shown even if the disk is full. */
export function storeRecord(record: RunRecord, file: string, progress: StepListener): void {
  try {
    writeOutput({ option: '--record', kind: 'record', file }, textsOfRun(record))
  } catch (error) {
    progress.line(`the record cannot be written: ${(error as Error).message}`)
  }
}

/**
 * Returns the worse of two verdicts. They can differ, because the operator's runner has judged the record too, and may
 * be of another version.
 */
export function worseOf(verdict: Verdict, reported: Verdict | undefined, progress: StepListener): Verdict {
  if (!reported || reported.result === verdict.result) return verdict
  const said = reported.result.replace(/^./, letter => letter.toUpperCase())
  progress.line(`the status says ${said}, but the record was judged ${verdict.result}; the worse result counts`)
  const result = worst(reported.result, verdict.result)
  return result === verdict.result ? verdict : { ...verdict, result, reason: reported.reason, cause: reported.cause }
}

/** Returns the verdict on a run that left no record. It has no findings. */
export const verdictWithoutRecord = (
  { metadata, spec }: { metadata: Pick<ChaosExperiment['metadata'], 'name'>; spec: { testnet: string } },
  { result, reason, cause, fidelity = 'userspace' }: Pick<Verdict, 'result' | 'reason'> & Partial<Verdict>,
): Verdict => ({
  experiment: metadata.name,
  testnet: spec.testnet,
  result,
  reason,
  ...(cause && { cause }),
  fidelity,
  targets: [],
  phases: [],
  findings: [],
  remarks: [],
})
