// Decides how many runs execute at a time in a cluster. Admission controllers may add containers and requests to a pod.
// So what a run takes from a quota is measured on the first run, and not computed.
import { OverloadLimit } from './overload-limit.ts'

/**
 * This many runs execute at a time if neither a quota nor the machines can be read. It is also the minimum without a
 * quota.
 */
const USUAL_JOBS = 2
/** The number is limited, because the command follows each run, and a search has a process for each. */
const MAX_JOBS = 16
/** Without a quota, the runs get this many pods for each core of the cluster. */
const PODS_PER_CORE = 2
/** The runner has a pod of its own. */
const RUNNER_PODS = 1

/** One line of a ResourceQuota, in the same unit for `hard` and `used`. */
export interface QuotaLine {
  readonly quota: string
  /** This is a name such as `pods` or `requests.cpu`. */
  readonly resource: string
  readonly hard: number
  readonly used: number
  /** At least this part of `used` belongs to the pods of the runs that are under way. */
  readonly ofPods: number
}

export interface ClusterReading {
  readonly quotas: readonly QuotaLine[]
  /**
   * These are the cores of all machines that accept pods. It is undefined if this user may not list the machines or the
   * quotas.
   */
  readonly cores: number | undefined
  /** Whether the faults of one of these runs have begun. Such a run has all its pods. */
  readonly isUnderWay: boolean
  /**
   * This is true if this user may not list the quotas, so that `quotas` is empty although the namespace may have some.
   */
  readonly areQuotasForbidden?: boolean
}

const lineKey = ({ quota, resource }: QuotaLine): string => `${quota}/${resource}`

/**
 * Tells whether a quota limits the work of the machines. A quota on other things, such as Secrets, says nothing about
 * their capacity.
 */
const limitsWork = ({ resource }: QuotaLine): boolean => /(^|[./])(pods|cpu|memory)$/.test(resource)

export class ClusterConcurrency {
  readonly #nodes: number
  readonly #overloads = new OverloadLimit()
  /** This is the first reading, from before any run. */
  #firstReading: ClusterReading | undefined
  /** Holds what a run of the testnet as written takes from each line of the quotas. */
  #demands: ReadonlyMap<string, number> | undefined
  /** The cluster has room for this many runs of the testnet as written. It need not be a whole number. */
  #fitting = 1
  #runs = 0
  /** The current runs have this many pods together. */
  #pods = 0

  /** `nodes` is the number of nodes in one testnet. */
  constructor(nodes: number) {
    this.#nodes = nodes
  }

  /** Returns how many runs may execute now. Under a quota it is 1 until the first run has shown what it takes. */
  get jobs(): number {
    return Math.max(1, Math.min(this.#overloads.jobs, MAX_JOBS, this.#runs + Math.floor(this.#fitting - this.#size)))
  }

  /** Returns the total size of the current runs, where the testnet as written counts as 1. */
  get #size(): number {
    return this.#pods / (this.#nodes + RUNNER_PODS)
  }

  /**
   * Notes the start of a run. Returns the function to call at its end, which lowers `jobs` if the cluster
   * was overloaded.
   */
  begin(fromMs: number, nodes = this.#nodes): (toMs: number, wasOverloaded: boolean) => void {
    this.#runs++
    this.#pods += nodes + RUNNER_PODS
    return (toMs, wasOverloaded) => {
      this.#overloads.noteRun({ fromMs, toMs, wasOverloaded }, this.jobs)
      this.#runs--
      this.#pods -= nodes + RUNNER_PODS
    }
  }

  /** Sets `jobs` to what the cluster has room for. The first reading must be from before the first run. */
  adjust(reading: ClusterReading): void {
    this.#firstReading ??= reading
    const { quotas } = this.#firstReading
    const usedBefore = new Map(quotas.map(line => [lineKey(line), line.used]))
    // Pods of others may have ended since the first reading.
    const demandOf = (line: QuotaLine): number =>
      Math.max(line.ofPods, line.used - (usedBefore.get(lineKey(line)) ?? 0)) / this.#size
    if (reading.isUnderWay && this.#runs > 0)
      this.#demands ??= new Map(reading.quotas.map(line => [lineKey(line), demandOf(line)]))
    if (quotas.length > 0 && !this.#demands) return
    const taken = reading.quotas.flatMap(line => {
      const demand = this.#demands?.get(lineKey(line)) ?? 0
      // A run that is starting has not taken its part yet. So the pods of others count with at least what they had at
      // first.
      const ofOthers = Math.max(usedBefore.get(lineKey(line)) ?? 0, line.used - this.#size * demand)
      return demand > 0 ? { line, fitting: (line.hard - ofOthers) / demand } : []
    })
    const ofMachines = Math.max(USUAL_JOBS, ((reading.cores ?? 0) * PODS_PER_CORE) / (this.#nodes + RUNNER_PODS))
    const limits = taken.map(({ fitting }) => fitting)
    this.#fitting = Math.min(...limits, taken.some(({ line }) => limitsWork(line)) ? MAX_JOBS : ofMachines)
  }
}
