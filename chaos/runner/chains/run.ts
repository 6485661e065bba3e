// The entry point of the runner, which runs an experiment on one or several chains. Each chain has its own `Session`,
// and goes through the phases with all faults. The chains wait for each other, and share the journal of the first (ADR
// 26). The caller stores the journal's entries as they come, and judges the record.

import { isDeepStrictEqual } from 'node:util'
import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { isBeforeBoundary } from '../../history/chain/boundaries.ts'
import type { RunHistory } from '../../history/history.ts'
import type { EntryOf, JournalEntry, JournalSink } from '../../journal/entries.ts'
import type { RunRecord } from '../../journal/record.ts'
import { withWaitForOthers } from '../../model/run-length.ts'
import type { JournalProgress } from '../../progress/progress.ts'
import { reasonOf } from '../../target/reason.ts'
import {
  checkBridges,
  healedSince,
  isSettledUpTo,
  probedSince,
  probesOf,
  whyNoTransfer,
} from '../../verdict/chains/bridge.ts'
import { dependenciesOf, upstreamFirst, upstreamOf } from '../../verdict/chains/upstream.ts'
import { announceJump } from '../injecting/time-jump.ts'
import { PreflightFailed, withPayers } from '../phases/preflight.ts'
import { abortForJudge, stepAfterStage } from '../phases/recovery.ts'
import { injectScript, limitTransfers, type ScriptedChain, type ScriptSource } from '../phases/script.ts'
import { type ChainOptions, recordChain } from '../run.ts'
import type { Session } from '../session.ts'
import type { PrepareFault, SharedRun } from '../shared-run.ts'
import { type RouteEnd, RouteWatch, type WatchedRoute } from './route-watch.ts'

const POLL_EVERY_MS = 500

export type RunChain = Pick<ChainOptions, 'experiment' | 'target'>

export interface ExperimentOptions extends Omit<ChainOptions, keyof RunChain | 'join'> {
  /** The limits, the checks and the workload apply to the first chain. */
  readonly chains: readonly RunChain[]
  readonly bridges?: RunBridges | undefined
  /** Gives the faults while the run goes on, in place of those of the experiment. */
  readonly script?: ScriptSource | undefined
}

interface RunBridges {
  readonly routes: readonly WatchedRoute[]
  /** This has one function for each chain, in the order of `chains`. */
  readonly variablesAt: readonly RouteEnd['variablesAt'][]
}

/**
 * Runs the experiment. Resolves with the record of the first chain, which contains those of the others, even if the run
 * is aborted.
 * @throws PreflightFailed, and only before the first fault.
 */
export const recordExperiment = (options: ExperimentOptions): Promise<RunRecord> => new Run(options).record()

/** @throws PreflightFailed when the experiment names an injector that the target does not have */
function assertInjector({ experiment, target }: RunChain): void {
  if (experiment.injector !== 'auto' && experiment.injector !== target.fidelity)
    throw new PreflightFailed([`the ${experiment.injector} injector is not available here: write \`injector: auto\``])
}

/**
 * Returns a function that waits until it has been called `count` times. It then resolves for all callers with what
 * `decide` makes of their values, and can be used again.
 */
function createBarrier<Value>(count: number, decide: (values: readonly Value[]) => Promise<boolean>) {
  let values: Value[] = []
  let decided = Promise.withResolvers<boolean>()
  return (value: Value): Promise<boolean> => {
    const { promise, resolve } = decided
    if (values.push(value) < count) return promise
    resolve(decide(values))
    values = []
    decided = Promise.withResolvers()
    return promise
  }
}

/** Coordinates the chains of one run. They wait for each other at the steady state, between stages and at the end. */
class Run {
  readonly #options: ExperimentOptions
  readonly #sessions: Session[] = []
  readonly #progress: JournalProgress[] = []
  readonly #faultEnds = new Map<string, PromiseWithResolvers<void>>()
  #watches: RouteWatch[] = []
  /** From this time on the chains no longer need to wait for each other. It is undefined until then. */
  #settledAt: number | undefined

  constructor(options: ExperimentOptions) {
    this.#options = options
  }

  /** True if the run has only one chain, so that messages need not name it. */
  get #isAlone(): boolean {
    return this.#options.chains.length === 1
  }

  /** Returns for how long a chain may have to wait for the other chains and for the bridges after its faults. */
  get #othersMs(): number {
    return this.#first.experiment.othersMs ?? 0
  }

  get #first(): Session {
    return required(this.#sessions[0], 'the session of the first chain')
  }

  #testnetNameAt(index: number): string {
    return required(this.#options.chains[index], 'chain', index).target.testnet.name
  }

  /** Runs all chains side by side, and resolves with the record of the first. */
  async record(): Promise<RunRecord> {
    const { chains, bridges, script, onProgress, ...common } = this.#options
    chains.forEach(assertInjector)
    const steady = createBarrier<Session | undefined>(chains.length, unsteady =>
      this.#confirmSteady(unsteady.find(Boolean)),
    )
    const beforeStage = createBarrier<boolean>(
      chains.length,
      async all => all.every(Boolean) && (await this.#untilDelivered()),
    )
    const over = new AbortController()
    // The chains were settled once before, but the bridges have been read since then. Those readings may have raised a
    // new question, such as a transfer that has changed, so the run waits again until all is settled.
    const observed = createBarrier<void>(chains.length, async () => {
      if (this.#settledAt !== undefined)
        await this.#untilSettled(watching).catch(error => abortForJudge(this.#first, error))
      over.abort()
      return true
    })
    let playing: Promise<void> | undefined
    const beforeScript = createBarrier<ScriptedChain>(chains.length, async ready => {
      const inOrder = this.#sessions.flatMap(own => ready.filter(({ session }) => session === own))
      if (script && !this.#first.signal.aborted) playing = injectScript(this.#first, inOrder, script)
      return true
    })
    const join = (session: Session): SharedRun => {
      this.#sessions.push(session)
      const aborted = this.#untilAborted(session)
      const playScript = async (prepare: PrepareFault): Promise<void> => {
        await Promise.race([beforeScript({ session, prepare }), aborted])
        // After an abort the race ends at once, but the script still has to lift its faults.
        await playing
      }
      return {
        playScript: script && playScript,
        steady: isSteady => Promise.race([steady(isSteady ? undefined : session), aborted]),
        beforeStage: isWell => Promise.race([beforeStage(isWell), aborted]),
        untilOver: async fault => void (await Promise.race([this.#endOf(fault).promise, aborted])),
        announceJump: jump => announceJump(this.#sessions, jump),
        reportOver: fault => this.#endOf(fault).resolve(),
        settledAt: () => (this.#isAlone ? 0 : this.#settledAt),
        observed: async () => void (await Promise.race([observed(), aborted])),
        beforeEnd: async () =>
          void (await Promise.allSettled([...background, ...(session === this.#first ? runs.slice(1) : [])])),
      }
    }
    const experiments = withWaitForOthers(
      chains.map(({ experiment }) => experiment),
      bridges?.routes ?? [],
      chains.map(({ target }) => target.testnet),
    )
    const runs: Promise<RunRecord>[] = chains.map(({ target }, index) =>
      recordChain({
        ...common,
        target,
        join,
        experiment: required(experiments[index], 'the experiment of chain', index),
        journal: this.#journalOf(index),
        onProgress: this.#isAlone ? onProgress : progress => this.#reportProgress(index, progress),
      }).catch(error => {
        this.#abortAll(error)
        throw error instanceof PreflightFailed && !this.#isAlone
          ? new PreflightFailed(
              error.problems.map(text => `${target.testnet.name}: ${text}`),
              error,
            )
          : error
      }),
    )
    const watching = AbortSignal.any([over.signal, ...this.#sessions.map(({ signal }) => signal)])
    const background = this.#isAlone ? [] : this.#watchBetweenChains(watching)
    const windDown = async (): Promise<void> => {
      over.abort()
      await Promise.allSettled([...runs, ...background])
    }
    try {
      const [record] = await Promise.all(runs).finally(windDown)
      return required(record, 'the record of the first chain')
    } catch (error) {
      const records = this.#sessions.map(({ record }) => record)
      throw error instanceof PreflightFailed ? withPayers(error, records) : error
    }
  }

  /** Sends the transfers over the bridges, and finds out when the chains no longer need to wait for each other. */
  #watchBetweenChains(signal: AbortSignal): Promise<void>[] {
    const { bridges, script } = this.#options
    if (bridges) {
      const ends = new Map(
        this.#sessions.map((session, index) => [
          session.testnet.name,
          { session, variablesAt: required(bridges.variablesAt[index], 'the source of the variables of chain', index) },
        ]),
      )
      this.#watches = bridges.routes.map(route => new RouteWatch(this.#first, route, ends))
    }
    if (script) limitTransfers(this.#first, script.resolve([]).bridges)
    const settling = this.#untilFaultsEnd(signal)
      .then(() => this.#untilSettled(signal))
      .catch(error => void abortForJudge(this.#first, error))
      .finally(() => {
        this.#settledAt = this.#first.now()
      })
    return [settling, ...this.#watches.map(watch => watch.run(signal))]
  }

  /** Resolves when the session is aborted, which aborts the others too. */
  #untilAborted({ signal }: Session): Promise<false> {
    return new Promise(resolve => {
      if (signal.aborted) resolve(false)
      signal.addEventListener('abort', () => {
        this.#abortAll(signal.reason)
        resolve(false)
      })
    })
  }

  #abortAll(reason: unknown): void {
    for (const session of this.#sessions) session.abort(reasonOf(reason))
  }

  /** Returns the promise that resolves when the fault is over on the testnet that it hits. */
  #endOf(fault: string): PromiseWithResolvers<void> {
    return this.#faultEnds.getOrInsertComputed(fault, () => Promise.withResolvers())
  }

  /** Returns the journal of one chain. The entries of a further chain are wrapped into the journal of the first. */
  #journalOf(index: number): JournalSink {
    const { journal } = this.#options
    return {
      flush: async () => await journal?.flush?.(),
      append: entry => {
        this.#shareTimes(index, entry)
        if (index === 0) return journal?.append(entry) ?? entry
        const testnet = this.#testnetNameAt(index)
        this.#first.recorder.append({ kind: 'other', testnet, entry: entry as EntryOf<'other'>['entry'] })
        return entry
      },
    }
  }

  /**
   * If the entry is about a fault that hits this chain, copies its times into the records of the other chains. Each
   * chain is judged from its own record, which must show when the faults of the whole run began and ended.
   */
  #shareTimes(index: number, entry: JournalEntry): void {
    if (entry.kind !== 'window' && entry.kind !== 'evidence') return
    const name = entry.kind === 'window' ? entry.window.fault : entry.fault
    const session = required(this.#sessions[index], 'the session of chain', index)
    if (session.compiled.find(({ fault }) => fault.name === name)?.fault.elsewhere) return
    for (const { recorder, compiled } of this.#sessions.toSpliced(index, 1)) {
      // The copy names the targets on the other testnet. It has none, unless the fault hits all testnets.
      const targets = [...(compiled.find(({ fault }) => fault.name === name)?.targets ?? [])]
      if (entry.kind === 'window') recorder.window({ ...entry.window, targets, sides: [] })
      // Of the evidence, only the numeric fields are copied, such as `injectedAt` and `liftedAt`.
      const times =
        entry.kind === 'evidence' ? Object.entries(entry.evidence).filter(([, it]) => typeof it === 'number') : []
      if (times.length > 0) recorder.evidence(name, Object.fromEntries(times))
    }
  }

  /** Stores the progress of one chain, and passes that of the whole run to `onProgress`. */
  #reportProgress(index: number, progress: JournalProgress): void {
    this.#progress[index] = progress
    const chains = this.#progress.map((own, at) => {
      const name = this.#testnetNameAt(at)
      return { ...own, testnet: name, faults: own.faults.filter(({ testnet = name }) => testnet === name) }
    })
    const { notes, faults, routes } = required(this.#progress[0], 'the progress of the first chain')
    const shown = this.#progress.find(({ phase }) => phase !== 'done') ?? progress
    this.#options.onProgress?.({ ...shown, notes, faults, routes, chains })
  }

  /**
   * Waits until a transfer has crossed each route, and returns whether all chains are steady. If no transfer crosses,
   * or a testnet is `unsteady`, all records get the reason.
   */
  async #confirmSteady(unsteady: Session | undefined): Promise<boolean> {
    if (this.#isAlone) return !unsteady
    const since = required(this.#first.enteredAt('preflight'), 'the start of the preflight')
    const idle = unsteady
      ? undefined
      : await this.#awaitRoutes('a transfer over each bridge', ({ record }) =>
          probesOf(record, since).some(({ arrived }) => arrived.length > 0),
        )
    const why = unsteady
      ? `on ${unsteady.testnet.name}, ${unsteady.record.notes.at(-1)}`
      : idle && whyNoTransfer(idle.record, since)
    if (why && !this.#first.signal.aborted) for (const { recorder } of this.#sessions) recorder.note(why)
    return !why
  }

  /**
   * Waits until the transfers so far are settled, and returns whether that happened in time. If a relayer has skipped a
   * transfer, a fault of the next stage could restart it. It might then deliver that transfer, which would hide the
   * bug.
   */
  async #untilDelivered(): Promise<boolean> {
    const until = this.#first.now()
    const late = await this.#awaitRoutes('the transfers, to begin the next stage', ({ record }) =>
      isSettledUpTo(record, until, required(this.#readHistories().get(record.from), 'chain', record.from)),
    )
    if (late)
      this.#first.recorder.note(`no further stage begins, because transfers to ${late.record.to} are not settled`)
    return !late
  }

  /** Raises the time limit of the transfers by the longest cut that any chain has had so far. */
  #allowForCuts(): void {
    const cutMs = Math.max(...this.#sessions.map(({ measuredCutMs }) => measuredCutMs))
    for (const watch of this.#watches) watch.allowForCut(cutMs)
  }

  /** Waits until all routes are done. Returns one that is not done in time, or undefined if all are. */
  async #awaitRoutes(message: string, isDone: (watch: RouteWatch) => boolean): Promise<RouteWatch | undefined> {
    if (this.#watches.length === 0) return undefined
    this.#allowForCuts()
    const { now, signal } = this.#first
    const deadline = now() + Math.max(0, ...this.#watches.map(({ record }) => record.withinMs))
    await this.#waitFor(message, () => this.#watches.every(isDone), deadline, signal)
    return this.#watches.find(watch => !isDone(watch))
  }

  async #waitFor(message: string, isDone: () => boolean, deadline: number, signal: AbortSignal): Promise<void> {
    const { now } = this.#first
    const wait = async (): Promise<void> => {
      while (!signal.aborted && !isDone() && now() < deadline) await pause(POLL_EVERY_MS, signal)
    }
    await this.#first.showWait(message, deadline, wait())
  }

  /**
   * Resolves when the faults of all chains are over. Meanwhile it updates the histories, from which each chain learns
   * how long it may wait for the others between stages.
   */
  async #untilFaultsEnd(signal: AbortSignal): Promise<void> {
    const { experiment } = this.#first
    const mayWait =
      experiment.faults.some(({ stage }) => stage) &&
      this.#sessions.some(({ testnet }) => dependenciesOf(testnet).size > 0)
    while (!signal.aborted && !this.#sessions.every(session => session.enteredAt('heal'))) {
      if (mayWait && this.#sessions.every(session => session.enteredAt('inject'))) this.#readHistories()
      await pause(POLL_EVERY_MS, signal)
    }
  }

  /** Resolves when a longer wait would change nothing between the chains. */
  async #untilSettled(signal: AbortSignal): Promise<void> {
    this.#allowForCuts()
    const { now } = this.#first
    const latest = (this.#first.enteredAt('heal') ?? now()) + this.#othersMs
    if (!signal.aborted)
      await this.#waitFor('the heal of all chains, and their transfers', () => this.#isSettled(), latest, signal)
  }

  /**
   * Returns whether the wait between the chains can end, because something has failed or nothing is undecided. It also
   * stops the sending on each route that has had a transfer since the heal.
   */
  #isSettled(): boolean {
    const chains = this.#readHistories()
    const steps = [...chains.values()].map(stepAfterStage)
    if (steps.includes('end') || chains.values().some(({ faults }) => !faults)) return true
    for (const watch of this.#watches) {
      const ends = [watch.record.from, watch.record.to].map(name => required(chains.get(name), 'chain', name))
      const since = healedSince(ends)
      // A probe is a transfer that was sent after the heal. One that timed out and was refunded does not show that the
      // route works, so the sending goes on until there is a probe without a refund.
      watch.isSending =
        since === undefined ||
        probesOf(watch.record, probedSince(ends, since)).every(({ refunded }) => refunded.length > 0)
    }
    const answers = checkBridges(this.#first.record.routes ?? [], chains).flatMap(({ answers }) => answers)
    const hasFailed = answers.some(({ holds }) => holds === false)
    // The wait goes on while any chain is still before a boundary of its calendar, such as a hard fork, because
    // crossing it may break another chain or a bridge.
    const isWaiting = steps.includes('wait') || chains.values().some(isBeforeBoundary)
    return hasFailed || (!isWaiting && !answers.some(({ isOpen }) => isOpen))
  }

  /**
   * Returns the history of each chain. It also updates `upstream` in each record, which lists the times in which that
   * chain may have waited for the chains that it depends on.
   */
  #readHistories(): Map<string, RunHistory> {
    const chains = new Map<string, RunHistory>()
    for (const session of upstreamFirst(this.#sessions)) {
      const history = session.history()
      // A chain's time to heal counts from the end of its wait for the upstream chains. If one of those never recovers,
      // each update would move that deadline again. So the updates stop `othersMs` after the last fault.
      const faultsEnd = Math.max(...session.record.windows.map(it => it.endedAt ?? it.injectedAt ?? it.plannedStart))
      const isFutile = session.now() > faultsEnd + this.#othersMs
      // The first value is computed even after that time, because a script may end long after its last fault.
      const upstream = (isFutile && session.record.upstream) || upstreamOf(history, chains)
      const isNew = !isDeepStrictEqual(upstream, session.record.upstream)
      if (isNew) session.recorder.set({ upstream })
      chains.set(session.testnet.name, isNew ? session.history() : history)
    }
    return chains
  }
}
