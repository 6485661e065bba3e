// The result of a search for failing experiments (docs/guides/search.md).
// A search *draws* random experiments and runs them. A failure that it reports is a *find*, and to *shrink* a find
// means to look for the smallest experiment that still fails.
import { plural } from '../../foundation/text/format.ts'
import type { CoverageSummary } from '../observing/coverage.ts'
import type { JudgedGap, Result, Verdict } from './verdict.ts'

/** The name of a fault that a search draws. `wipe` is a `kill` with `wipe: true`, and `damage` is `disk.damage`. */
export type SearchKind = string

/** The themes that are about the life of a chain. */
export type LifeThemeName = 'epochs' | 'validators' | 'releases' | 'time'

/** What a run of a search is about (docs/guides/search.md). */
export type ThemeName =
  | LifeThemeName
  | 'transactions'
  | 'functions'
  | 'plain'
  | 'one kind'
  | 'one validator'
  | 'no restart'
  | 'old chain'
  | 'failed rounds'
  | 'crash points'
  | 'timers'
  | 'mixed'

/** A failure, and the folder with its testnet, experiment and report. */
export interface ReportedFailure {
  readonly folder: string
  /** The id of the finding that fails, or `crash-` and a hash of the error when a simulated run crashed or hung. */
  readonly finding: string
  /** Runs the experiment again. */
  readonly command: string
  /** The verdict of one run that failed. */
  readonly verdict: Verdict
}

/** A failure that rests on proof, is a halt, or has been confirmed. */
export interface Find extends ReportedFailure {
  /** One line for each fault of the experiment. */
  readonly faults: readonly string[]
  /**
   * The number of transactions that its experiment lists, without queries and simulations. It is absent if it has no
   * list.
   */
  readonly transactions?: number
  /** The size of its testnet. */
  readonly nodes: number
  /** The values that were drawn for the varied settings. Shrinking may have lowered counts since. */
  readonly values: Readonly<Record<string, string | number>>
  /** How many runs of this experiment failed, and how many there were. Simulated runs have different seeds. */
  readonly fails: number
  readonly of: number
  /**
   * This is true if the experiment did not fail again in any form. It is then not shrunk, and `of` counts the runs of
   * all forms.
   */
  readonly isRare: boolean
  /** False when the search ended before every smaller experiment was tried. */
  readonly isShrunk: boolean
  /** The number of drawn experiments that failed in this way. */
  readonly seen: number
  /** Failures with the same symptom after other faults, each in a subfolder. They are mostly the same bug. */
  readonly related: readonly Find[]
}

export interface SearchReport {
  readonly testnet: string
  /**
   * The result is `failed` if there is a find. It is `passed` if nothing was found, enough different faults took
   * effect, every kind and every theme was tried, most runs passed, and no gap stayed open.
   */
  readonly result: Result
  readonly reason: string
  /**
   * What the drawn experiments have tried. `faults` counts the faults that took effect by their kind, and `assertions`
   * counts the `sometimes` assertions that were reached.
   */
  readonly tried: {
    readonly faults: Readonly<Record<SearchKind, number>>
    /** The total number of faults that took effect, where a fault that repeats counts once. */
    readonly differentFaults: number
    /** The pairs of kinds that took effect in one stage, such as `kill + partition`. */
    readonly pairs: readonly string[]
    /** For each theme, the number of runs that passed with all their stages. */
    readonly themes: Readonly<Partial<Record<ThemeName, number>>>
    /** How often the chains crossed a boundary, by the name of its period or fork. */
    readonly boundaries?: Readonly<Record<string, number>> | undefined
    readonly restarts: number
    readonly blocks: number
    /** The greatest height of a chain, and the longest time for which one process ran, in seconds. */
    readonly oldestChain: number
    readonly longestLife: number
    /** The transactions, reads and lookups that were checked, by their unit. */
    readonly operations: Readonly<Record<string, number>>
    readonly assertions: number
    /** Whether each type of generated transactions has succeeded, without the types that were left out. */
    readonly transactionTypes?: Readonly<Record<string, boolean>> | undefined
    /** The different functions of the clients at which a thread was held, with or without a crash. */
    readonly functions?: number
    /**
     * This is present once a run has shown the crash points of the clients. It says how many there are, and at which of
     * them a crash has failed.
     */
    readonly crashPoints?: {
      readonly known: number
      readonly survived: number
      /** The syncs among them that had a kill instead of a power loss. */
      readonly onlyKilled?: number
      readonly failed: readonly string[]
    }
  }
  /**
   * With this seed and the same options, the search draws the same stages. How many of them a real run gets depends on
   * the time that is left.
   */
  readonly seed: string
  /** The duration of the search, including earlier calls if it was resumed. */
  readonly seconds: number
  /**
   * The number of drawn experiments with each result. An experiment can count as passed although some of its faults had
   * no effect.
   */
  readonly runs: Readonly<Record<Result, number>>
  /** The drawn experiments that were simulated with fewer nodes or less load than the testnet has. */
  readonly reducedRuns: number
  /** The runs that confirmed, shrank and repeated failures. */
  readonly furtherRuns: number
  readonly finds: readonly Find[]
  /** Failures that are no finds. */
  readonly unconfirmed: readonly (ReportedFailure & { readonly why: string })[]
  /** The most frequent reasons of inconclusive runs. */
  readonly inconclusive: readonly { readonly reason: string; readonly runs: number }[]
  /** What drawn runs could not test, each with the number of those runs. */
  readonly gaps: readonly (JudgedGap & { readonly runs: number })[]
  /** What no run has reached. The search says nothing about these states. */
  readonly unreached: readonly string[]
  /** How much of the clients' own code the drawn experiments have run. It is absent for Trellis' own nodes. */
  readonly coverage?: CoverageSummary
  /** The kinds of faults that were left out. */
  readonly notDrawn: readonly { readonly kind: SearchKind; readonly why: string }[]
}

/** Returns the number of faults that took effect. */
export const faultsTried = ({ faults }: Pick<SearchReport['tried'], 'faults'>): number =>
  Object.values(faults).reduce((sum, count) => sum + count, 0)

/** Returns `41 of 41 crash points survived`. */
export const survivedText = ({
  known,
  survived,
  onlyKilled,
}: NonNullable<SearchReport['tried']['crashPoints']>): string =>
  `${survived} of ${plural(known, 'crash point')} survived${onlyKilled ? ` (${plural(onlyKilled, 'sync')} only with a kill, not a power loss)` : ''}`
