// The loop above `up` and `run`: the runs of a matrix or of many seeds, or a single one.

import pLimit from 'p-limit'
import type { Testnet } from '../api/testnet.ts'
import { testnetFor } from '../chaos/faults/testnet-for.ts'
import type { RunDriver, RunRequest, StartedTestnet, StepListener, UpRequest } from './driver.ts'
import { UsageError } from './errors.ts'
import { describeFailure } from './failure.ts'
import { endLine } from './model/start-line.ts'
import { type RunResult, run, verdictWithoutRecord } from './run.ts'

export interface RunAllOptions<Request> {
  /** When it is given, each testnet of the runs is started for them, and deleted afterwards. */
  readonly start?: Omit<UpRequest, 'testnet' | 'lifetime'> | undefined
  /** When it is given, the first such testnet that fails is left running and passed to this, and no further run begins. */
  readonly onKept?: ((testnet: Testnet) => void) | undefined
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
  { start, onKept, jobs, onResult }: RunAllOptions<Request>,
  progress: StepListener,
  signal: AbortSignal,
): Promise<void> {
  const errors: unknown[] = []
  let hasResult = false
  let isKept = false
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
  const runOne = async (request: Request, isLast: boolean): Promise<void> => {
    if (signal.aborted || isKept) return
    try {
      const endsTestnet = start !== undefined && isLast && !onKept
      const result = await run(driver, { ...request, endsTestnet }, progress, signal)
      hasResult = true
      isKept = onKept !== undefined && result.verdict.result === 'failed'
      onResult(request, result)
    } catch (error) {
      fail(request, error)
    }
  }
  for (const [testnet, its] of Map.groupBy(requests, ({ testnet }) => start && testnet)) {
    if (signal.aborted) break
    let started: StartedTestnet | undefined
    try {
      const experiments = its.map(({ experiment }) => experiment)
      const own = testnet && testnetFor(testnet, experiments)
      // The commands of the user do not see a private testnet.
      const lifetime = onKept ? 'temporary' : 'private'
      started = own && (await driver.up({ ...start!, testnet: own, lifetime }, progress, signal))
      await started?.ready()
      await started?.converged?.(its.every(({ experiment }) => experiment.spec.steadyState.finalizing !== false))
      await pLimit(jobs).map(its, request => runOne(request, request === its.at(-1)))
    } catch (error) {
      for (const request of its) fail(request, error)
    }
    if (testnet && isKept) {
      started?.detach?.()
      return onKept?.(testnet)
    }
    if (started) progress.update(endLine(testnet!))
    await started?.stop().catch(error => progress.line(describeFailure(error).problems.join('; ')))
  }
  if (errors.length > 0 && !hasResult) throw errors[0]
}
