// Keeps V8's heap small while the node has little to do, and lets it grow during a sync or under load. V8 alone sizes
// the heap for the start of the process: 20 MiB more for each node. A heap that always stays small slows a sync by
// 15 %.
import { performance } from 'node:perf_hooks'
import { setFlagsFromString } from 'node:v8'

/** How often the load of the process is measured. One such interval is a tick. */
const TICK_MS = 1_000
/** A tick with less working time than this counts as calm. */
const CALM_MS = 200
/** A node is busy once its working time above `CALM_MS` adds up to this. Its start and first connections take less. */
const BURST_MS = 2_000
/**
 * A transaction counts as this much work on any CPU. It lives for seconds, so a small heap copies it again and again.
 */
const TRANSACTION_MS = 1
/**
 * Once the process is this old, all the time in which its event loop is active counts as work, even if it only waits
 * for a CPU. That time is ignored earlier, because the nodes of a testnet start together and compete for the CPUs.
 */
const STARTED_AFTER_MS = 15_000

/**
 * The flags of V8, and the size of the slabs out of which Node cuts small buffers. A calm node has small slabs, because
 * one buffer that lives long, such as a hash, keeps its whole slab in memory.
 */
const settings = {
  calm: { flags: '--semi-space-growth-factor=1 --heap-growing-percent=60', slabBytes: 8_192 },
  busy: { flags: '--semi-space-growth-factor=2 --heap-growing-percent=100', slabBytes: Buffer.poolSize },
}

/**
 * Node has compiled code for its own modules, but V8 refuses it once a flag has changed. So these are loaded
 * before that.
 */
const builtInModules = [
  'assert',
  'cluster',
  'crypto',
  'dns/promises',
  'fs/promises',
  'http',
  'https',
  'os',
  'tty',
  'worker_threads',
  'zlib',
]

export interface HeapLoad {
  readonly state: keyof typeof settings
  /**
   * The sum of the working time above `CALM_MS` per tick, from 0 to `BURST_MS`. The state changes only at these ends.
   */
  readonly excessMs: number
}

/** Returns the load after a tick in which the process worked for `workMs`. */
export function nextLoad(last: HeapLoad, workMs: number): HeapLoad {
  const excessMs = last.excessMs + workMs - CALM_MS
  if (excessMs >= BURST_MS) return { state: 'busy', excessMs: BURST_MS }
  return excessMs <= 0 ? { state: 'calm', excessMs: 0 } : { ...last, excessMs }
}

/**
 * Starts the policy, and returns a function to which the caller reports how many transactions it has imported. Call
 * this before loading other code, because loading grows the heap. The flags of a calm node are set here, because V8
 * ignores `--semi-space-growth-factor=1` on the command line.
 */
export function adaptHeapToLoad(): (transactions: number) => void {
  let imported = 0
  let load: HeapLoad = { state: 'calm', excessMs: 0 }
  let usage = process.cpuUsage()
  let loop = performance.eventLoopUtilization()
  for (const name of builtInModules) process.getBuiltinModule(name)
  apply('calm')
  setInterval(() => {
    const { user, system } = process.cpuUsage(usage)
    const activeMs = performance.now() < STARTED_AFTER_MS ? 0 : performance.eventLoopUtilization(loop).active
    const next = nextLoad(load, Math.max((user + system) / 1_000, activeMs, imported * TRANSACTION_MS))
    imported = 0
    if (next.state !== load.state) apply(next.state)
    load = next
    usage = process.cpuUsage()
    loop = performance.eventLoopUtilization()
  }, TICK_MS).unref()
  return transactions => {
    imported += transactions
  }
}

function apply(state: HeapLoad['state']): void {
  setFlagsFromString(settings[state].flags)
  Buffer.poolSize = settings[state].slabBytes
}
