// The verdict on a recorded run.

export const findingIds = [
  'effect',
  'conditions',
  'reconnected',
  'mesh',
  'one-head',
  'apart',
  'end',
  'reorg-depth',
  'finality',
  'finality-kept',
  'durability',
  'history',
  'state',
  'signing',
  'twins',
  'validators',
  'responsive',
  'bans',
  'during',
  'canaries',
  'blocks',
  'baseline',
  'victims',
  'honest-delivery',
  'recognised',
  'attacked-join',
  'double-signing',
  'attack-cost',
] as const
export type FindingId = (typeof findingIds)[number]

export interface Finding {
  /** `own-1`, `own-2`... for the checks that a user of the library added; `step-NAME` and `check-NAME` for commands. */
  readonly id: FindingId | `own-${number}` | `${'step' | 'check'}-${string}`
  readonly title: string
  /** What was measured, for people. */
  readonly value: string
  /** The limit, for people. */
  readonly limit: string
  /** null when it was not measured; `value` says why. */
  readonly passed: boolean | null
  /** An unmeasured finding that is needed makes the run inconclusive. */
  readonly needed: boolean
  /** The figures behind `value`, in the unit their name ends with. */
  readonly figures: Readonly<Record<string, number>>
  /** At most MAX_EVIDENCE lines: the observations that decided. */
  readonly evidence: readonly string[]
  /** The end of what the command of a step or a check printed, if anything. */
  readonly output?: string
}

export const MAX_EVIDENCE = 16

/** Figures of one phase of the run. */
export interface PhaseFigures {
  readonly name: string
  readonly ms: number
  /** Heights finalized; null where it was not measured. */
  readonly finalized: number | null
  /** Largest distance of a running node from the highest head, in blocks. */
  readonly lag: number | null
  /** Growth of the highest chain; 1 is one block every interval of the testnet. */
  readonly blockRate: number | null
  /** Blocks that each validator produced, on all branches, and the mean `transactions` of those that stayed; null without any. */
  readonly producers:
    | readonly { readonly node: string; readonly blocks: number; readonly transactions: number | null }[]
    | null
  /** Longest time without a new block on any node. */
  readonly longestPauseMs: number | null
  /** Largest distance between the head of a node and its newest final block, in blocks, or with `blocks: duties` in slots. */
  readonly finalityLag: number | null
  /** Present where that is in slots. */
  readonly finalityLagUnit?: 'slot'
  /** Slots without a block on the final chain; null for chains without slots. */
  readonly missedSlots: number | null
  /** The rate in the blocks of the final chain; null when no block of the run had transactions. */
  readonly transactionsPerSecond: number | null
  /** Time until inclusion of the canary transactions that were sent in the phase. */
  readonly inclusion: { readonly medianMs: number; readonly p99Ms: number } | null
  /** The usage of each node that reported it; empty in a simulated run. */
  readonly usage: readonly NodeUsageFigures[]
}

export interface NodeUsageFigures {
  readonly node: string
  /** The most in the phase. */
  readonly memoryBytes: number
  readonly diskBytes: number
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

/** The worst first. */
const results = ['failed', 'inconclusive', 'passed'] as const
export type Result = (typeof results)[number]
export const worst = (...given: readonly Result[]): Result => results.find(result => given.includes(result)) ?? 'passed'

export interface Verdict {
  readonly experiment: string
  readonly testnet: string
  readonly result: Result
  readonly reason: string
  /** What made the faults on links: rules of the kernel, the nodes themselves, below encryption, or the simulator. */
  readonly fidelity: 'kernel' | 'userspace' | 'simulated'
  /** How many times as fast as true time the nodes ran. All times of the verdict are those of the chain. */
  readonly timeLapse?: number | undefined
  /** The seed and hash of a simulated run, as in its record. */
  readonly simulation?: { readonly seed: string; readonly hash: string } | undefined
  readonly targets: readonly FaultTargets[]
  /** The ends of processes and the starts of clients during the run, in order, for people; absent without any. */
  readonly processes?: readonly string[] | undefined
  /** The figures before, during and after the faults. */
  readonly phases: readonly PhaseFigures[]
  readonly findings: readonly Finding[]
}

/** The runs of a matrix or of a folder, for comparison. */
export interface Comparison {
  readonly experiment: string
  readonly testnet: string
  /** The worst of the runs; inconclusive when all passed and some combinations were not run. */
  readonly result: Result
  readonly combinations: number
  readonly runs: readonly ComparedRun[]
  /** The portable experiments of a folder that do not fit the testnet, and so were not run. */
  readonly unfit?: readonly { readonly experiment: string; readonly reason: string }[]
}

export interface ComparedRun {
  /** The values of this run, by the fields of the matrix. */
  readonly values: Readonly<Record<string, string | number>>
  readonly seconds: number
  readonly verdict: Verdict
}

/** Exit codes of the command; 3 is usage or environment. */
export const exitCodes: Readonly<Record<Result, number>> = { passed: 0, failed: 1, inconclusive: 2 }
