// How many real runs go on at a time on this machine. A run mostly waits for blocks, so a light client leaves room for more of them.
import { availableParallelism, cpus } from 'node:os'
import { OverloadLimit } from './overload-limit.ts'

/** Nodes of all testnets together for each core, until a run has shown what they need. */
const NODES_PER_CORE = 6
/** The runner and the supervisor of a testnet take about as much CPU time as so many nodes. */
const OVERHEAD_NODES = 1
/** The rest is for the moments at which testnets start. */
const BUSY_SHARE = 0.85
const MAX_JOBS_PER_CORE = 4
/** The time between two changes of the number, so that testnets do not start together. */
const ADJUST_MS = 4_000
/** What is left of the measurement so far after each of these intervals. It then spans about half a minute, and so some stages. */
const KEPT_SHARE = 0.85
/** The first testnets start together, which says nothing about what a run needs afterwards. */
const FIRST_START_MS = 10_000
/** What a further node may need with its sidecar. */
const NODE_BYTES = 512 * 2 ** 20

export interface MachineReading {
  readonly atMs: number
  /** The CPU time of all processes of the machine so far. */
  readonly busyMs: number
  readonly freeBytes: number
}

export const readMachine = (): MachineReading => ({
  atMs: performance.now(),
  busyMs: cpus().reduce((sum, { times: { user, nice, sys, irq } }) => sum + user + nice + sys + irq, 0),
  freeBytes: process.availableMemory(),
})

export class Concurrency {
  #jobs: number
  readonly #overloads = new OverloadLimit()
  #runs = 0
  /** The size of these runs together, where the testnet as it is written counts as 1. So it does in `#jobs` and `#runMs`. */
  #size = 0
  /** The recent time of all runs together, up to `#countedAtMs`, and the CPU time of the machine meanwhile. */
  #runMs = 0
  #busyMs = 0
  #countedAtMs = 0
  #reading: MachineReading | undefined
  #firstAtMs: number | undefined
  readonly #nodes: number
  readonly #cores: number
  readonly #usual: number

  /** `nodes`: of one testnet. */
  constructor(nodes: number, cores = availableParallelism()) {
    this.#nodes = nodes
    this.#cores = cores
    this.#jobs = this.#usual = Math.min(cores, Math.max(1, Math.floor((cores * NODES_PER_CORE) / nodes)))
  }

  /** The number of runs that may go on now. It is lower while some have a larger testnet, and higher with a smaller one. */
  get jobs(): number {
    // A half is rounded down, or a run of half the size would bring a whole one with it.
    return Math.max(1, this.#runs - Math.round(this.#size - this.#jobs))
  }

  /** Notes the start of a run. Returns the function to call at its end, which lowers `jobs` if the machine was overloaded. */
  begin(atMs: number, nodes = this.#nodes): (atMs: number, wasOverloaded: boolean) => void {
    const size = (nodes + OVERHEAD_NODES) / (this.#nodes + OVERHEAD_NODES)
    this.#runs++
    this.#count(atMs, size)
    return (endMs, wasOverloaded) => {
      this.#runs--
      this.#count(endMs, -size)
      this.#overloads.noteRun({ fromMs: atMs, toMs: endMs, wasOverloaded }, this.#jobs)
      this.#jobs = Math.min(this.#jobs, this.#overloads.jobs)
    }
  }

  /** Moves `jobs` by one at most towards the number of runs for which the CPU time suffices. Call it about once a second. */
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
    this.#count(reading.atMs, 0)
    this.#busyMs += reading.busyMs - before.busyMs
    const coresPerRun = this.#busyMs / this.#runMs
    this.#busyMs *= KEPT_SHARE
    this.#runMs *= KEPT_SHARE
    // Other programs count as busy time too, so only an overloaded run leads below the usual number.
    const fitting = Math.max(this.#usual, Math.round((BUSY_SHARE * this.#cores) / coresPerRun) || 0)
    const step = Math.sign(Math.min(fitting, this.#cores * MAX_JOBS_PER_CORE, this.#overloads.jobs) - this.#jobs)
    // A number that is not in use has not been tested. With more runs than that, the next one has started already.
    const hasRoom = this.#runs === this.jobs && reading.freeBytes >= 2 * this.#nodes * NODE_BYTES
    if (step < 0 || hasRoom) this.#jobs += step
  }

  #count(atMs: number, change: number): void {
    this.#runMs += this.#size * (atMs - this.#countedAtMs)
    this.#countedAtMs = atMs
    this.#size += change
  }
}
