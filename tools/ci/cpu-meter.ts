// Measures the CPU time of a test file through /proc. It adds up the file's worker, the child processes that the worker
// has waited for, and orphans, such as detached supervisors and their nodes.
// Orphans are recognized by a variable in their environment and are sampled, so the time after their last sample is
// missing. The shared API server, the pods of a cluster and Vitest's main process are not counted.
import { existsSync, readdirSync, readFileSync } from 'node:fs'

const OWNER_VARIABLE = 'TEST_FILE_RUN'
const SAMPLE_MS = 1_000
const TICKS_PER_SECOND = 100

interface ProcessTimes {
  readonly parent: number
  readonly ownTicks: number
  /** This is the CPU time of the children that the process has waited for, including their own children. */
  readonly reapedTicks: number
}

const listProcesses = (): number[] =>
  existsSync('/proc/self') ? readdirSync('/proc').map(Number).filter(Number.isInteger) : []

/** Returns undefined if the process has ended. */
function readProcFile(pid: number, name: string): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'latin1')
  } catch {
    return undefined
  }
}

function readTimes(pid: number): ProcessTimes | undefined {
  const text = readProcFile(pid, 'stat')
  if (!text) return undefined
  // proc(5) numbers the fields from 1, and the name before the third may contain spaces.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
  const field = (number: number): number => Number(fields[number - 3])
  return { parent: field(4), ownTicks: field(14) + field(15), reapedTicks: field(16) + field(17) }
}

function readOwnSeconds(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1e6 + (readTimes(process.pid)?.reapedTicks ?? 0) / TICKS_PER_SECOND
}

/** Starts to measure this process and all that it starts from now on. The returned function stops, and returns the CPU seconds. */
export function startCpuMeter(): () => number {
  const owner = `${process.pid}-${performance.now()}`
  process.env[OWNER_VARIABLE] = owner
  const before = readOwnSeconds()
  const isOurs = new Map(listProcesses().map(pid => [pid, false]))
  const orphanTicks = new Map<number, number>()

  /**
   * Records the ticks of the orphans. Returns the ticks of the descendants that this process has not waited for yet.
   */
  const sample = (): number => {
    const ours = new Map<number, ProcessTimes>()
    for (const pid of listProcesses()) {
      const times = isOurs.get(pid) === false ? undefined : readTimes(pid)
      if (!times) continue
      // The parent counts too, because it may have started its child without the variable.
      const inherits = (): boolean => isOurs.get(times.parent) || !!readProcFile(pid, 'environ')?.includes(owner)
      if (isOurs.getOrInsertComputed(pid, () => times.parent === process.pid || inherits())) ours.set(pid, times)
    }
    const willBeReaped = ({ parent }: ProcessTimes): boolean => {
      if (parent === process.pid) return true
      const parentTimes = ours.get(parent)
      return parentTimes !== undefined && willBeReaped(parentTimes)
    }
    let pendingTicks = 0
    for (const [pid, times] of ours) {
      if (willBeReaped(times)) pendingTicks += times.ownTicks + times.reapedTicks
      else orphanTicks.set(pid, times.ownTicks)
    }
    return pendingTicks
  }

  const timer = setInterval(sample, SAMPLE_MS).unref()
  return () => {
    clearInterval(timer)
    const pendingTicks = sample()
    return readOwnSeconds() - before + orphanTicks.values().reduce((a, b) => a + b, pendingTicks) / TICKS_PER_SECOND
  }
}
