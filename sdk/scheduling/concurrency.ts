// Decides how many real runs execute at a time on this machine. A run mostly waits for blocks, so a client that needs
// little CPU time leaves room for more runs.
import { availableParallelism } from 'node:os'
import { readBusyMs } from './busy-time.ts'
import { OverloadLimit } from './overload-limit.ts'

/** Until a run has shown what its nodes need, all testnets together get this many nodes for each core. */
const NODES_PER_CORE = 6
/** The runner and the supervisor of a testnet take about as much CPU time as this many nodes. */
const OVERHEAD_NODES = 1
/** The runs may use this share of the CPU time. The rest is a reserve for the moments at which testnets start. */
const BUSY_SHARE = 0.85
const MAX_JOBS_PER_CORE = 4
/** The number of runs changes at most this often, so that testnets do not start together. */
const ADJUST_MS = 4_000
/**
 * After each `ADJUST_MS`, the earlier measurements keep this share of their weight. The estimate therefore covers about
 * half a minute, which includes several stages of a run.
 */
const KEPT_SHARE = 0.85
/**
 * Nothing is measured for this long, because the first testnets start together, which says nothing about what a run
 * needs later.
 */
const FIRST_START_MS = 10_000
/** Each further node may need this much memory with its sidecar. */
const NODE_BYTES = 512 * 2 ** 20

export interface MachineReading {
  readonly atMs: number
  /** All processes that share our cores have used this much CPU time so far. */
  readonly busyMs: number
  readonly freeBytes: number
}

export const readMachine = (): MachineReading => ({
  atMs: performance.now(),
  busyMs: readBusyMs(),
  freeBytes: process.availableMemory(),
})

export class Concurrency {
  #jobs: number
  readonly #overloads = new OverloadLimit()
  #runs = 0
  /**
   * This is the total size of the current runs. Here, in `#jobs` and in `#runMs`, the testnet as written counts as 1.
   */
  #size = 0
  /**
   * These are the recent running time of all runs together, up to `#countedAtMs`, and the machine's CPU time in the
   * same period.
   */
  #runMs = 0
  #busyMs = 0
  #countedAtMs = 0
  #reading: MachineReading | undefined
  #firstAtMs: number | undefined
  readonly #nodes: number
  readonly #cores: number
  /** This is the initial number of runs at a time, which follows from the cores and the nodes alone. */
  readonly #usual: number

  /** `nodes` is the number of nodes in one testnet. */
  constructor(nodes: number, cores = availableParallelism()) {
    this.#nodes = nodes
    this.#cores = cores
    this.#jobs = this.#usual = Math.min(cores, Math.max(1, Math.floor((cores * NODES_PER_CORE) / nodes)))
  }

  /**
   * Returns how many runs may execute now. It is lower while some have a larger testnet, and higher with smaller ones.
   */
  get jobs(): number {
    // A half is rounded down. Otherwise a run of half the size would let a whole run start too.
    return Math.max(1, this.#runs - Math.round(this.#size - this.#jobs))
  }

  /**
   * Notes the start of a run. Returns the function to call at its end, which lowers `jobs` if the machine
   * was overloaded.
   */
  begin(atMs: number, nodes = this.#nodes): (atMs: number, wasOverloaded: boolean) => void {
    const size = (nodes + OVERHEAD_NODES) / (this.#nodes + OVERHEAD_NODES)
    this.#runs++
    this.#addRunTime(atMs, size)
    return (endMs, wasOverloaded) => {
      this.#runs--
      this.#addRunTime(endMs, -size)
      this.#overloads.noteRun({ fromMs: atMs, toMs: endMs, wasOverloaded }, this.#jobs)
      this.#jobs = Math.min(this.#jobs, this.#overloads.jobs)
    }
  }

  /**
   * Moves `jobs` by at most one towards the number of runs for which there is enough CPU time. Call it about once a
   * second.
   */
  adjust(reading: MachineReading): void {
    this.#firstAtMs ??= reading.atMs
    if (reading.atMs - this.#firstAtMs < FIRST_START_MS) return
    if (!this.#reading) {
      this.#reading = reading
      this.#runMs = 0
      this.#countedAtMs = reading.atMs
    }
    const before = this.#reading
    if (reading.atMs - before.atMs < ADJUST_MS) return
    this.#reading = reading
    this.#addRunTime(reading.atMs, 0)
    this.#busyMs += reading.busyMs - before.busyMs
    const coresPerRun = this.#busyMs / this.#runMs
    this.#busyMs *= KEPT_SHARE
    this.#runMs *= KEPT_SHARE
    // Other programs count as busy time too. So only an overloaded run, and not this estimate, goes below the usual
    // number.
    const fitting = Math.max(this.#usual, Math.round((BUSY_SHARE * this.#cores) / coresPerRun) || 0)
    const step = Math.sign(Math.min(fitting, this.#cores * MAX_JOBS_PER_CORE, this.#overloads.jobs) - this.#jobs)
    // The number rises only if exactly that many runs are executing. With fewer it is untested, and with more the next
    // run has already started.
    const hasRoom = this.#runs === this.jobs && reading.freeBytes >= 2 * this.#nodes * NODE_BYTES
    if (step < 0 || hasRoom) this.#jobs += step
  }

  /** Adds the time since the last call to `#runMs`, and then changes the total size of the runs by `change`. */
  #addRunTime(atMs: number, change: number): void {
    this.#runMs += this.#size * (atMs - this.#countedAtMs)
    this.#countedAtMs = atMs
    this.#size += change
  }
}
