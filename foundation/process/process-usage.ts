// Measures the memory, the CPU time and the waits for a CPU of a process with its descendants. Needs Linux's /proc.
import { readdirSync, readFileSync } from 'node:fs'
import { dropOldest } from '../bounded-map.ts'
import { readAdoptions } from './adopted.ts'

export interface ProcessUsage {
  /** This is the resident memory (RSS). */
  readonly memoryBytes: number
  /** The CPU time since the start of the process. */
  readonly cpuMs: number
  readonly threads: number
}

/** Linux reports times in ticks of this length to programs, whatever its own timer is (USER_HZ in proc(5)). */
export const CPU_TICK_MS = 10
/** The name of the process that limits the CPU time of a node. It is not part of the node's usage. */
export const THROTTLE_NAME = 'trellis-cpu'
const MAX_PROCESSES = 256
/** The waits of further threads are not counted. A client usually has a few dozen. */
const MAX_THREADS = 2_048

/** Returns a file of the process in /proc, which is empty when the process has ended. */
export function readProcFile(pid: number, path: string): string {
  try {
    return readFileSync(`/proc/${pid}/${path}`, 'utf8')
  } catch {
    return ''
  }
}

/** Returns the ids of the threads of a process; none when it has ended. */
export function threadsOf(pid: number): string[] {
  try {
    return readdirSync(`/proc/${pid}/task`)
  } catch {
    return []
  }
}

/** Returns the processes and their descendants, parents first. */
export function processTree(roots: readonly number[]): number[] {
  const pids = [...roots]
  const [adopter, ...adopted] = readAdoptions()
  for (const pid of pids) {
    const children = threadsOf(pid).flatMap(task => readProcFile(pid, `task/${task}/children`).match(/\d+/g) ?? [])
    const others = pid === adopter ? adopted.filter(each => !pids.includes(each)) : []
    pids.push(...[...children.map(Number), ...others].slice(0, MAX_PROCESSES - pids.length))
  }
  return pids
}

/** Returns false for a process that has ended, also while no parent has waited for it. */
export const isProcessRunning = (pid: number): boolean =>
  /^[^ZX]/.test(readProcFile(pid, 'stat').replace(/^.*\) /s, ''))

/**
 * Returns the user and system time of a process, and that of its children that have ended; undefined when it has
 * ended itself.
 */
export function readCpuTime(pid: number): { readonly ownMs: number; readonly childrenMs: number } | undefined {
  // The name before the numbers may contain spaces.
  const fields = readProcFile(pid, 'stat')
    .replace(/^.*\) /s, '')
    .split(' ')
  const sumAt = (index: number): number => CPU_TICK_MS * (Number(fields[index]) + Number(fields[index + 1]))
  return fields.length > 1 ? { ownMs: sumAt(11), childrenMs: sumAt(13) } : undefined
}

const isThrottle = (pid: number): boolean => readProcFile(pid, 'comm') === `${THROTTLE_NAME}\n`

/** Returns the processes and those of their descendants that count for their usage. */
export const countedProcesses = (roots: readonly number[]): number[] =>
  [...new Set(processTree(roots))].filter(pid => !isThrottle(pid))

/** Reads a field such as `VmRSS: 120 kB` from a file of the process in /proc, and returns it in bytes. */
function readBytes(pid: number, path: string, field: string): number | undefined {
  const kiB = new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(readProcFile(pid, path))?.[1]
  return kiB === undefined ? undefined : 1_024 * Number(kiB)
}

/**
 * Returns the memory of a process and its descendants that is not a copy of a file, so the kernel cannot drop it. What
 * they share after a fork counts once, except before Linux 5.3 and for the processes of another user.
 */
export const readAnonymousBytes = (root: number): number =>
  countedProcesses([root]).reduce(
    (sum, pid) => sum + (readBytes(pid, 'smaps_rollup', 'Pss_Anon') ?? readBytes(pid, 'status', 'RssAnon') ?? 0),
    0,
  )

/** Returns the usage of the processes together; undefined when all have ended, or without /proc. */
export function readProcessUsage(pids: readonly number[]): ProcessUsage | undefined {
  let total: ProcessUsage | undefined
  for (const pid of pids) {
    const time = readCpuTime(pid)
    if (!time) continue
    total = {
      memoryBytes: (total?.memoryBytes ?? 0) + (readBytes(pid, 'status', 'VmRSS') ?? 0),
      cpuMs: (total?.cpuMs ?? 0) + time.ownMs + time.childrenMs,
      threads: (total?.threads ?? 0) + threadsOf(pid).length,
    }
  }
  return total
}

/**
 * Returns for how long the main thread of this process has run, and has waited for a CPU; zeros where the kernel does
 * not count that.
 */
export function readOwnSchedule(): { readonly ranNs: number; readonly waitedNs: number } {
  const [ranNs = 0, waitedNs = 0] = readProcFile(process.pid, 'schedstat').split(' ').map(Number)
  return { ranNs, waitedNs }
}

/**
 * Adds up the time for which threads could run but waited for a CPU (Linux's Documentation/scheduler/sched-stats.rst).
 * The kernel forgets that time when a thread ends, so this keeps what it last saw of each.
 */
export class CpuWaits {
  /**
   * Holds the nanoseconds that each thread has waited, by its id. A thread that is missing from one reading stays here
   * for a while, because the kernel's list of children may miss a process that still runs.
   */
  readonly #seen = new Map<string, number>()
  #totalNs: number | undefined

  /**
   * Returns the total wait in milliseconds of these processes and of all that were read before, or undefined if the
   * kernel does not count it.
   */
  read(pids: readonly number[]): number | undefined {
    const threads = pids.flatMap(pid => threadsOf(pid).map(thread => ({ pid, thread })))
    for (const { pid, thread } of threads.slice(0, MAX_THREADS)) {
      const [, waitedNs = 0, turns] = readProcFile(pid, `task/${thread}/schedstat`).split(' ').map(Number)
      // A kernel that does not count prints zeros, or has no such file.
      if (!turns) continue
      const before = this.#seen.get(thread) ?? 0
      // A smaller number belongs to a new thread with the same id.
      this.#totalNs = (this.#totalNs ?? 0) + (waitedNs < before ? waitedNs : waitedNs - before)
      this.#seen.delete(thread)
      this.#seen.set(thread, waitedNs)
    }
    dropOldest(this.#seen, 2 * MAX_THREADS)
    return this.#totalNs === undefined ? undefined : Math.floor(this.#totalNs / 1e6)
  }
}
