// Judges the journal of a run that no runner could finish, so that a failure which the journal proves is still
// reported. Anybody in the namespace can write that journal, so it is read in a thread with limits on memory and time.
import { once } from 'node:events'
import { extname, join } from 'node:path'
import { Worker } from 'node:worker_threads'
import pLimit from 'p-limit'
import { readPackedJournal } from '../runner/reporting/journal-storage.ts'
import type { RunnerStatus } from '../runner/reporting/outcome.ts'
import type { Api } from '../runtime/api.ts'
import { ApiError, ConnectionError, ifFound } from '../runtime/api-error.ts'
import type { OperatorStatus } from './run.ts'
import type { StoredExperiment } from './stored-experiment.ts'

/** The thread must fit into the 512 MiB that the chart gives the whole operator. */
const resourceLimits = { maxOldGenerationSizeMb: 192, maxYoungGenerationSizeMb: 16 }
const JUDGE_WITHIN_MS = 20_000
const inTurn = pLimit(1)

/**
 * Returns a failed status if the journal proves a failure, and otherwise the inconclusive status `end`.
 * @throws ApiError, ConnectionError
 */
export async function judgeLostRun(
  api: Api,
  experiment: StoredExperiment,
  end: OperatorStatus,
  signal: AbortSignal,
): Promise<OperatorStatus> {
  try {
    const judged = await inTurn(async () => {
      const packed = await ifFound(readPackedJournal(api, experiment, signal))
      return packed?.length ? await judgeInThread(packed, signal) : undefined
    })
    if (judged?.phase !== 'Failed') return end
    const { phase, reason, message, cause, verdict } = judged
    return { ...end, phase, reason, cause, verdict, message: `${message}; ${end.message}` }
  } catch (error) {
    if (signal.aborted || error instanceof ApiError || error instanceof ConnectionError) throw error
    return { ...end, message: `${end.message}; the operator could not judge its journal: ${(error as Error).message}` }
  }
}

async function judgeInThread(workerData: Buffer, signal: AbortSignal): Promise<RunnerStatus> {
  const script = join(import.meta.dirname, `judge-worker${extname(import.meta.filename)}`)
  const worker = new Worker(script, { workerData, resourceLimits })
  const late = AbortSignal.timeout(JUDGE_WITHIN_MS)
  try {
    const [status] = await once(worker, 'message', { signal: AbortSignal.any([signal, late]) })
    return status
  } catch (error) {
    throw late.aborted ? new Error(`that takes more than ${JUDGE_WITHIN_MS / 1_000} s`) : error
  } finally {
    await worker.terminate()
  }
}
