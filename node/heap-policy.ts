// Keeps V8's heap small while the node has little to do, and lets it grow during a sync or under load. V8 alone sizes the heap
// for the start of the process: 20 MiB more for each node. A heap that always stays small slows a sync by 15 %.
import { setFlagsFromString } from 'node:v8'

const TICK_MS = 1_000
/** Processor time in a tick that counts as little. */
const CALM_CPU_MS = 200
/** A node is busy when it has used this much more. Its start and the first connections take less. */
const BURST_CPU_MS = 2_000

const flags = {
  calm: '--semi-space-growth-factor=1 --heap-growing-percent=40',
  busy: '--semi-space-growth-factor=2 --heap-growing-percent=100',
}

export interface Workload {
  readonly state: keyof typeof flags
  /** From 0 to BURST_CPU_MS. The state changes only at these ends. */
  readonly excessMs: number
}

/** The workload after a tick in which the process used `cpuMs`. */
export function nextWorkload(last: Workload, cpuMs: number): Workload {
  const excessMs = last.excessMs + cpuMs - CALM_CPU_MS
  if (excessMs >= BURST_CPU_MS) return { state: 'busy', excessMs: BURST_CPU_MS }
  return excessMs <= 0 ? { state: 'calm', excessMs: 0 } : { ...last, excessMs }
}

/** To be called before other code is loaded, which would grow the heap. V8 ignores a growth factor of 1 on the command line. */
export function adaptHeapToWorkload(): void {
  let workload: Workload = { state: 'calm', excessMs: 0 }
  let usage = process.cpuUsage()
  setFlagsFromString(flags.calm)
  setInterval(() => {
    const { user, system } = process.cpuUsage(usage)
    const next = nextWorkload(workload, (user + system) / 1_000)
    if (next.state !== workload.state) setFlagsFromString(flags[next.state])
    workload = next
    usage = process.cpuUsage()
  }, TICK_MS).unref()
}
