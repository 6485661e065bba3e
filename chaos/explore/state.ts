// The state of a search, which is all that it has done so far. It is plain JSON of a bounded size, from which a later
// process can continue.
//
// A *drawn run* executes a new random experiment, and a *further run* confirms, shrinks or repeats a failure. A *form*
// is a variant of a failed experiment. A *draft* is one entry in its written *list* of transactions.

import type { VariedValue } from '../../api/experiment/variations.ts'
import type { Coverage } from '../../api/observing/coverage.ts'
import type { SearchKind, ThemeName } from '../../api/results/search.ts'
import type { JudgedGap, Result, Verdict } from '../../api/results/verdict.ts'
import type { Candidate } from './candidate.ts'
import type { MetPairs } from './combinations.ts'
import type { CrashPoint } from './crash-points.ts'
import type { CorpusRun } from './functions/corpus.ts'
import type { DraftClues } from './transactions/as-recorded.ts'

/** An experiment that has failed once. */
export interface UnconfirmedFailure {
  /** This is the name of the failure's folder. */
  readonly name: string
  readonly candidate: Candidate
  readonly values: Readonly<Record<string, VariedValue>>
  /** This is the id of the finding that has to fail again. */
  readonly finding: string
  readonly verdict: Verdict
}

/** A find, which is a failure that is certain or confirmed. Shrinking replaces its candidate with smaller ones. */
export interface Confirmed extends UnconfirmedFailure {
  /** This find lies in the folder of the find with this name, because it is probably the same bug. */
  readonly parent?: string
  candidate: Candidate
  verdict: Verdict
  /**
   * These are the kinds of faults in each form that has failed. A later failure with all kinds of one of these forms
   * counts as the same.
   */
  readonly triggers: string[][]
  /** This fault was the last to begin before the failure. Within a stage, shrinking tries it alone first. */
  lastFault?: string | undefined
  /** Present while the candidate has a list of transactions. */
  clues?: DraftClues | undefined
  /** The drafts with these labels were in all the lists that failed in the last step. */
  commonDrafts?: number[]
  /** The find did not fail after these simplifications. Those of its list are in `refusedListSteps`. */
  refusedSteps: string[]
  /** These simplifications of the list were refused. They are forgotten when a step changes what a draft needs. */
  refusedListSteps: string[]
  /** This counts the refused steps, including the forgotten ones. */
  refusals: number
  /**
   * These are digests of the forms with a list that the find has had, and of those that did not fail. They are kept
   * because several steps can lead to the same form.
   */
  forms?: { readonly had: string[]; refused: string[] }
  /** Present if a form with a list has failed in one run and not in another. */
  isFlaky?: true
  /**
   * True if the find has failed again in some form. Only then is it shrunk. It is absent until the search has tried.
   */
  isRepeatable?: boolean
  isShrunk: boolean
  /** The present form has run `of` times, and has failed in `fails` of those runs. */
  fails: number
  of: number
  /** The search has met this failure so many times. */
  seen: number
}

export interface SearchState {
  readonly seed: string
  seconds: number
  /**
   * `next` is the number of the next experiment to draw, and `unfinished` has the lower numbers without a result yet.
   */
  next: number
  unfinished: number[]
  readonly runs: Record<Result, number>
  /** This many drawn runs used a smaller copy of the testnet (reduce.ts). */
  reducedRuns: number
  furtherRuns: number
  /** These sum up the time of all drawn runs, and of all further runs. */
  drawnMs: number
  furtherMs: number
  /** This is what the drawn runs have tried. `assertions` says for each assertion whether a run has reached it. */
  readonly tried: {
    readonly faults: Record<SearchKind, number>
    differentFaults: number
    pairs: string[]
    readonly themes: Partial<Record<ThemeName, number>>
    /** This counts the crossings of each boundary of the calendar. It is absent until a run has crossed one. */
    boundaries?: Record<string, number>
    /** This says for each type of generated transaction whether one has succeeded. It is absent until a run has any. */
    transactionTypes?: Record<string, boolean>
    restarts: number
    blocks: number
    /** This is the greatest height that a run has reached. */
    oldestChain: number
    /** This is the longest time for which one process of a node was seen to run, in seconds. */
    longestLife: number
    readonly operations: Record<string, number>
    readonly assertions: { readonly message: string; isReached: boolean }[]
  }
  /** These are the last testnets on which drawn runs have passed. */
  passedOn: Candidate['testnet'][]
  /** Runs have injected these kinds of faults, with or without an effect. */
  injected: SearchKind[]
  /** This counts the inconclusive runs by their reason. The key is the reason without its numbers. */
  readonly inconclusive: Record<string, { readonly reason: string; runs: number }>
  /** This has the first gap of each promise and status, with the number of runs that had such a gap. */
  gaps?: (JudgedGap & { runs: number })[]
  /** These are the symptoms of the known bugs that runs have met. */
  known?: string[]
  /**
   * For each promise and kind of fault, this is true once a run has tested it, and false while all such runs had a
   * blocking gap.
   */
  tested?: Record<string, Record<SearchKind, boolean>>
  /** Runs have shown these crash points so far. */
  crashPoints?: CrashPoint[]
  /** This is the number of the first run that was drawn for the crash points. */
  firstCrashRun?: number
  /** This is the part of the clients' code that the drawn runs have reached. */
  coverage?: Coverage | undefined
  /** These runs have shown functions of the client, at which later runs can hold it. */
  corpus?: CorpusRun[]
  /** This is the number of the first run that was drawn from the corpus. */
  firstFunctionRun?: number
  /**
   * `drawnFunctions` counts how often a failpoint was drawn at each function. `heldFunctions` are those at which one
   * has held a thread.
   */
  readonly drawnFunctions: Record<string, number>
  heldFunctions?: string[]
  /** These are the pairs of themes and variations with which runs were drawn. */
  readonly metPairs: MetPairs
  /** Present once a node has reported its consensus round. */
  reportsRounds?: true
  /** Runs have reached these notable states (reached.ts). */
  reached: string[]
  /** Maps each kind of fault that the search does not draw to the reason. */
  readonly notDrawn: Record<SearchKind, string>
  readonly toConfirm: UnconfirmedFailure[]
  readonly finds: Confirmed[]
  /** `failsAnyway` means that the finding also fails without faults. */
  readonly unconfirmed: (UnconfirmedFailure & { readonly why: string; readonly failsAnyway: boolean })[]
}

/** Returns the finds that have their own folder. */
export const distinctFinds = ({ finds }: Pick<SearchState, 'finds'>): Confirmed[] =>
  finds.filter(({ parent }) => !parent)

export const newSearch = (seed: string): SearchState => ({
  seed,
  seconds: 0,
  next: 0,
  unfinished: [],
  runs: { passed: 0, failed: 0, inconclusive: 0 },
  reducedRuns: 0,
  furtherRuns: 0,
  drawnMs: 0,
  furtherMs: 0,
  tried: {
    faults: {},
    differentFaults: 0,
    pairs: [],
    themes: {},
    restarts: 0,
    blocks: 0,
    oldestChain: 0,
    longestLife: 0,
    operations: {},
    assertions: [],
  },
  passedOn: [],
  injected: [],
  inconclusive: {},
  drawnFunctions: {},
  metPairs: {},
  reached: [],
  notDrawn: {},
  toConfirm: [],
  finds: [],
  unconfirmed: [],
})

/** The state keeps this many different reasons of inconclusive runs. A run with a further reason is only counted. */
const MAX_REASONS = 64

/**
 * Counts the result of a drawn run. `effective` is the number of its faults that took effect. A run that is
 * inconclusive only because some faults had no effect counts as passed, provided that at least one had. `theme` is
 * absent if the run left out stages or most of its faults.
 */
export function countRun(state: SearchState, verdict: Verdict, effective: number, theme?: ThemeName): void {
  const doubt = verdict.findings.find(({ id, passed }) => passed === null && id !== 'effect')
  const isTested = verdict.result === 'inconclusive' && effective > 0
  const result = isTested && !doubt ? 'passed' : verdict.result
  const reason = isTested && doubt ? doubt.value : verdict.reason
  state.runs[result]++
  if (theme && result === 'passed') state.tried.themes[theme] = (state.tried.themes[theme] ?? 0) + 1
  if (result !== 'inconclusive') return
  const key = reason.replace(/\d+(\.\d+)?/g, '#').slice(0, 80)
  if (Object.keys(state.inconclusive).length < MAX_REASONS) state.inconclusive[key] ??= { reason, runs: 0 }
  if (state.inconclusive[key]) state.inconclusive[key].runs++
}
