// Ends the processes of a client that left the process group of its node, as daemons and the children of `timeout` do.
// They inherit a variable that names the folder of the node. Linux only.
import { readdirSync, readFileSync } from 'node:fs'
import { sep } from 'node:path'
import { sendSignal } from '../../foundation/process/signals.ts'

const VARIABLE = 'TRELLIS_NODE_FOLDER'

/** Returns the mark for the environment of a node's process. */
export const daemonMark = (folder: string): NodeJS.ProcessEnv => ({ [VARIABLE]: `${folder}${sep}` })

/** Returns the mark of this process, for a program that it starts in another container. */
export const ownDaemonMark = (): NodeJS.ProcessEnv => ({ [VARIABLE]: process.env[VARIABLE] })

/** Kills all processes of the nodes in or below this folder. */
export const killDaemons = (folder: string): void => killMarked(`${VARIABLE}=${folder}${sep}`)

/** Kills all processes that have this text in their environment. */
export function killMarked(mark: string): void {
  if (process.platform !== 'linux') return
  for (const pid of readdirSync('/proc').filter(name => /^\d+$/.test(name)))
    if (hasMark(pid, mark)) sendSignal(Number(pid), 'SIGKILL')
}

function hasMark(pid: string, mark: string): boolean {
  try {
    return readFileSync(`/proc/${pid}/environ`).includes(mark)
  } catch {
    // It has ended, or belongs to another user.
    return false
  }
}
