// A power loss or damage that a kill request asks for. The process that serves it loads this file only then.
import { readdirSync, readFileSync } from 'node:fs'
import { fileLossSchema, type LostData } from '../../api/host-faults.ts'
import { pause } from '../../foundation/pause.ts'
import { applyFileLoss } from '../host/lose-data.ts'
import { HttpError } from '../http/errors.ts'

/** The runner waits longer for the answer. */
const STOPPED_WITHIN_MS = 3_000
const POLL_EVERY_MS = 10

/** `group`: the process group of a node that has got SIGSTOP. A write that it had begun must end first. @throws HttpError */
export async function loseRequested(dataDir: string, loss: unknown, group?: number): Promise<LostData | undefined> {
  const parsed = fileLossSchema.safeParse(loss)
  if (!parsed.success) throw new HttpError('bad-request', 'loss: expected a power loss or damage', 'loss')
  for (const deadline = Date.now() + STOPPED_WITHIN_MS; group && isBusy(group); await pause(POLL_EVERY_MS))
    if (Date.now() > deadline) throw new HttpError('busy', 'a process of the node still waits for its disk; try again')
  return applyFileLoss(dataDir, parsed.data, Date.now())
}

/** Whether a thread of the group runs, or waits for a disk. */
function isBusy(group: number): boolean {
  return readdirSync('/proc').some(pid => {
    try {
      return readdirSync(`/proc/${Number(pid)}/task`).some(thread => {
        // The name before these fields may contain spaces (proc_pid_stat(5)).
        const stat = readFileSync(`/proc/${pid}/task/${thread}/stat`, 'utf8')
        const [state, , own] = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
        return Number(own) === group && (state === 'R' || state === 'D')
      })
    } catch {
      // It is no process, or has ended.
      return false
    }
  })
}
