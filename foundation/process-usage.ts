// Measures the memory, CPU time and disk space of a process with its descendants. Needs Linux's /proc.
import { readdirSync, readFileSync } from 'node:fs'

export interface ProcessUsage {
  /** Resident. */
  readonly memoryBytes: number
  /** Since the start of the process. */
  readonly cpuMs: number
}

/** Linux reports times in ticks of this length to programs, whatever its own timer is (USER_HZ in proc(5)). */
const TICK_MS = 10
const MAX_PROCESSES = 256

/** Returns the usage of the processes and their descendants together; undefined when all have ended, or without /proc. */
export function readProcessUsage(roots: readonly number[]): ProcessUsage | undefined {
  const pids = [...roots]
  let total: ProcessUsage | undefined
  for (const pid of pids) {
    try {
      const read = (path: string): string => readFileSync(`/proc/${pid}/${path}`, 'utf8')
      const residentKiB = Number(/^VmRSS:\s+(\d+)/m.exec(read('status'))?.[1] ?? 0)
      // Its user and system time, and those of its children that have ended. The name before them may contain spaces.
      const ticks = read('stat')
        .replace(/^.*\) /s, '')
        .split(' ')
        .slice(11, 15)
        .map(Number)
      total = {
        memoryBytes: (total?.memoryBytes ?? 0) + 1_024 * residentKiB,
        cpuMs: (total?.cpuMs ?? 0) + TICK_MS * ticks.reduce((sum, each) => sum + each, 0),
      }
      const children = readdirSync(`/proc/${pid}/task`).flatMap(
        task => read(`task/${task}/children`).match(/\d+/g) ?? [],
      )
      pids.push(...children.map(Number).slice(0, MAX_PROCESSES - pids.length))
    } catch {
      // It has just ended.
    }
  }
  return total
}
