// Turns the entries of a journal into the progress of its run. Every screen gets the progress from here, whether it
// runs in the runner's process or in another, and so does the status of a ChaosExperiment. Pure.

import { required } from '../../foundation/required.ts'
import { compile } from '../faults/compile.ts'
import type { RunRound } from '../history/rounds.ts'
import { countTransfers } from '../history/workload/transfers.ts'
import type { EntryOf, JournalEntry } from '../journal/entries.ts'
import type { PhaseName, RunRecord } from '../journal/record.ts'
import { BranchNames } from '../model/chain/branches.ts'
import type { CompiledFault } from '../model/network/link-rules.ts'
import { runLength } from '../model/run-length.ts'
import { readFaults } from './faults.ts'
import type { CountedFault, JournalProgress } from './progress.ts'

/** `endsBy` allows this much time for judging the record. */
const JUDGE_MS = 10_000

const phaseNews: Readonly<Record<PhaseName, string>> = {
  preflight: 'checking the testnet',
  'steady-state': 'waiting for a steady state',
  inject: 'the faults begin',
  heal: 'the faults are over; waiting for the heal',
  observe: 'healed; observing until the evidence suffices',
  done: 'judging the record',
}

const newsWithoutFaults: typeof phaseNews = {
  ...phaseNews,
  inject: 'the baseline is over',
  heal: 'waiting for all nodes to agree',
  observe: 'observing until the evidence suffices',
}

/** Keeps the progress of one run up to date. Pass each journal entry to `apply`, and get the result from `read`. */
export class ProgressFold {
  readonly #record: RunRecord
  /**
   * This is the experiment as it was planned. A script replaces it as the run goes on, but the plan still limits the
   * run's length.
   */
  #planned: RunRecord['experiment']
  /** This gives each branch of the chain a name that stays the same from round to round. */
  readonly #names = new BranchNames()
  readonly #others = new Map<RunRecord, ProgressFold>()
  #wait: EntryOf<'wait'> | undefined
  #traffic: JournalProgress['traffic']
  #end: EntryOf<'end'> | undefined
  /** The next three fields are caches, which are undefined when an entry has put them out of date. */
  #compiled: readonly CompiledFault[] | undefined
  #faults: readonly CountedFault[] | undefined
  #routes: JournalProgress['routes']
  #heads: JournalProgress['heads'] = []
  #namedRounds = 0

  /** The caller folds the same entries into `record`. */
  constructor(record: RunRecord) {
    this.#record = record
    this.#planned = record.experiment
  }

  /** This is the name of the testnet, or of the first of several. */
  get testnet(): string {
    return this.#record.testnet.name
  }

  /** Applies an entry that the record already has. Returns whether the screens should be drawn again. */
  apply(entry: JournalEntry): boolean {
    const { steady, experiment } = this.#record
    if (!steady) this.#planned = experiment
    if (entry.kind === 'wait') this.#wait = entry
    if (entry.kind === 'traffic') this.#traffic = entry.traffic
    if (entry.kind === 'end') this.#end = entry
    if (entry.kind === 'end')
      for (const { testnet } of this.#record.others ?? [])
        required(this.#foldOf(testnet.name), 'the progress of', testnet.name).apply(entry)
    if (entry.kind === 'route' || entry.kind === 'route-reading') this.#routes = undefined
    // Of the entries of other testnets, only one that begins or ends a fault needs a redraw.
    if (entry.kind === 'other')
      return Boolean(this.#foldOf(entry.testnet)?.apply(entry.entry)) && entry.entry.kind === 'evidence'
    const changesTargets =
      entry.kind === 'facts' ? entry.facts.experiment : entry.kind === 'start' && entry.start.picked
    if (changesTargets) this.#compiled = undefined
    if (['facts', 'phase', 'start', 'window', 'evidence', 'command', 'end'].includes(entry.kind))
      this.#faults = undefined
    if (entry.kind !== 'evidence') return entry.kind === 'wait' || entry.kind === 'round'
    const { injectedAt, liftedAt, endedAt } = entry.evidence
    return (injectedAt ?? liftedAt ?? endedAt) !== undefined
  }

  /** Returns the progress so far. `heads` is filled only if the caller passes the `rounds` of the record's history. */
  read(rounds: readonly RunRound[] = []): JournalProgress {
    const record = this.#record
    for (const { views } of rounds.slice(this.#namedRounds)) this.#heads = this.#names.of(views)
    this.#namedRounds = rounds.length
    this.#compiled ??= this.#compile(record.experiment)
    this.#faults ??= readFaults(record, this.#compiled, this.#end !== undefined)
    this.#routes ??= record.routes?.map(countTransfers)
    const { phase = 'preflight', message = '', until = null } = this.#wait ?? {}
    const { views = [], silent = [] } = rounds.at(-1) ?? {}
    const injectingAt = this.#enteredAt('inject')
    return {
      phase,
      message,
      until,
      heads: this.#heads,
      views,
      silent,
      // Only the record of the testnet that a fault hits has its nodes and its failures.
      faults: this.#faults.map((fault, index) => ({ ...fault, ...this.#foldOf(fault.testnet)?.read().faults[index] })),
      routes: this.#routes,
      notes: record.notes,
      fidelity: record.injector,
      injectingAt,
      traffic: this.#traffic,
      isAborted: this.#end?.isRequested ?? false,
    }
  }

  /** Returns the latest time at which the run has its verdict; undefined before its first phase. */
  endsBy(): number | undefined {
    const began = this.#record.phases[0]?.at
    if (began === undefined) return undefined
    const { steadyMs, restMs } = runLength(this.#planned, this.#compile(this.#planned), this.#record.testnet)
    return (this.#enteredAt('inject') ?? began + steadyMs) + restMs + JUDGE_MS
  }

  /** Returns the changes of the phase and of the faults, oldest first. */
  timeline(): { readonly at: number; readonly text: string }[] {
    const { phases, windows } = this.#record
    const ofFaults = windows.flatMap(({ fault, plannedStart, injectedAt, endedAt, failures }) => [
      { at: injectedAt, text: `${fault} begins` },
      failures.length > 0
        ? { at: endedAt ?? injectedAt ?? plannedStart, text: `${fault} failed` }
        : { at: endedAt, text: `${fault} ends` },
    ])
    const news = this.#planned.faults.length > 0 ? phaseNews : newsWithoutFaults
    const ofPhases = phases.map(({ phase, at }) => ({ at, text: news[phase] }))
    // A fault often begins or ends in the same millisecond as a phase. The faults are inserted right after `inject`, so
    // that the stable sort keeps them between that phase and the next.
    return ofPhases
      .toSpliced(
        phases.findIndex(({ phase }) => phase === 'inject') + 1,
        0,
        ...ofFaults.flatMap(({ at, text }) => (at === null ? [] : { at, text })),
      )
      .map(({ at, text }) => ({ at, text }))
      .sort((a, b) => a.at - b.at)
  }

  /** Returns the fold of another testnet of the run, or undefined if no other testnet has this name. */
  #foldOf(name: string | undefined): ProgressFold | undefined {
    const record = this.#record.others?.find(({ testnet }) => testnet.name === name)
    return record && this.#others.getOrInsertComputed(record, () => new ProgressFold(record))
  }

  #compile(experiment: RunRecord['experiment']) {
    return compile(experiment, this.#record.testnet.nodes, this.#record.starts)
  }

  /** Returns when the run first entered the phase, or undefined if it has not yet. */
  #enteredAt(name: PhaseName): number | undefined {
    return this.#record.phases.find(({ phase }) => phase === name)?.at
  }
}
