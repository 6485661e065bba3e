// The loop above `up` and `run`: the runs of a matrix or of many seeds, or a single one.

import pLimit from 'p-limit'
import type { Testnet } from '../api/testnet.ts'
import { withWriteWatch } from '../chaos/faults/write-watch.ts'
import { fellBehind, firstFactor, loweredText, lowerFactor } from './chosen-lapse.ts'
import type { RunDriver, RunRequest, StartedTestnet, StepListener, UpRequest } from './driver.ts'
import { UsageError } from './errors.ts'
import { describeFailure } from './failure.ts'
import { endLine } from './model/start-line.ts'
import { type RunResult, run, verdictWithoutRecord } from './run.ts'

export interface RunAllOptions<Request> {
  /** When it is given, each testnet of the runs is started for them, and deleted afterwards. With `timeLapse: true` it is started again with a lower factor when the machine falls behind. */
  readonly start?:
    | (Omit<UpRequest, 'testnet' | 'lifetime' | 'timeLapse'> & { readonly timeLapse?: number | true | undefined })
    | undefined
  /** How many runs go on at a time. */
  readonly jobs: number
  readonly onResult: (request: Request, result: RunResult) => void
}

/**
 * Carries out the runs until the signal aborts. One that cannot be carried out is inconclusive, and the others go on.
 * @throws the first error when no run could be carried out
 */
export async function runAll<Request extends RunRequest>(
  driver: RunDriver,
  requests: readonly Request[],
  { start, jobs, onResult }: RunAllOptions<Request>,
  progress: StepListener,
  signal: AbortSignal,
): Promise<void> {
  const errors: unknown[] = []
  let hasResult = false
  const fail = (request: Request, error: unknown): void => {
    // Among several runs, one that an interrupt has ended counts as not run. An error of the judge names its record.
    if (signal.aborted && requests.length > 1 && !(error instanceof UsageError && error.code === 'internal')) return
    errors.push(error)
    const { problems, detail } = describeFailure(error)
    const reason = [...problems, ...detail].join('; ').replaceAll('\n', '; ')
    const fidelity = request.seed === undefined ? 'userspace' : 'simulated'
    const verdict = verdictWithoutRecord(request.experiment, { result: 'inconclusive', reason, fidelity })
    onResult(request, { verdict, seconds: 0 })
  }
  /** Returns the runs that are left, because the machine fell behind a factor that Trellis had chosen. */
  const runOn = async (
    testnet: Testnet | undefined,
    its: readonly Request[],
    timeLapse?: number,
  ): Promise<Request[]> => {
    const left: Request[] = []
    const runOne = async (request: Request): Promise<unknown> => {
      if (signal.aborted) return
      if (left.length > 0) return left.push(request)
      try {
        const result = await run(driver, request, progress, signal)
        if (start?.timeLapse === true && fellBehind(result.verdict) && !signal.aborted) return left.push(request)
        hasResult = true
        return onResult(request, result)
      } catch (error) {
        return fail(request, error)
      }
    }
    let started: StartedTestnet | undefined
    try {
      const experiments = its.map(({ experiment }) => experiment)
      const own = testnet && withWriteWatch(testnet, experiments)
      started = own && (await driver.up({ ...start!, testnet: own, timeLapse, lifetime: 'private' }, progress, signal))
      await started?.ready()
      await started?.converged?.(its.every(({ experiment }) => experiment.spec.steadyState.finalizing !== false))
      await pLimit(jobs).map(its, runOne)
    } catch (error) {
      for (const request of its) fail(request, error)
    }
    if (started) progress.update(endLine(testnet!))
    await started?.stop().catch(error => progress.line(describeFailure(error).problems.join('; ')))
    return left
  }
  for (const [testnet, its] of Map.groupBy(requests, ({ testnet }) => start && testnet)) {
    let [left, factor] = [its, testnet && firstFactor(start?.timeLapse, testnet)]
    while (left.length > 0 && !signal.aborted) {
      left = await runOn(testnet, left, factor)
      factor = lowerFactor(factor)
      if (left.length > 0) progress.line(loweredText(factor))
    }
  }
  if (errors.length > 0 && !hasResult) throw errors[0]
}
