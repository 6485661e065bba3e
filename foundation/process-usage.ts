// Measures the memory and CPU time of a process with its descendants. Needs Linux's /proc.
import { readdirSync, readFileSync } from 'node:fs'

export interface ProcessUsage {
  /** Resident. */
  readonly memoryBytes: number
  /** The CPU time since the start of the process. */
  readonly cpuMs: number
}

/** Linux reports times in ticks of this length to programs, whatever its own timer is (USER_HZ in proc(5)). */
export const CPU_TICK_MS = 10
/** The name of the process that limits the CPU time of a node. It is not part of the node's usage. */
export const THROTTLE_NAME = 'trellis-cpu'
const MAX_PROCESSES = 256

/** Returns a file of the process in /proc, which is empty when the process has ended. */
export function readProcFile(pid: number, path: string): string {
  try {
    return readFileSync(`/proc/${pid}/${path}`, 'utf8')
  } catch {
    return ''
  }
}

/** Returns the processes and their descendants, parents first. */
export function processTree(roots: readonly number[]): number[] {
  const pids = [...roots]
  for (const pid of pids) {
    try {
      const children = readdirSync(`/proc/${pid}/task`).flatMap(
        task => readProcFile(pid, `task/${task}/children`).match(/\d+/g) ?? [],
      )
      pids.push(...children.map(Number).slice(0, MAX_PROCESSES - pids.length))
    } catch {
      // It has just ended.
    }
  }
  return pids
}

/** Returns false for a process that has ended, also while no parent has waited for it. */
export const isProcessRunning = (pid: number): boolean =>
  /^[^ZX]/.test(readProcFile(pid, 'stat').replace(/^.*\) /s, ''))

/** Returns the user and system time of a process, and that of its children that have ended; undefined when it has ended itself. */
export function readCpuTime(pid: number): { readonly ownMs: number; readonly childrenMs: number } | undefined {
  // The name before the numbers may contain spaces.
  const fields = readProcFile(pid, 'stat')
    .replace(/^.*\) /s, '')
    .split(' ')
  const sumAt = (index: number): number => CPU_TICK_MS * (Number(fields[index]) + Number(fields[index + 1]))
  return fields.length > 1 ? { ownMs: sumAt(11), childrenMs: sumAt(13) } : undefined
}

const isThrottle = (pid: number): boolean => readProcFile(pid, 'comm') === `${THROTTLE_NAME}\n`

function readBytes(pid: number, path: string, field: string): number | undefined {
  const kiB = new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(readProcFile(pid, path))?.[1]
  return kiB === undefined ? undefined : 1_024 * Number(kiB)
}

/**
 * Returns the memory of a process and its descendants that is not a copy of a file, so the kernel cannot drop it. What they share
 * after a fork counts once, except before Linux 5.3 and for the processes of another user.
 */
export const readAnonymousBytes = (root: number): number =>
  processTree([root])
    .filter(pid => !isThrottle(pid))
    .reduce(
      (sum, pid) => sum + (readBytes(pid, 'smaps_rollup', 'Pss_Anon') ?? readBytes(pid, 'status', 'RssAnon') ?? 0),
      0,
    )

/** Returns the usage of the processes and their descendants together; undefined when all have ended, or without /proc. */
export function readProcessUsage(roots: readonly number[]): ProcessUsage | undefined {
  let total: ProcessUsage | undefined
  for (const pid of processTree(roots)) {
    const time = readCpuTime(pid)
    if (!time || isThrottle(pid)) continue
    total = {
      memoryBytes: (total?.memoryBytes ?? 0) + (readBytes(pid, 'status', 'VmRSS') ?? 0),
      cpuMs: (total?.cpuMs ?? 0) + time.ownMs + time.childrenMs,
    }
  }
  return total
}
