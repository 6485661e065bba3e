// Lets as many runs go on at a time as the machine or the cluster has room for. Suites and searches share it (ADR 33).

import pLimit from 'p-limit'
import { isTwin } from '../../api/testnet/roles.ts'
import { testnetsIn } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { pause } from '../../foundation/async/pause.ts'
import { hasFixedSubnets } from '../../testnet/containers/images.ts'
import { placements } from '../../testnet/expand.ts'
import { canAt } from '../../testnet/experiments/abilities.ts'
import { ClusterConcurrency, type ClusterReading } from './cluster-concurrency.ts'
import { Concurrency, readMachine } from './concurrency.ts'

const ADJUST_EVERY_MS = { machine: 1_000, cluster: 3_000 }

const QUOTAS_FORBIDDEN =
  'you may not list the ResourceQuotas of the namespace, so Trellis cannot tell how many runs fit; ask for that permission, or set --jobs'

export interface SchedulerOptions {
  /** This many runs execute at a time. By default, the CPU time and the memory of this machine decide. */
  readonly jobs?: number | undefined
  /** The size of each run is measured against this testnet, as it is written. */
  readonly testnet: Testnet
  /** If the runs take place in a cluster, this reads its room, which then counts in place of this machine's. */
  readonly readCluster?: ((signal: AbortSignal) => Promise<ClusterReading>) | undefined
  /** Returns how many runs may begin beyond that number now. */
  readonly moreJobs?: () => number
  /** Receives a line for the user, at most once, if the room in the cluster cannot be read. */
  readonly onWarning?: ((line: string) => void) | undefined
}

const runningNodes = (testnet: Testnet): number =>
  testnetsIn(testnet)
    .flatMap(each => placements(each))
    .filter(node => !isTwin(node)).length

/** Returns why only one copy of the testnet can run at a time; undefined if several can. */
export function whyOnlyOneCopy(testnet: Testnet, isInCluster: boolean): string | undefined {
  const specs = testnetsIn(testnet).map(({ spec }) => spec)
  // Like a trial of a search, each run needs a new chain.
  if (specs.some(spec => !canAt({ spec }, 'search', isInCluster ? 'cluster' : 'local')))
    return 'Trellis does not start its nodes'
  if (specs.some(hasFixedSubnets)) return 'its Compose file has a fixed subnet, which only one network can have'
  if (isInCluster && specs.flatMap(({ groups }) => groups).some(({ expose }) => expose?.ingress ?? expose?.httpRoute))
    return 'it is exposed under a host name, which only one testnet can have'
  return isInCluster && testnet.others
    ? 'its testnets know each other by names that a namespace has only once'
    : undefined
}

export class Scheduler {
  readonly #options: SchedulerOptions
  readonly #concurrency: Concurrency | ClusterConcurrency
  readonly #limit
  readonly #closed = new AbortController()
  #hasWarned = false
  /** This resolves once the room has been read, which must happen before the first run. */
  readonly #firstReading: Promise<void>

  constructor(options: SchedulerOptions) {
    const nodes = runningNodes(options.testnet)
    this.#options = options
    this.#concurrency = options.readCluster ? new ClusterConcurrency(nodes) : new Concurrency(nodes)
    this.#limit = pLimit(this.jobs)
    this.#firstReading = this.#adjust()
    void this.#keepAdjusting()
  }

  /** Returns how many runs may execute now. */
  get jobs(): number {
    const { jobs = this.#concurrency.jobs, moreJobs } = this.#options
    return jobs + (moreJobs?.() ?? 0)
  }

  /**
   * Calls `work` when there is room for a run on this testnet. After a result that `wasOverloaded`, fewer runs execute
   * at a time.
   */
  run<Result>(
    testnet: Testnet,
    work: () => Promise<Result>,
    wasOverloaded: (result: Result) => boolean,
  ): Promise<Result> {
    return this.#limit(async () => {
      await this.#firstReading
      const end = this.#concurrency.begin(performance.now(), runningNodes(testnet))
      let isOverloaded = false
      try {
        const result = await work()
        isOverloaded = wasOverloaded(result)
        return result
      } finally {
        end(performance.now(), isOverloaded)
        this.#limit.concurrency = this.jobs
      }
    })
  }

  close(): void {
    this.#closed.abort()
  }

  async #keepAdjusting(): Promise<void> {
    const { signal } = this.#closed
    await this.#firstReading
    while (!signal.aborted) {
      await pause(ADJUST_EVERY_MS[this.#options.readCluster ? 'cluster' : 'machine'], signal)
      if (!signal.aborted) await this.#adjust()
    }
  }

  /** Reads the load of the machine or the cluster, and updates how many runs may execute. */
  async #adjust(): Promise<void> {
    const { jobs, readCluster } = this.#options
    if (this.#concurrency instanceof Concurrency) this.#concurrency.adjust(readMachine())
    else if (jobs === undefined) {
      // The runs themselves report a cluster that does not answer.
      const reading = await readCluster?.(this.#closed.signal).catch(() => undefined)
      if (reading) this.#concurrency.adjust(reading)
      if (reading?.areQuotasForbidden && !this.#hasWarned) {
        this.#hasWarned = true
        this.#options.onWarning?.(QUOTAS_FORBIDDEN)
      }
    }
    this.#limit.concurrency = this.jobs
  }
}
