// One run of an experiment, in any world: the driver records it, the record is stored, and only then it is judged.

import { randomUUID } from 'node:crypto'
import { rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { LogLine } from '../api/log-line.ts'
import { type Verdict, worst } from '../api/verdict.ts'
import type { ChaosExperiment } from '../chaos/experiment/schema.ts'
import type { RunRecord } from '../chaos/record.ts'
import { runJson } from '../chaos/report/json.ts'
import { judge } from '../chaos/verdict/judge.ts'
import type { Recording, RunDriver, RunRequest, StepListener } from './driver.ts'
import { UsageError } from './errors.ts'
import { secondsOf } from './recorded-run.ts'

export interface RunResult extends Pick<Recording, 'record' | 'whyNoRecord' | 'crashLog'> {
  readonly verdict: Verdict
  readonly seconds: number
  /** The absolute path of the folder that the run has left. */
  readonly folder?: string | undefined
  /** The lines of all nodes, if the run did not pass. */
  readonly logs?: readonly LogLine[] | undefined
}

/**
 * Runs one experiment and returns its verdict. When the signal aborts, it lifts the faults and judges what was recorded.
 * @throws what the driver throws when the run cannot begin, and as `storeAndJudge`
 */
export async function run(
  driver: RunDriver,
  request: RunRequest,
  progress: StepListener,
  signal: AbortSignal,
): Promise<RunResult> {
  const recording = await driver.record(request, progress, signal)
  let result: RunResult | undefined
  try {
    result = storeAndJudge(recording, request.recordFile, progress)
    return result
  } finally {
    await recording.close?.(result?.verdict)
  }
}

/**
 * Writes the record to the file, and then judges it. Without a file it uses a temporary one, which stays only if the judge throws.
 * A temporary file also stays in place of one that cannot be written.
 * @throws UsageError `internal`, which names the stored record
 */
export function storeAndJudge(recording: Recording, file: string | undefined, progress: StepListener): RunResult {
  const { record, reported, seconds = 0, whyNoRecord, crashLog } = recording
  if (!record) return { verdict: reported, seconds, whyNoRecord, crashLog }
  const temporary = join(tmpdir(), `trellis-run-${randomUUID()}.json`)
  const stored = (file && store(record, file, 0o666, progress)) || store(record, temporary, 0o600, progress)
  const verdict = judgeStored(record, stored)
  if (file && stored === temporary) progress.line(`the record is in ${temporary} instead`)
  else rmSync(temporary, { force: true })
  return { record, verdict: worseOf(verdict, reported, progress), seconds: secondsOf(record.phases) }
}

/** Returns the file. A full disk must not cost the verdict, so a failure is only reported. */
function store(record: RunRecord, file: string, mode: number, progress: StepListener): string | undefined {
  try {
    writeFileSync(file, runJson(record), { mode })
    return file
  } catch (error) {
    progress.line(`the record cannot be written to ${file}: ${(error as Error).message}`)
    return undefined
  }
}

function judgeStored(record: RunRecord, file: string | undefined): Verdict {
  try {
    return judge(record)
  } catch (error) {
    throw new UsageError(
      `${record.experiment.name} could not be judged, and its record ${file ? `is in ${file}` : 'could not be stored'}`,
      `this is a bug in trellis, please report it:\n${(error as Error).stack ?? error}`,
      'internal',
    )
  }
}

/** The operator's runner has judged the record too. It may be of another version, and it saw a record that was not cut. */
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
