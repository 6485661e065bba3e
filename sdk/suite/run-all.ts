// Carries out all runs of one `trellis chaos run`: those of a folder, of variations or of many seeds, or a single one
// (ADR 33). It starts and stops their testnets if asked to, and repeats runs that an overloaded machine may have
// spoilt.

import type { ComparedRun } from '../../api/results/verdict.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { testnetFor } from '../../chaos/faults/testnet-for.ts'
import { isOnlyOverloaded, wasOverloaded } from '../../chaos/verdict/overload.ts'
import type { RunDriver, RunRequest, StartedTestnet, StepListener, UpRequest } from '../driver.ts'
import { InterruptedError, UsageError } from '../errors.ts'
import { describeFailure } from '../failure.ts'
import { endLine } from '../model/start-line.ts'
import { type RunResult, run, verdictWithoutRecord } from '../run.ts'
import { pruneRunFolders } from '../run-folder/prune.ts'
import { Scheduler } from '../scheduling/scheduler.ts'
import { asCopy } from '../testnet-copies.ts'
import { mayBeOfSlowness, mayHaveLackedRoom } from './repeat.ts'
import { longestFirst, type SuiteRun } from './selection.ts'

type SuiteRequest = RunRequest & Pick<SuiteRun, 'expectedMs'>

export interface RunAllOptions<Request> {
  /** If this is set, a testnet is started for the runs, and deleted afterwards. */
  readonly start?: Omit<UpRequest, 'testnet' | 'lifetime'> | undefined
  /**
   * If this is set, the first started testnet on which a run fails keeps running and is passed to it. No further run
   * begins.
   */
  readonly onKept?: ((testnet: Testnet) => void) | undefined
  /**
   * This many runs execute at a time. By default, it is as many as this machine or the cluster has room for. With 1,
   * the runs keep their order, and those of one experiment share a testnet. Otherwise the longest come first, and each
   * has its own testnet.
   */
  readonly jobs: number | undefined
  /** Whether the first failure ends all runs. */
  readonly failsFast?: boolean | undefined
  /** Receives a line for the user that is about no single run. */
  readonly onWarning?: ((line: string) => void) | undefined
  /** Returns the listener for a run, which is used from the start of its testnet until the testnet is gone. */
  readonly progressOf: (request: Request) => StepListener & { end?(): void }
  readonly onResult: (request: Request, result: RunResult & Pick<ComparedRun, 'repeatedAfter'>) => void
}

/** Tells whether the runs overlap, so that each needs a testnet of its own. */
export const goSideBySide = (runs: readonly unknown[], jobs: number | undefined): boolean =>
  jobs !== 1 && runs.length > 1

/**
 * Carries out the runs until the signal aborts. A run that cannot be carried out is inconclusive, and the others go on.
 * @throws the first error, if no run could be carried out
 */
export async function runAll<Request extends SuiteRequest>(
  driver: RunDriver,
  requests: readonly Request[],
  options: RunAllOptions<Request>,
  stop: AbortSignal,
): Promise<void> {
  const { start, jobs, onResult } = options
  const suite = new Suite(driver, options, stop, requests)
  // Old folders are pruned once here and not after each run, because the result of the suite links to all its runs.
  if (requests.length > 1) tryToPrune(driver.runsFolder, options.onWarning)
  const isSideBySide = goSideBySide(requests, jobs)
  /**
   * These results are held back, because the load of the other runs may have spoilt them. Such runs are repeated with
   * fewer at a time.
   */
  const doubtful = new Map<Request, RunResult>()
  const batches = isSideBySide
    ? longestFirst(requests).map(request => [request])
    : [...Map.groupBy(requests, ({ testnet }) => start && testnet).values()]
  const mostAtOnce = await suite.runBatches(batches, jobs, (request, result, mayLackRoom) => {
    if (isSideBySide && start && mayLackRoom) doubtful.set(request, result)
    else onResult(request, result)
  })
  // If no testnet has become steady, the cause is in the file, so only overloaded runs are repeated.
  const repeated = [...doubtful].filter(([, { verdict }]) => suite.hasBeenSteady || isOnlyOverloaded(verdict))
  await suite.runBatches(
    mostAtOnce > 1 ? repeated.map(([request]) => [request]) : [],
    Math.floor(mostAtOnce / 2) || 1,
    (request, result) => {
      const repeatedAfter = doubtful.get(request)?.verdict.reason
      doubtful.delete(request)
      onResult(request, { ...result, ...(repeatedAfter && { repeatedAfter }) })
    },
  )
  for (const [request, result] of doubtful) onResult(request, result)
  suite.throwIfNoneRan()
}

function tryToPrune(runsFolder: string, onWarning: RunAllOptions<unknown>['onWarning']): void {
  try {
    const deleted = pruneRunFolders(runsFolder, '', Date.now())
    if (deleted) onWarning?.(deleted)
  } catch {
    // Each run reports a folder that cannot be written.
  }
}

/** `mayLackRoom` says that a busy machine can explain why the run is inconclusive (repeat.ts). */
type OnResult<Request> = (request: Request, result: RunResult, mayLackRoom: boolean) => void

/** Holds the state that the runs of one command share. */
class Suite<Request extends SuiteRequest> {
  hasBeenSteady = false
  readonly #driver: RunDriver
  readonly #options: RunAllOptions<Request>
  readonly #size: number
  /** In a cluster, testnets that exist at the same time need different names. */
  readonly #renames: boolean
  /** This aborts when a failure ends the other runs. */
  readonly #failed = new AbortController()
  readonly #signal: AbortSignal
  readonly #errors: unknown[] = []
  #hasResult = false
  #isKept = false

  constructor(driver: RunDriver, options: RunAllOptions<Request>, stop: AbortSignal, requests: readonly Request[]) {
    this.#driver = driver
    this.#options = options
    this.#size = requests.length
    this.#renames = driver.roomReader !== undefined && goSideBySide(requests, options.jobs)
    this.#signal = AbortSignal.any([stop, this.#failed.signal])
  }

  /**
   * Gives each batch a testnet, on which its runs follow each other. Returns the largest number of batches that ran at
   * a time.
   */
  async runBatches(
    batches: readonly Request[][],
    jobs: number | undefined,
    onResult: OnResult<Request>,
  ): Promise<number> {
    const [first] = batches.flat()
    if (!first) return 0
    const readCluster = this.#driver.roomReader?.(first.testnet.metadata.name)
    const scheduler = new Scheduler({ jobs, testnet: first.testnet, readCluster, onWarning: this.#options.onWarning })
    let running = 0
    let most = 0
    const runCounted = async (batch: readonly Request[]): Promise<boolean> => {
      let isOverloaded = false
      most = Math.max(most, ++running)
      await this.#runBatch(batch, (request, result, mayLackRoom) => {
        isOverloaded ||= mayLackRoom || wasOverloaded(result.verdict)
        onResult(request, result, mayLackRoom)
      }).finally(() => running--)
      return isOverloaded
    }
    const all = batches.map(batch => scheduler.run((batch[0] ?? first).testnet, () => runCounted(batch), Boolean))
    // All batches must end before an error is thrown, so that no testnet is left behind.
    await Promise.allSettled(all)
    scheduler.close()
    await Promise.all(all)
    return most
  }

  throwIfNoneRan(): void {
    if (this.#errors.length > 0 && !this.#hasResult) throw this.#errors[0]
  }

  /** Starts a testnet if needed, carries out the batch's runs on it in order, and then stops or keeps it. */
  async #runBatch(batch: readonly Request[], onResult: OnResult<Request>): Promise<void> {
    const { start, onKept, progressOf } = this.#options
    const [first] = batch
    if (!first || this.#signal.aborted || this.#isKept) return
    const progress = progressOf(first)
    const experiments = batch.map(({ experiment }) => experiment)
    const batchTestnet = this.#renames ? asCopy(first.testnet, experiments) : first.testnet
    let started: StartedTestnet | undefined
    try {
      // A private testnet is hidden from the user's commands, so one that may be kept is only temporary.
      const lifetime = onKept ? 'temporary' : 'private'
      const testnet = testnetFor(batchTestnet, experiments)
      started = start && (await this.#driver.up({ ...start, testnet, lifetime }, progress, this.#signal))
      await started?.ready()
      await started?.converged?.(experiments.every(({ spec }) => spec.steadyState.finalizing !== false))
      for (const request of batch) {
        const endsTestnet = started !== undefined && request === batch.at(-1) && !onKept
        const place = {
          on: started,
          endsTestnet,
          keepsOlderRuns: this.#size > 1,
          ...(this.#renames && { testnet: batchTestnet }),
        }
        await this.#runOne(request, place, progress, onResult)
      }
    } catch (error) {
      for (const request of batch) this.#reportError(request, error, onResult)
    }
    if (started && this.#isKept) {
      started.detach?.()
      onKept?.(first.testnet)
    } else if (started) {
      progress.update(endLine(batchTestnet))
      await started.stop().catch(error => progress.line(describeFailure(error).problems.join('; ')))
    }
    progress.end?.()
  }

  async #runOne(request: Request, place: Partial<RunRequest>, progress: StepListener, onResult: OnResult<Request>) {
    if (this.#signal.aborted || this.#isKept) return
    const { onKept, failsFast } = this.#options
    try {
      const ended = await run(this.#driver, { ...request, ...place }, progress, this.#signal)
      // The verdict gets the original names back, because a CI system follows a test from job to job by its name.
      const names = { testnet: request.testnet.metadata.name, experiment: request.experiment.metadata.name }
      const result = this.#renames ? { ...ended, verdict: { ...ended.verdict, ...names } } : ended
      const hasFailed = result.verdict.result === 'failed'
      this.#hasResult = true
      this.hasBeenSteady ||= Boolean(result.record?.steady)
      this.#isKept ||= onKept !== undefined && hasFailed
      // A run that another's failure has cut short counts as not run.
      if (!this.#failed.signal.aborted || result.verdict.result !== 'inconclusive')
        onResult(request, result, mayHaveLackedRoom(result))
      if (hasFailed && failsFast)
        this.#failed.abort(new InterruptedError('another run has failed', 'leave out --fail-fast'))
    } catch (error) {
      this.#reportError(request, error, onResult)
    }
  }

  /** Reports a run that could not be carried out as inconclusive, and remembers its error. */
  #reportError(request: Request, error: unknown, onResult: OnResult<Request>): void {
    // Among several runs, one that an interrupt has ended counts as not run. An error of the judge is still reported,
    // because it names the record.
    if (this.#signal.aborted && this.#size > 1 && !(error instanceof UsageError && error.code === 'internal')) return
    this.#errors.push(error)
    const { problems, detail } = describeFailure(error)
    const reason = [...problems, ...detail].join('; ').replaceAll('\n', '; ')
    const fidelity = request.seed === undefined ? 'userspace' : 'simulated'
    const verdict = verdictWithoutRecord(request.experiment, { result: 'inconclusive', reason, fidelity })
    onResult(request, { verdict, seconds: 0 }, mayBeOfSlowness(error))
  }
}
