// Lowers the priority of the nodes of a large testnet in namespaces. One process observes all nodes, and one injects
// all faults. On a saturated machine, each of the two would otherwise get only as much CPU time as a single node.
import { writeFileSync } from 'node:fs'
import { pause } from '../../foundation/async/pause.ts'

/** A smaller testnet keeps the usual priority. */
const NODES_PER_CORE = 4
/** Linux lowers the share by this factor for each step of the nice value (sched(7)). */
const STEP = 1.25
const MAX_NICE = 19
/** Without root, Linux accepts one change of a session in this time on the whole machine. */
const RETRY_MS = 100

/**
 * Returns the nice value for each node of a testnet of this size. Twice as many nodes get a quarter of the share each,
 * so that the share of the observer grows with its work.
 */
export function niceValue(nodes: number, cores: number): number {
  const crowding = Math.max(1, nodes / (NODES_PER_CORE * cores))
  return Math.min(MAX_NICE, Math.round(Math.log(crowding ** 2) / Math.log(STEP)))
}

/**
 * Gives the nice value to the session of a process too, because Linux may share CPU time between sessions first.
 * Resolves when that is done, when the system has no such rule, or when `isRunning` says that the process has ended.
 * Never rejects.
 */
export async function niceSession(pid: number, nice: number, isRunning: () => boolean): Promise<void> {
  while (nice > 0 && isRunning()) {
    try {
      return writeFileSync(`/proc/${pid}/autogroup`, `${nice}`)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') return
    }
    await pause(RETRY_MS)
  }
}
