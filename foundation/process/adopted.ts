// A node may have processes in several containers of its pod, which are not children of its main process. That process
// can adopt them: they then count as its children, so that a pause, a CPU limit and the measurements reach them. The
// list of adopted processes is kept in a file, because other processes of the node read it too.
import { readFileSync, renameSync, writeFileSync } from 'node:fs'

/** This environment variable has the path of that file. It is set only in a pod with such containers. */
export const ADOPTED_VARIABLE = 'TRELLIS_ADOPTED'

/** Makes these processes count as children of this one, in place of those that it had adopted before. */
export function adopt(pids: readonly number[]): void {
  const file = process.env[ADOPTED_VARIABLE]
  if (!file) return
  writeFileSync(`${file}.new`, [process.pid, ...pids].join(' '))
  renameSync(`${file}.new`, file)
}

/**
 * Returns the pid of the adopting process, followed by the pids that it has adopted. The list is empty if
 * nothing adopts.
 */
export function readAdoptions(): number[] {
  const file = process.env[ADOPTED_VARIABLE]
  try {
    return file ? readFileSync(file, 'utf8').split(' ').map(Number) : []
  } catch {
    // No process has started yet.
    return []
  }
}
