// The loop above `up` and `run`: the runs of a folder, of a matrix or of many seeds, or a single one (ADR 172).

import type { ComparedRun } from '../../api/results/verdict.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { testnetFor } from '../../chaos/faults/testnet-for.ts'
import { PreflightFailed } from '../../chaos/runner/phases/preflight.ts'
import { isOnlyOverloaded, wasOverloaded } from '../../chaos/verdict/overload.ts'
import type { RunDriver, RunRequest, StartedTestnet, StepListener, UpRequest } from '../driver.ts'
import { InterruptedError, UsageError } from '../errors.ts'
import { describeFailure } from '../failure.ts'
import { endLine } from '../model/start-line.ts'
import { type RunResult, run, verdictWithoutRecord } from '../run.ts'
import { pruneRunFolders } from '../run-folder/store.ts'
import { Scheduler } from '../scheduling/scheduler.ts'
import { asCopy } from '../testnet-copies.ts'
import { longestFirst, type SuiteRun } from './selection.ts'

type SuiteRequest = RunRequest & Pick<SuiteRun, 'expectedMs'>

export interface RunAllOptions<Request> {
  /** When it is given, the testnets of the runs are started for them, and deleted afterwards. */
  readonly start?: Omit<UpRequest, 'testnet' | 'lifetime'> | undefined
  /** When it is given, the first such testnet that fails is left running and passed to this, and no further run begins. */
  readonly onKept?: ((testnet: Testnet) => void) | undefined
  /**
   * How many runs go on at a time. Default: as many as this machine or the cluster has room for. With 1 the runs keep their order, and those of one
   * experiment share their testnet. Otherwise the longest come first, and each has its own.
   */
  readonly jobs: number | undefined
  /** Whether the first failure ends all runs. */
  readonly failsFast?: boolean | undefined
  /** Returns the listener for a run, from the start of its testnet until that is gone. */
  readonly progressOf: (request: Request) => StepListener & { end?(): void }
  readonly onResult: (request: Request, result: RunResult & Pick<ComparedRun, 'repeatedAfter'>) => void
}

/** Tells whether the runs overlap, so that each needs a testnet of its own. */
export const goSideBySide = (runs: readonly unknown[], jobs: number | undefined): boolean =>
  jobs !== 1 && runs.length > 1

/**
 * Carries out the runs until the signal aborts. One that cannot be carried out is inconclusive, and the others go on.
 * @throws the first error when no run could be carried out
 */
export async function runAll<Request extends SuiteRequest>(
  driver: RunDriver,
  requests: readonly Request[],
  options: RunAllOptions<Request>,
  stop: AbortSignal,
): Promise<void> {
  const { start, jobs, onResult } = options
  const suite = new Suite(driver, options, stop, requests)
  // Not after each run, because the result of the suite links them all.
  if (requests.length > 1) tryToPrune(driver.runsFolder)
  const isSideBySide = goSideBySide(requests, jobs)
  /** The results that wait for the end of the other runs, which may have spoilt them. */
  const doubtful = new Map<Request, RunResult>()
  const batches = isSideBySide
    ? longestFirst(requests).map(request => [request])
    : [...Map.groupBy(requests, ({ testnet }) => start && testnet).values()]
  const mostAtOnce = await suite.runBatches(batches, jobs, (request, result, mayLackRoom) => {
    if (isSideBySide && start && mayLackRoom) doubtful.set(request, result)
    else onResult(request, result)
  })
  // If no testnet has become steady, the cause is in its file.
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

function tryToPrune(runsFolder: string): void {
  try {
    pruneRunFolders(runsFolder, '', Date.now())
  } catch {
    // Each run reports a folder that cannot be written.
  }
}

/** `mayLackRoom`: it is inconclusive only because its machine was late, or its testnet was too slow to start or to become steady. */
type OnResult<Request> = (request: Request, result: RunResult, mayLackRoom: boolean) => void

const mayLackRoom = ({ verdict, record }: RunResult): boolean =>
  verdict.result === 'inconclusive' &&
  !record?.aborted &&
  (isOnlyOverloaded(verdict) || (!record?.steady && wasOverloaded(verdict)))

/** A busy machine also makes blocks come later than the file says, which the first phase of a run refuses. */
const mayBeOfSlowness = (error: unknown): boolean =>
  describeFailure(error).code === 'not-ready' || error instanceof PreflightFailed

/** What the runs of one command share. */
class Suite<Request extends SuiteRequest> {
  hasBeenSteady = false
  readonly #driver: RunDriver
  readonly #options: RunAllOptions<Request>
  readonly #size: number
  /** In a cluster, testnets that exist at the same time need different names. */
  readonly #renames: boolean
  /** Aborts when a failure ends the other runs. */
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

  /** Gives each batch a testnet, on which its runs follow each other. Returns the most batches that went on at a time. */
  async runBatches(
    batches: readonly Request[][],
    jobs: number | undefined,
    onResult: OnResult<Request>,
  ): Promise<number> {
    const [first] = batches.flat()
    if (!first) return 0
    const readCluster = this.#driver.roomReader?.(first.testnet.metadata.name)
    const scheduler = new Scheduler({ jobs, testnet: first.testnet, readCluster })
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
    // No testnet may outlive an error of another run.
    await Promise.allSettled(all)
    scheduler.close()
    await Promise.all(all)
    return most
  }

  throwIfNoneRan(): void {
    if (this.#errors.length > 0 && !this.#hasResult) throw this.#errors[0]
  }

  async #runBatch(batch: readonly Request[], onResult: OnResult<Request>): Promise<void> {
    const { start, onKept, progressOf } = this.#options
    const [first] = batch
    if (!first || this.#signal.aborted || this.#isKept) return
    const progress = progressOf(first)
    const experiments = batch.map(({ experiment }) => experiment)
    const own = this.#renames ? asCopy(first.testnet, experiments) : first.testnet
    let started: StartedTestnet | undefined
    try {
      // The commands of the user do not see a private testnet.
      const lifetime = onKept ? 'temporary' : 'private'
      const testnet = testnetFor(own, experiments)
      started = start && (await this.#driver.up({ ...start, testnet, lifetime }, progress, this.#signal))
      await started?.ready()
      await started?.converged?.(experiments.every(({ spec }) => spec.steadyState.finalizing !== false))
      for (const request of batch) {
        const endsTestnet = started !== undefined && request === batch.at(-1) && !onKept
        const place = {
          on: started,
          endsTestnet,
          keepsOlderRuns: this.#size > 1,
          ...(this.#renames && { testnet: own }),
        }
        await this.#runOne(request, place, progress, onResult)
      }
    } catch (error) {
      for (const request of batch) this.#fail(request, error, onResult)
    }
    if (started && this.#isKept) {
      started.detach?.()
      onKept?.(first.testnet)
    } else if (started) {
      progress.update(endLine(own))
      await started.stop().catch(error => progress.line(describeFailure(error).problems.join('; ')))
    }
    progress.end?.()
  }

  async #runOne(request: Request, place: Partial<RunRequest>, progress: StepListener, onResult: OnResult<Request>) {
    if (this.#signal.aborted || this.#isKept) return
    const { onKept, failsFast } = this.#options
    try {
      const ended = await run(this.#driver, { ...request, ...place }, progress, this.#signal)
      // A CI system follows a test from one job to the next by its name.
      const names = { testnet: request.testnet.metadata.name, experiment: request.experiment.metadata.name }
      const result = this.#renames ? { ...ended, verdict: { ...ended.verdict, ...names } } : ended
      const hasFailed = result.verdict.result === 'failed'
      this.#hasResult = true
      this.hasBeenSteady ||= Boolean(result.record?.steady)
      this.#isKept ||= onKept !== undefined && hasFailed
      // One that the failure of another has cut short counts as not run.
      if (!this.#failed.signal.aborted || result.verdict.result !== 'inconclusive')
        onResult(request, result, mayLackRoom(result))
      if (hasFailed && failsFast)
        this.#failed.abort(new InterruptedError('another run has failed', 'leave out --fail-fast'))
    } catch (error) {
      this.#fail(request, error, onResult)
    }
  }

  #fail(request: Request, error: unknown, onResult: OnResult<Request>): void {
    // Among several runs, one that an interrupt has ended counts as not run. An error of the judge names its record.
    if (this.#signal.aborted && this.#size > 1 && !(error instanceof UsageError && error.code === 'internal')) return
    this.#errors.push(error)
    const { problems, detail } = describeFailure(error)
    const reason = [...problems, ...detail].join('; ').replaceAll('\n', '; ')
    const fidelity = request.seed === undefined ? 'userspace' : 'simulated'
    const verdict = verdictWithoutRecord(request.experiment, { result: 'inconclusive', reason, fidelity })
    onResult(request, { verdict, seconds: 0 }, mayBeOfSlowness(error))
  }
}
