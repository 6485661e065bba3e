// Processes in other containers of a pod that count as children of the one that has asked for them, so that a pause, a CPU limit and
// the measurements reach them. The list is a file, because other processes of the node read it too.
import { readFileSync, renameSync, writeFileSync } from 'node:fs'

/** The variable with the path of that file. It is set only in a pod with such containers. */
export const ADOPTED_VARIABLE = 'TRELLIS_ADOPTED'

/** Makes exactly these processes children of this one. */
export function adopt(pids: readonly number[]): void {
  const file = process.env[ADOPTED_VARIABLE]
  if (!file) return
  writeFileSync(`${file}.new`, [process.pid, ...pids].join(' '))
  renameSync(`${file}.new`, file)
}

/** Returns the adopting process, followed by those that it has adopted; nothing where there are none. */
export function readAdoptions(): number[] {
  const file = process.env[ADOPTED_VARIABLE]
  try {
    return file ? readFileSync(file, 'utf8').split(' ').map(Number) : []
  } catch {
    // No process has started yet.
    return []
  }
}
