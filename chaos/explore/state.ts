// What a search has done so far. It is plain JSON of a bounded size, from which a later process continues.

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
  /** Of its folder. */
  readonly name: string
  readonly candidate: Candidate
  readonly values: Readonly<Record<string, VariedValue>>
  /** The id of the finding that has to fail again. */
  readonly finding: string
  readonly verdict: Verdict
}

/** A failure that is certain or confirmed. Its candidate gets smaller. */
export interface Confirmed extends UnconfirmedFailure {
  /** The name of the find in whose folder it lies, because it is probably the same bug. */
  readonly parent?: string
  candidate: Candidate
  verdict: Verdict
  /** The kinds of faults of each form that has failed. A later failure with all kinds of one of them counts as the same. */
  readonly triggers: string[][]
  /** Present while it has a list of transactions. */
  clues?: DraftClues | undefined
  /** The labels of the drafts that were in all the lists that failed in its last step. */
  commonDrafts?: number[]
  /** The simplifications after which it did not fail, except those of its list. */
  refusedSteps: string[]
  /** The refused simplifications of its list. They are forgotten when a step changes what a draft needs. */
  refusedListSteps: string[]
  /** How many steps were refused, including the forgotten ones. */
  refusals: number
  /** Digests of the forms with a list that it has had, and of those that did not fail. Several steps can lead to the same form. */
  forms?: { readonly had: string[]; refused: string[] }
  /** Whether a form with a list has failed in one run and not in another. */
  isFlaky?: true
  /** Whether it has failed again in some form, without which it is not shrunk. Absent until that was tried. */
  isRepeatable?: boolean
  isShrunk: boolean
  fails: number
  of: number
  seen: number
}

export interface SearchState {
  readonly seed: string
  seconds: number
  /** The number of the next experiment to draw, and those below it that have no result yet. */
  next: number
  unfinished: number[]
  readonly runs: Record<Result, number>
  reducedRuns: number
  furtherRuns: number
  /** The time of all drawn runs, and of all further ones. */
  drawnMs: number
  furtherMs: number
  /** Of the drawn runs. `assertions`: whether each was reached. */
  readonly tried: {
    readonly faults: Record<SearchKind, number>
    differentFaults: number
    pairs: string[]
    readonly themes: Partial<Record<ThemeName, number>>
    /** Absent until a run has crossed one. */
    boundaries?: Record<string, number>
    /** Absent until a run has generated transactions. */
    transactionTypes?: Record<string, boolean>
    restarts: number
    blocks: number
    oldestChain: number
    longestLife: number
    readonly operations: Record<string, number>
    readonly assertions: { readonly message: string; isReached: boolean }[]
  }
  /** The last testnets on which drawn runs have passed. */
  passedOn: Candidate['testnet'][]
  /** The kinds of faults that runs have injected, with or without an effect. */
  injected: SearchKind[]
  /** Runs by their reason, without its numbers. */
  readonly inconclusive: Record<string, { readonly reason: string; runs: number }>
  /** The first gap of each promise and status, with the number of its runs. */
  gaps?: (JudgedGap & { runs: number })[]
  /** The symptoms of the known bugs that runs have met. */
  known?: string[]
  /** By promise and kind of fault: true once a run has tested it, and false while all such runs had a blocking gap. */
  tested?: Record<string, Record<SearchKind, boolean>>
  /** Those that runs have shown so far. */
  crashPoints?: CrashPoint[]
  /** The number of the first run that was drawn for them. */
  firstCrashRun?: number
  /** What the drawn runs have run of the clients' code. */
  coverage?: Coverage | undefined
  /** The runs that have reached new code. */
  corpus?: CorpusRun[]
  /** The number of the first run that was drawn from it. */
  firstFunctionRun?: number
  /** How often a failpoint was drawn at each function, and the functions at which one has held a thread. */
  readonly drawnFunctions: Record<string, number>
  heldFunctions?: string[]
  /** The themes and variations that runs were drawn with together. */
  readonly metPairs: MetPairs
  /** Present once a node has reported its consensus round. */
  reportsRounds?: true
  /** Notable states. */
  reached: string[]
  /** With the reason. */
  readonly notDrawn: Record<SearchKind, string>
  readonly toConfirm: UnconfirmedFailure[]
  readonly finds: Confirmed[]
  /** `failsAnyway`: also without faults. */
  readonly unconfirmed: (UnconfirmedFailure & { readonly why: string; readonly failsAnyway: boolean })[]
}

/** Returns the finds that have a folder of their own. */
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

/** Further reasons are counted, but not listed. */
const MAX_REASONS = 64

/** `effective`: the faults of the run that took effect. One that did not has tested nothing, and casts no doubt on the others. `theme`: absent if the run left out stages. */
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
