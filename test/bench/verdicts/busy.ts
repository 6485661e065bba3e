// Measures how busy the machine is, and keeps it busy with burners, which only use CPU time. They are threads, so they
// always end with the benchmark.
import { existsSync, readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import { isMainThread, Worker, workerData } from 'node:worker_threads'

const BURN_MS = 2_000
const LOOK_MS = 100
/** A burner that should only use idle time pauses at this utilization. */
const SATURATED = 0.9
const PRESSURE_FILE = '/proc/pressure/cpu'

export interface CpuUse {
  /** The share of the time of all cores that was not idle. */
  readonly utilization: number
  /** The share of the time in which some thread waited for a core (PSI); absent where the kernel does not count it. */
  readonly pressure?: number
}

function readCounters() {
  const [, ...fields] = readFileSync('/proc/stat', 'utf8').split('\n', 1)[0]!.split(/ +/)
  // The fields after the eighth are contained in the first two.
  const ticks = fields.slice(0, 8).map(Number)
  const pressure = existsSync(PRESSURE_FILE) ? /total=(\d+)/.exec(readFileSync(PRESSURE_FILE, 'utf8')) : null
  return {
    at: performance.now(),
    all: ticks.reduce((sum, each) => sum + each),
    idle: ticks[3]! + ticks[4]!,
    waitedMs: pressure ? Number(pressure[1]) / 1_000 : undefined,
  }
}

/** Returns a function that tells the machine's use of its cores since this call. */
export function measureCpuUse(): () => CpuUse {
  const before = readCounters()
  return () => {
    const { at, all, idle, waitedMs } = readCounters()
    return {
      utilization: 1 - (idle - before.idle) / (all - before.all),
      ...(waitedMs !== undefined && { pressure: (waitedMs - before.waitedMs!) / (at - before.at) }),
    }
  }
}

/** Starts a burner of normal priority for each core, and returns the function that ends them. */
export function startBurners(onlyFillUp: boolean): () => Promise<unknown> {
  const start = () => new Worker(new URL(import.meta.url), { workerData: { onlyFillUp } })
  const burners = Array.from({ length: availableParallelism() }, start)
  return () => Promise.all(burners.map(burner => burner.terminate()))
}

async function burn(onlyFillUp: boolean): Promise<never> {
  for (;;) {
    if (onlyFillUp) {
      const use = measureCpuUse()
      await delay(LOOK_MS)
      if (use().utilization >= SATURATED) continue
    }
    const end = performance.now() + BURN_MS
    while (performance.now() < end);
  }
}

if (!isMainThread) await burn(workerData.onlyFillUp)
