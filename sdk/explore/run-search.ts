// Runs a search within its time limit, in one of the three worlds, and keeps its folder up to date. A *drawn* run is a
// new random experiment. The other runs confirm or shrink a *find*, which is a failure that the search reports.

import { mkdirSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import type { SearchReport } from '../../api/results/search.ts'
import { joinTestnets, testnetsIn } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import type { Candidate, CandidateCheck } from '../../chaos/explore/candidate.ts'
import { type SearchPlan, search } from '../../chaos/explore/search.ts'
import type { SearchState } from '../../chaos/explore/state.ts'
import { reportOf, type SearchGoals } from '../../chaos/explore/summary.ts'
import { draftsIn } from '../../chaos/explore/transactions/lists.ts'
import type { RunTerms, TrialRun } from '../../chaos/explore/trial.ts'
import { isSent } from '../../chaos/model/drafts.ts'
import { gapNames } from '../../chaos/verdict/gaps.ts'
import { wasOverloaded } from '../../chaos/verdict/overload.ts'
import { exclusively, LockBusy } from '../../foundation/exclusively.ts'
import { plural, span } from '../../foundation/text/format.ts'
import { truncated } from '../../foundation/text/truncated.ts'
import { savedPart, savedPlaceText, whyOtherChain } from '../../local/saved/manifest.ts'
import { canAt, chosenWorld } from '../../testnet/experiments/abilities.ts'
import type { StepListener } from '../driver.ts'
import { UsageError } from '../errors.ts'
import { openSavedIfNamed } from '../local/saved.ts'
import { openDriver } from '../open-driver.ts'
import type { Origins } from '../run-folder/paths.ts'
import { Scheduler, whyOnlyOneCopy } from '../scheduling/scheduler.ts'
import { warn } from '../warn.ts'
import { expandWritten, planCandidate } from './check.ts'
import { ORIGINAL_FOLDER, SearchFolder, type SearchSubject } from './folder.ts'
import { progressText } from './progress-text.ts'
import type { CommonSettings } from './settings.ts'
import { cancelledRun, realTrials, simulatedTrials, type TrialState } from './trials.ts'

/**
 * A runner in a cluster does not know when the search ends, so its run is planned for only this share of the remaining
 * time.
 */
const CLUSTER_SHARE = 0.5
/**
 * The search gives up after this many runs in a row without a steady state. `later` applies once some run has had one.
 */
const MAX_UNSTEADY = { first: 3, later: 20 }
/** A real run with one stage takes about this long. */
const SHORTEST_RUN_MS = 45_000
/**
 * After its time limit, the search waits this long for drawn runs, because a chain that does not heal is observed for
 * minutes.
 */
const OVERTIME_MS = 180_000
const PROGRESS_MS = 1_000
const MAX_LINE_CHARS = 240

export interface SearchRequest {
  readonly settings: CommonSettings & { readonly out: string }
  readonly limitMs: number
  readonly testnet: Testnet
  readonly origins: Origins
  readonly subject: SearchSubject
  /** A new search gets this seed. */
  readonly seed: string
  readonly check: CandidateCheck
  readonly goals: SearchGoals
  /** Returns the plan that draws the runs. `leftMs` returns the time until the search ends. */
  planOf(state: SearchState, leftMs: () => number): SearchPlan
  /** This is called for each run that has no record, with the reason. */
  onRefusal?(state: SearchState, reason: string): void
}

/**
 * Runs the search and returns its report, even if the signal aborts. By then, no process or testnet of the search is
 * left.
 * @throws UsageError
 */
export async function runSearch(
  request: SearchRequest,
  progress: StepListener,
  stop: AbortSignal,
): Promise<SearchReport> {
  const { out } = request.settings
  const fix = 'name another folder with --out'
  try {
    mkdirSync(out, { recursive: true })
    return await exclusively(join(out, '.lock'), PROGRESS_MS, () => searchInFolder(request, progress, stop))
  } catch (error) {
    if (error instanceof LockBusy) throw new UsageError(`another search uses ${out}`, fix)
    const { syscall, code, message } = error as NodeJS.ErrnoException
    if (code === 'EEXIST') throw new UsageError(`${out} is a file`, fix)
    throw syscall ? new UsageError(`${out} cannot be written: ${message}`, fix) : error
  }
}

/**
 * Connects the search algorithm to the trials, the scheduler and the folder, and runs it. The caller holds the lock.
 */
async function searchInFolder(
  request: SearchRequest,
  progress: StepListener,
  stop: AbortSignal,
): Promise<SearchReport> {
  const { settings, origins, limitMs } = request
  const check = await withSavedChain(request, progress)
  const trials = settings.simulated ? simulatedTrials() : realTrials(settings, origins, text => warn(progress, text))
  const folder = new SearchFolder(settings.out, request.subject, settings, origins)
  const state = folder.open(request.seed)
  const isExclusive = whyOnlyOneCopy(request.testnet, Boolean(settings.cluster)) !== undefined
  const fixedJobs = isExclusive ? 1 : (settings.jobs ?? (settings.simulated ? availableParallelism() : undefined))
  /**
   * Holds the drawn runs in progress. While a healed run is still being observed, the next run's testnet already
   * starts.
   */
  const drawn = new Map<object, TrialState>()
  const mayPrepare = !settings.jobs && !isExclusive && !settings.cluster
  // No run starts early before the crash points are known. The first run reports them only at its end, and the next run
  // is meant to try them.
  const prepared = (): number =>
    Number(mayPrepare && drawn.values().some(({ isHealed }) => isHealed) && state.crashPoints !== undefined)
  const jobs = (): number => scheduler.jobs
  const began = performance.now()
  const secondsBefore = state.seconds
  const leftMs = (): number => limitMs - (performance.now() - began)
  const plan = request.planOf(state, () => leftMs() * (settings.cluster ? CLUSTER_SHARE : 1))
  const save = (): void => {
    state.seconds = Math.round(secondsBefore + (limitMs - leftMs()) / 1_000)
    folder.save(state)
  }
  const ended = new AbortController()
  const signal = AbortSignal.any([stop, ended.signal])
  const driver = settings.cluster ? await openDriver(settings, request.testnet) : undefined
  const readCluster = driver?.roomReader?.(request.testnet.metadata.name)
  const scheduler = new Scheduler({
    jobs: fixedJobs,
    testnet: request.testnet,
    readCluster,
    moreJobs: prepared,
    onWarning: line => progress.line(line),
  })
  const running = new Set<Promise<unknown>>()
  let lastFailureMs = 0
  let unsteady = 0
  let cutShort: string | undefined
  // Notes a finished run, and ends the search if too many in a row have not reached a steady state.
  const noteRun = ({ record, verdict, tookMs }: TrialRun): void => {
    if (verdict.result === 'failed') lastFailureMs = tookMs
    const gap = verdict.cause?.kind === 'untested' ? verdict.cause.finding : undefined
    if (gap && !gapNames(state.gaps ?? [], 'blocking').includes(gap)) progress.line(verdict.reason)
    if (!record) request.onRefusal?.(state, verdict.reason)
    unsteady = record?.steady || verdict.result === 'failed' ? 0 : unsteady + 1
    if (unsteady < Math.max(jobs(), MAX_UNSTEADY[state.runs.passed + state.runs.failed > 0 ? 'later' : 'first'])) return
    cutShort = `${unsteady} runs in a row could not begin: ${verdict.reason}`
    ended.abort()
  }
  const run = (candidate: Candidate, { isDrawn, cancel, onStart }: RunTerms = {}): Promise<TrialRun> => {
    const planned = planCandidate(candidate, settings)
    if (typeof planned === 'string') return Promise.reject(new Error(`a checked experiment is refused: ${planned}`))
    const runNow = async (): Promise<TrialRun> => {
      signal.throwIfAborted()
      if (cancel?.aborted) return cancelledRun(candidate)
      // This is deferred, so that the failure that has freed the slot can cancel this run first.
      if (onStart) setImmediate(onStart)
      const startedAt = performance.now()
      const terms = {
        endsBy: Date.now() + leftMs(),
        hasCoverage: true,
        onState: (now: TrialState) => void drawn.set(planned, now),
      }
      const untimed = await trials
        .run(planned, cancel ? AbortSignal.any([signal, cancel]) : signal, isDrawn ? terms : {})
        .catch(error => {
          if (signal.aborted || !cancel?.aborted) throw error
        })
        .finally(() => drawn.delete(planned))
      if (!untimed) return cancelledRun(candidate)
      const result = { ...untimed, tookMs: Math.round(performance.now() - startedAt) }
      folder.adoptData(result)
      noteRun(result)
      return result
    }
    // In a cluster, a testnet that did not start may have found no machine with room.
    const lackedRoom = ({ verdict, record }: TrialRun): boolean =>
      wasOverloaded(verdict) || (Boolean(settings.cluster) && !record && !cancel?.aborted)
    const trial = scheduler.run(planned.documents.testnet, runNow, lackedRoom)
    const settled: Promise<unknown> = trial.catch(() => {}).then(() => running.delete(settled))
    running.add(settled)
    return trial
  }
  let onTick = (): void => {}
  const checkTimeAndShowProgress = (): void => {
    if (leftMs() <= -OVERTIME_MS) ended.abort()
    progress.update(progressText(state, request.goals, leftMs(), [...drawn.values()]))
    onTick()
  }
  const watch = (listener: () => void): void => {
    onTick = listener
  }
  const timer = setInterval(checkTimeAndShowProgress, PROGRESS_MS)
  const which = state.next > 0 ? `continuing the search in ${settings.out}` : `a new search in ${settings.out}`
  progress.line(
    `${which}: ${plural(jobs(), 'run')} at a time${fixedJobs ? '' : ' at first'}, for ${span(limitMs)} at most; seed ${state.seed}`,
  )
  try {
    save()
    const hasTimeFor = (runs: number): boolean => leftMs() > runs * lastFailureMs
    const hasTimeToDraw = (): boolean => leftMs() > (settings.simulated ? 0 : Math.min(SHORTEST_RUN_MS, limitMs / 2))
    await search(
      state,
      plan,
      {
        jobs,
        watch,
        isDeterministic: canAt(request.testnet, 'determinism', chosenWorld(settings)),
        check,
        run,
        hasTimeFor,
        hasTimeToDraw,
      },
      {
        onChange: save,
        onFailure: (failure, failed) => {
          folder.saveRun(failure.name, failed)
          progress.line(truncated(`${failure.verdict.result}: ${failure.verdict.reason}`, MAX_LINE_CHARS))
        },
        onFind: (find, failed, isOriginal) => {
          folder.saveRun(find.name, failed)
          const sent = draftsIn(find.candidate).filter(isSent).length
          if (!isOriginal && sent > 0)
            progress.line(`shrunk ${join(settings.out, find.name)} to ${plural(sent, 'transaction')}`)
          if (!isOriginal) return
          folder.saveRun(join(find.name, ORIGINAL_FOLDER), failed)
          progress.line(
            truncated(
              `${find.parent ? 'related:' : 'found'} ${join(settings.out, find.name)}: ${find.verdict.reason}`,
              MAX_LINE_CHARS,
            ),
          )
        },
        onDuplicate: (find, earlier) => progress.line(`${find.name} is the same failure as ${earlier.name}`),
      },
    )
  } catch (error) {
    if (!signal.aborted) throw error
    if (stop.aborted) cutShort = 'it was interrupted; `--resume` continues it'
  } finally {
    clearInterval(timer)
    scheduler.close()
    driver?.close()
    ended.abort()
    if (running.size > 0 && !settings.simulated) progress.update('taking the testnets down')
    while (running.size > 0) await Promise.all(running)
    await folder.close().finally(() => trials.close())
  }
  save()
  folder.saveCoverage(state)
  return reportOf(state, {
    testnet: testnetsIn(request.testnet)
      .map(({ metadata }) => metadata.name)
      .join(', '),
    goals: request.goals,
    cutShort,
    placeOf: folder.placeOf,
  })
}

/**
 * Returns the request's check of candidates. With `--from`, the check also refuses a smaller testnet that the saved
 * chain does not fit.
 * @throws UsageError if the saved chain does not fit the testnet itself
 */
async function withSavedChain(
  { settings, testnet, check }: SearchRequest,
  progress: StepListener,
): Promise<CandidateCheck> {
  const saved = await openSavedIfNamed(settings.from)
  if (!saved) return check
  const whyUnlikeSaved = (candidate: Testnet): string | undefined => {
    const all = testnetsIn(candidate)
    return all
      .map(each => whyOtherChain(each, savedPart(saved, joinTestnets(all, each.metadata.name)).manifest))
      .find(Boolean)
  }
  const why = whyUnlikeSaved(testnet)
  if (why) throw new UsageError(`${saved.path}: ${why}`, 'save this testnet, or leave out --from')
  progress.line(`each run continues from ${savedPlaceText(saved.manifest, saved.path)}`)
  return candidate => {
    const expanded = expandWritten(candidate.testnet)
    return typeof expanded === 'string' ? expanded : (whyUnlikeSaved(expanded.testnet) ?? check(candidate))
  }
}
