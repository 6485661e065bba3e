// Ends the processes of a client that left the process group of its node, as daemons and the children of `timeout` do.
// They inherit a variable that names the folder of the node. Linux only.
import { readdirSync, readFileSync } from 'node:fs'
import { sep } from 'node:path'
import { sendSignal } from '../../foundation/process/signals.ts'

const VARIABLE = 'TRELLIS_NODE_FOLDER'

/** Returns the mark for the environment of a node's process. */
export const daemonMark = (folder: string): Record<string, string> => ({ [VARIABLE]: `${folder}${sep}` })

/** Returns the mark of this process, for a program that it starts in another container. */
export const ownDaemonMark = (): NodeJS.ProcessEnv => ({ [VARIABLE]: process.env[VARIABLE] })

/** Returns all processes of the nodes in or below this folder. */
export const findDaemons = (folder: string): number[] => findMarked(`${VARIABLE}=${folder}${sep}`)

/** Kills all processes of the nodes in or below this folder. */
export const killDaemons = (folder: string): void => killMarked(`${VARIABLE}=${folder}${sep}`)

/** Kills all processes that have an entry in their environment that begins with this text. */
export function killMarked(mark: string): void {
  for (const pid of findMarked(mark)) sendSignal(pid, 'SIGKILL')
}

function findMarked(mark: string): number[] {
  if (process.platform !== 'linux') return []
  return readdirSync('/proc').flatMap(name => (/^\d+$/.test(name) && hasMark(name, mark) ? Number(name) : []))
}

function hasMark(pid: string, mark: string): boolean {
  try {
    return `\0${readFileSync(`/proc/${pid}/environ`, 'utf8')}`.includes(`\0${mark}`)
  } catch {
    // It has ended, or belongs to another user.
    return false
  }
}
