// The types of the verdict on a recorded run. A verdict has one *finding* for each check, which is passed, failed
// or unknown.

import type { SoakSummary } from '../experiment/soak.ts'
import type { CoverageSummary } from '../observing/coverage.ts'
import type { Operation } from '../workload/operations.ts'
import type { Waits } from './traffic.ts'

/** The ids are in the order in which the report lists the findings. */
export const findingIds = [
  'fork',
  'state',
  'signing',
  'results',
  'answers',
  'reads',
  'durability',
  'history',
  'transactions',
  'lookups',
  'crash',
  'alarms',
  'halt',
  'responsive',
  'healed',
  'finalizing',
  'validators',
  'pace',
  'attack',
  'limits',
  'conditions',
  'effect',
] as const
export type FindingId = (typeof findingIds)[number]

/** `limits` has the user's own limits and checks, and `validity` says whether the run was a valid test. */
export type FindingGroup = 'safety' | 'durability' | 'liveness' | 'limits' | 'validity'

/**
 * Why a finding fails:
 * - `proof`: the answers of the nodes contradict each other or their past, or a process crashed or raised an alarm.
 * - `promise`: a limit of the experiment or of the chain was not kept.
 * - `comparison`: a statistical test shows that the chain is worse than before the faults.
 */
const grounds = ['proof', 'promise', 'comparison'] as const
export type Ground = (typeof grounds)[number]

/** Why a finding is unknown (docs/guides/run-inconclusive.md). */
export const doubtKinds = [
  'late-machine',
  'no-peers',
  'pruned',
  'no-quorum',
  'too-short',
  'missing-data',
  'untested',
  'no-effect',
  'not-lifted',
  'no-steady-state',
  'failed-command',
  'changed-testnet',
  'service-ended',
  'interrupted',
  'aborted',
  'internal-error',
] as const
export type Doubt = (typeof doubtKinds)[number]

export const causeKinds = [...grounds, ...doubtKinds] as const
export type FindingCause = Ground | Doubt

export interface Finding {
  /**
   * Besides the `findingIds`, there are `own-1`, `own-2` and so on for the checks that a user of the library added, and
   * `step-NAME` and `check-NAME` for commands. Services and bridges have `service-NAME` and `bridge-NAME`. A soak test
   * adds `continuity`, `drift` and `rounds`.
   */
  readonly id:
    | FindingId
    | 'workload'
    | 'continuity'
    | 'drift'
    | 'rounds'
    | `own-${number}`
    | `${'step' | 'check' | 'service' | 'bridge'}-${string}`
  readonly group: FindingGroup
  readonly title: string
  /**
   * What was measured, for people. If the finding has not passed, this is one sentence, and `evidence` has the rest.
   */
  readonly value: string
  /** The limit, for people. */
  readonly limit: string
  /** `false` fails the run. `null` means unknown, which makes the run inconclusive unless another finding fails it. */
  readonly passed: boolean | null
  /**
   * How much evidence a pass has, such as `{ count: 4, unit: 'restart' }`. The count is never 0. `unjudged` counts the
   * other answers, which proved nothing.
   */
  readonly checked?: { readonly count: number; readonly unit: string; readonly unjudged?: number }
  /** The cause is absent when the finding has passed. */
  readonly cause?: FindingCause
  /**
   * The first bad moment, in milliseconds on the clock of the record. It is absent if the finding has passed, or
   * concerns no particular moment.
   */
  readonly at?: number
  /** For lost data, this is when the process ended before `at`. Proofs are ordered by this time. */
  readonly causedAt?: number
  /** The nodes whose logs may show the cause. It is absent if the finding has passed, or concerns all nodes. */
  readonly nodes?: readonly string[]
  /** The figures behind `value`, in the unit their name ends with. They are only displayed. */
  readonly figures: Readonly<Record<string, number>>
  /** The observations that decided the finding, in at most MAX_EVIDENCE lines. */
  readonly evidence: readonly string[]
  /** At most MAX_SHOWN_OPERATIONS operations that prove a failure, the earliest first. A pass has none. */
  readonly operations?: readonly Operation[]
  /** The labels of the generated transactions that most likely caused a failure. It is absent if there are none. */
  readonly drafts?: readonly number[]
  /** The height of the block that the nodes have executed in different ways, if that explains the failure. */
  readonly disputedBlock?: number
  /** The end of what the command of a step or a check printed, if anything. */
  readonly output?: string
}

/** Something that the judge noticed, and that decides nothing. */
export interface Remark {
  /** The check that made the remark. It may have no finding in this run. */
  readonly id: Finding['id']
  readonly text: string
}

/** Why a check could not test its promise, or a part of it. */
export interface Gap {
  /** The reason completes the sentence "it is not tested:". */
  readonly reason: string
  /** What to change, in the imperative. */
  readonly fix: string
  /** This is false if the chain does not make the promise. */
  readonly isPromised?: boolean
}

export interface JudgedGap extends Omit<Gap, 'isPromised'> {
  /** The check, whose id is also the name of the promise. */
  readonly id: Finding['id']
  /**
   * What the gap means for the run:
   * - `blocking`: the run cannot pass.
   * - `accepted`: the run can pass, because of `promises.acceptGaps`.
   * - `not-promised`: the chain does not make the promise.
   * - `no-fault`: no fault of the run tests the promise.
   */
  readonly status: 'blocking' | 'accepted' | 'not-promised' | 'no-fault'
}

/** Failures that a bug in `promises.knownBugs` explains. `versions` are those that the nodes reported. */
export interface KnownFind {
  readonly symptom: string
  readonly versions: readonly string[]
  readonly issue: string
  /** The check that saw the failures. */
  readonly id: Finding['id']
  readonly nodes: readonly string[]
  /** A sentence for each failure, at most MAX_EVIDENCE. */
  readonly evidence: readonly string[]
}

/** A known limit of Trellis that may have hidden a bug of the client in this run. It does not change the result. */
export interface BlindSpot {
  /** The anchor of its section in docs/reference/known-limits.md, such as `kill-of-all-nodes`. */
  readonly id: string
  /** The heading of that section. */
  readonly title: string
  /** One sentence on how the limit applies to this run. */
  readonly text: string
  /** The path of that section, from the root of Trellis' repository. */
  readonly link: string
}

export const MAX_EVIDENCE = 16
export const MAX_SHOWN_OPERATIONS = 8
/** The most lines in `Verdict.processes`. The record has the others. */
export const MAX_PROCESS_LINES = 64

/** Figures of one phase of the run. */
export interface PhaseFigures {
  readonly name: string
  readonly ms: number
  /** The number of heights that were finalized, or null if that was not measured. */
  readonly finalized: number | null
  /** Largest distance of a running node from the highest head, in blocks. */
  readonly lag: number | null
  /** Growth of the highest chain; 1 is one block every interval of the testnet. */
  readonly blockRate: number | null
  /**
   * Blocks that each validator produced, on all branches, and the mean `transactions` of those that stayed. The field
   * is null if there are none.
   */
  readonly producers:
    | readonly { readonly node: string; readonly blocks: number; readonly transactions: number | null }[]
    | null
  /** Longest time without a new block on any node. */
  readonly longestPauseMs: number | null
  /**
   * Largest distance between the head of a node and its newest final block, in blocks, or with `blocks: duties` in
   * slots.
   */
  readonly finalityLag: number | null
  /** This is present if `finalityLag` counts slots. */
  readonly finalityLagUnit?: 'slot'
  /** Slots without a block on the final chain. The field is null for chains without slots. */
  readonly missedSlots: number | null
  /** The rate in the blocks of the final chain. The field is null when no block of the run had transactions. */
  readonly transactionsPerSecond: number | null
  /** The share of the transactions sent in the phase that got a refusal or no answer. */
  readonly errorRate: number | null
  /** The time until those that were sent in the phase were in a block of the final chain, and until that was final. */
  readonly inclusion: Waits | null
  readonly finality: Waits | null
  /** The usage of each node that reported it. The field is empty in a simulated run. */
  readonly usage: readonly NodeUsageFigures[]
}

export interface NodeUsageFigures {
  readonly node: string
  /** The highest values in the phase. */
  readonly memoryBytes: number
  readonly diskBytes: number
  readonly openFiles?: number | undefined
  readonly sockets?: number | undefined
  readonly threads?: number | undefined
  /** Mean CPU time; 1 is one core. */
  readonly cpuShare: number | null
}

/** Nodes that a fault hit; for partitions also the groups of nodes that could still reach each other. */
export interface FaultTargets {
  readonly fault: string
  /** The name in the file of the fault that this one repeats. */
  readonly repetitionOf?: string
  readonly nodes: readonly string[]
  readonly sides: readonly (readonly string[])[]
}

/** A `sometimes` or a `reachable` in the code of the clients. */
export interface AssertionState {
  readonly message: string
  readonly isReached: boolean
  /**
   * A node that has reached it, and when. That may be before the run, because a process reports only the first time.
   */
  readonly node?: string
  readonly at?: number
}

/** Says which boundaries of one period or fork in the chain's calendar the run has crossed. */
export interface CalendarReport {
  readonly name: string
  /** How often the chain crossed a boundary of it during the run. */
  readonly crossings: number
  /** The last boundary that was crossed, for people. It is absent if none was. */
  readonly last?: string
  /** The next boundary after the last fault, for people, if the run did not reach it. */
  readonly unreached?: string
}

/** Compares the builds before and after a change of release, as the changed nodes have reported them. */
export interface ReleaseReport {
  readonly nodes: readonly string[]
  /** The different versions that each of them reported, in order; at most MAX_EVIDENCE. */
  readonly versions: readonly string[]
  /** How the digests of their programs, scripts or images compare. The field is absent when they are unknown. */
  readonly programs?: 'same' | 'different'
}

/** The results of one type of generated transactions. Those that were nested in others count too. */
export interface ExercisedType {
  readonly name: string
  readonly sent: number
  readonly succeeded: number
  /** The most frequent reason for which one did not succeed, also in a simulation. */
  readonly usualError?: string
  /** Why no transaction of this type was to be generated, if that is so. */
  readonly whyLeftOut?: string
}

/** The worst result comes first. */
const results = ['failed', 'inconclusive', 'passed'] as const
export type Result = (typeof results)[number]
/** Returns the worst of these results, or `passed` if there are none. */
export const worst = (...given: readonly Result[]): Result => results.find(result => given.includes(result)) ?? 'passed'

export interface Verdict {
  readonly experiment: string
  readonly testnet: string
  readonly result: Result
  /** One plain sentence on what happened, with which every report begins. */
  readonly reason: string
  /** The finding that decided, and why. The field is absent when the run has passed. */
  readonly cause?: { readonly finding: Finding['id']; readonly kind: FindingCause } | undefined
  /**
   * What injected the faults on links: the `kernel`, the nodes themselves below their encryption (`userspace`), the
   * simulator, or the user's `commands`.
   */
  readonly fidelity: 'kernel' | 'userspace' | 'simulated' | 'commands'
  /** The seed and hash of a simulated run, as in its record. */
  readonly simulation?: { readonly seed: string; readonly hash: string } | undefined
  /**
   * What ran, with its digest and the nodes, services and commands that used it. `image` is the name of an image, or
   * the absolute path of a program.
   */
  readonly images?:
    | readonly { readonly image: string; readonly digest: string; readonly users: readonly string[] }[]
    | undefined
  readonly targets: readonly FaultTargets[]
  /**
   * The ends of processes and the starts of clients during the run, in order, for people. The field is absent if there
   * are none.
   */
  readonly processes?: readonly string[] | undefined
  /** The assertions of the clients, sorted by message. The field is absent if the clients have named none. */
  readonly assertions?: readonly AssertionState[] | undefined
  /** The figures before, during and after the faults. */
  readonly phases: readonly PhaseFigures[]
  readonly findings: readonly Finding[]
  /**
   * The promises that the run could not test. None of them has a finding that passed or
   * failed. The field is absent if there are none.
   */
  readonly gaps?: readonly JudgedGap[] | undefined
  /**
   * The nodes that join too late for the run, each with a sentence that says so. The field is absent if there are none.
   */
  readonly untestedNodes?: readonly { readonly node: string; readonly text: string }[] | undefined
  /** This field is absent when the chain's calendar had no boundary during the run or after it. */
  readonly calendar?: readonly CalendarReport[] | undefined
  /** This field is absent when no node has changed to another of the Testnet's `releases`. */
  readonly releases?: readonly ReleaseReport[] | undefined
  /** All types that the generator knows. The field is absent unless a fault has generated transactions. */
  readonly exercised?: readonly ExercisedType[] | undefined
  /** How much of the clients' own code has run. The field is absent unless the testnet has `chaos.coverage`. */
  readonly coverage?: CoverageSummary | undefined
  /** The user's accounts from which Trellis has spent, for people. The field is absent if there are none. */
  readonly payers?: readonly string[] | undefined
  /**
   * The known bugs that the run met. The field is absent if there are none. Their checks have no finding that passed.
   */
  readonly known?: readonly KnownFind[] | undefined
  /** The known limits that weaken a passed check of this run. The field is absent if there are none. */
  readonly blindSpots?: readonly BlindSpot[] | undefined
  readonly remarks: readonly Remark[]
  /** This field is present for a soak test, whose findings are those of all its rounds. */
  readonly soak?: SoakSummary | undefined
}

/** The result of a suite, which is a command with several runs, such as those of a matrix or of a folder. */
export interface SuiteResult {
  readonly experiment: string
  readonly testnet: string
  /** The worst of the runs; inconclusive when all passed and some combinations were not run. */
  readonly result: Result
  readonly combinations: number
  readonly runs: readonly ComparedRun[]
  /** The portable experiments of a folder that do not fit the testnet, and so were not run. */
  readonly unfit?: readonly UnfitExperiment[]
  /** The options of the command that decide what its runs are, such as `--simulated`. */
  readonly options?: readonly string[]
  /** This field is present when these runs are one part of a suite. */
  readonly shard?: Shard
  /** The values of the runs that `--rerun` has left out. */
  readonly passedBefore?: readonly ComparedRun['values'][]
}

export interface UnfitExperiment {
  readonly experiment: string
  readonly reason: string
}

export interface Shard {
  /** Shards are counted from 1. */
  readonly number: number
  readonly of: number
  /** A digest of the runs of the whole suite, and their number. */
  readonly suite: string
  readonly suiteRuns: number
}

export interface ComparedRun {
  /** The run's place in the whole suite, counted from 1. It defaults to its place among these runs. */
  readonly number?: number
  /** The values of this run, by the fields of the matrix. */
  readonly values: Readonly<Record<string, string | number>>
  readonly seconds: number
  readonly verdict: Verdict
  /** The path of its HTML report. In a file it is relative to that file. */
  readonly report?: string
  /** The reason of an earlier attempt, which was inconclusive while more runs shared the machine. */
  readonly repeatedAfter?: string
}

/** The exit code of the command for each result. It exits with 3 for an error of usage or of the environment. */
export const exitCodes: Readonly<Record<Result, number>> = { passed: 0, failed: 1, inconclusive: 2 }
