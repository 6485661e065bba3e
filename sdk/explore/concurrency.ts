// How many real runs go on at a time on this machine. A run mostly waits for blocks, so a light client leaves room for more of them.
import { availableParallelism, cpus } from 'node:os'

/** Nodes of all testnets together for each core, until a run has shown what they need. */
const NODES_PER_CORE = 6
/** The rest is for the moments at which testnets start. */
const BUSY_SHARE = 0.75
const MAX_JOBS_PER_CORE = 3
/** Runs without an overload after which one more at a time is tried again: another program may have caused the last. */
const CALM_RUNS = 12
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
  /** The fewest jobs at which a run was overloaded. */
  #tooMany = Number.POSITIVE_INFINITY
  #calmRuns = 0
  #running = 0
  /** The time of all runs together, up to the last reading. */
  #runMs = 0
  #readAtMs = 0
  readonly #nodes: number
  readonly #cores: number
  readonly #usual: number

  /** `nodes`: of one testnet. */
  constructor(nodes: number, timeLapse = 1, cores = availableParallelism()) {
    this.#nodes = nodes
    this.#cores = cores
    this.#jobs = this.#usual = Math.min(cores, Math.max(1, Math.floor((cores * NODES_PER_CORE) / (nodes * timeLapse))))
  }

  get jobs(): number {
    return this.#jobs
  }

  /** Notes the start of a run. Returns the function to call at its end, which changes `jobs` by one at most. */
  begin(start: MachineReading): (end: MachineReading, wasOverloaded: boolean) => void {
    const [runMsBefore, jobsBefore] = [this.#advance(start, 1), this.#jobs]
    return (end, wasOverloaded) => {
      const coresPerRun = (end.busyMs - start.busyMs) / (this.#advance(end, -1) - runMsBefore)
      // Other programs count as busy time too, so only an overloaded run leads below the usual number.
      const fitting = Math.max(this.#usual, Math.round((BUSY_SHARE * this.#cores) / coresPerRun) || 0)
      // Runs that were overloaded together count once.
      if (wasOverloaded) this.#tooMany = Math.min(this.#tooMany, Math.max(2, jobsBefore, this.#jobs))
      this.#calmRuns = wasOverloaded ? 0 : this.#calmRuns + 1
      if (this.#calmRuns > 0 && this.#calmRuns % CALM_RUNS === 0) this.#tooMany++
      const step = Math.sign(Math.min(fitting, this.#cores * MAX_JOBS_PER_CORE, this.#tooMany - 1) - this.#jobs)
      // The next run takes the memory of this one.
      if (step < 0 || end.freeBytes >= 2 * this.#nodes * NODE_BYTES) this.#jobs += step
    }
  }

  #advance({ atMs }: MachineReading, change: number): number {
    this.#runMs += this.#running * (atMs - this.#readAtMs)
    this.#readAtMs = atMs
    this.#running += change
    return this.#runMs
  }
}
