// Lets as many runs go on at a time as the machine has room for. Suites and searches share it (ADR 172).

import pLimit from 'p-limit'
import { isTwin } from '../../api/roles.ts'
import { testnetsIn } from '../../api/several-testnets.ts'
import type { Testnet } from '../../api/testnet.ts'
import { canAt } from '../../testnet/abilities.ts'
import { placements } from '../../testnet/expand.ts'
import { hasFixedSubnets } from '../../testnet/images.ts'
import { Concurrency, readMachine } from './concurrency.ts'

const ADJUST_EVERY_MS = 1_000

export interface SchedulerOptions {
  /** The number of runs at a time. Default: as many as the CPU time and the memory of this machine allow. */
  readonly jobs?: number | undefined
  /** The testnet as it is written, against which the size of each run counts. */
  readonly testnet: Testnet
  /** Returns how many runs may begin beyond that number now. */
  readonly moreJobs?: () => number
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
  return isInCluster && testnet.others
    ? 'its testnets know each other by names that a namespace has only once'
    : undefined
}

export class Scheduler {
  readonly #options: SchedulerOptions
  readonly #concurrency: Concurrency
  readonly #limit
  readonly #timer: NodeJS.Timeout

  constructor(options: SchedulerOptions) {
    this.#options = options
    this.#concurrency = new Concurrency(runningNodes(options.testnet))
    this.#limit = pLimit(this.jobs)
    this.#timer = setInterval(() => {
      this.#concurrency.adjust(readMachine())
      this.#limit.concurrency = this.jobs
    }, ADJUST_EVERY_MS)
  }

  /** The number of runs that may go on now. */
  get jobs(): number {
    const { jobs = this.#concurrency.jobs, moreJobs } = this.#options
    return jobs + (moreJobs?.() ?? 0)
  }

  /** Does the work of a run on this testnet when its turn has come. Fewer runs go on at a time after one that `wasOverloaded`. */
  run<Result>(
    testnet: Testnet,
    work: () => Promise<Result>,
    wasOverloaded: (result: Result) => boolean,
  ): Promise<Result> {
    return this.#limit(async () => {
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
    clearInterval(this.#timer)
  }
}
