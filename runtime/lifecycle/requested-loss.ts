// A power loss or damage that a kill request asks for. The process that serves it loads this file only then.
import { fileLossSchema, type LostData } from '../../api/host-faults.ts'
import { threadStates } from '../../foundation/freeze.ts'
import { pause } from '../../foundation/pause.ts'
import { processTree } from '../../foundation/process-usage.ts'
import { applyFileLoss } from '../host/lose-data.ts'
import { HttpError } from '../http/errors.ts'

/** The runner waits longer for the answer. */
const STOPPED_WITHIN_MS = 3_000
const POLL_EVERY_MS = 10

/** `leader`: the first process of a paused node. A write that it or its tracer had begun must end first. @throws HttpError */
export async function loseRequested(dataDir: string, loss: unknown, leader?: number): Promise<LostData | undefined> {
  const parsed = fileLossSchema.safeParse(loss)
  if (!parsed.success) throw new HttpError('bad-request', 'loss: expected a power loss or damage', 'loss')
  for (const deadline = Date.now() + STOPPED_WITHIN_MS; leader && isBusy(leader); await pause(POLL_EVERY_MS))
    if (Date.now() > deadline) throw new HttpError('busy', 'a process of the node still waits for its disk; try again')
  return applyFileLoss(dataDir, parsed.data, Date.now())
}

/** Whether a thread of the node runs, or waits for a disk. */
const isBusy = (leader: number): boolean =>
  processTree([leader])
    .filter(pid => pid !== process.pid)
    .flatMap(threadStates)
    .some(state => state === 'R' || state === 'D')
