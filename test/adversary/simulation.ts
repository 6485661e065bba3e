// The types that stories (stories.ts) and the computation of the true result (truth.ts) share.

import type { ChainPromises } from '../../api/testnet/promises.ts'
import type { PhaseName, RunRecord } from '../../chaos/journal/record.ts'
import type { TimeSpan } from '../../chaos/model/network/connectivity.ts'
import type { CompiledFault } from '../../chaos/model/network/link-rules.ts'
import type { Experiment } from '../../chaos/model/values.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import type { Agenda } from './agenda.ts'
import type { Health } from './health.ts'
import type { Misfire } from './injector.ts'
import type { Machine } from './machine.ts'
import type { SimulatedNetwork } from './network.ts'
import type { SimulatedProcesses } from './processes.ts'
import type { SimulatedTestnet } from './testnet.ts'
import type { Watcher } from './watcher.ts'

export type Intervention = (simulation: Simulation) => void

export interface Story {
  readonly testnet: SimulatedTestnet
  readonly experiment: Experiment
  /** Returns whether the story makes sense on a kind of chain. Without this function it fits all kinds. */
  readonly fits?: (promises: ChainPromises) => boolean
  /** These promises replace the usual ones of the story's kind of chain. */
  readonly promises?: Partial<ChainPromises>
  /** This is what goes wrong with the first fault, if anything. */
  readonly misfire?: Misfire | undefined
  /** Interventions at the start of a phase. */
  readonly acts?: Partial<Record<PhaseName, Intervention>>
  /** Changes the experiment and the record after the run. */
  readonly after?: Intervention
  /** If true, the record keeps its optional fields, which are otherwise sometimes removed. */
  readonly keepsAllFields?: boolean
  /** If true, the story cuts links without a fault. */
  readonly cutsSecretly?: boolean
  /** If true, the machine is never late, the runner is never gone, and no further fault is added. */
  readonly isCalm?: boolean
  /** If true, the correct result depends on figures that need the exact time and the producer of every block. */
  readonly needsAllEvents?: boolean
}

export interface TrueFinding {
  /** `broken`: the run fails. `obstacle`: the run cannot show that a network is healthy. */
  readonly says: 'broken' | 'obstacle'
  /** `plain`: true, and the record shows it. `true`: true, but the record may not show it. `maybe`: too close to say. */
  readonly certainty: 'plain' | 'true' | 'maybe'
  readonly why: string
  /** A contradiction or a crash, which nothing excuses. */
  readonly isProof?: true
  /** A time limit that was missed by so much. Only lateness in this time can excuse it. */
  readonly miss?: (TimeSpan & { readonly missedMs: number }) | undefined
  /** When a problem began that would stay for ever. */
  readonly lastsSince?: number
}

/** The state of the network at the start of a round of samples. */
export interface RoundHealth extends Health {
  readonly at: number
  /** Height of the highest head. */
  readonly height: number
  /** The most blocks that a node stores. */
  readonly storedBlocks: number
  /** Whether every node answered. */
  readonly complete: boolean
}

export interface Simulation {
  readonly agenda: Agenda
  readonly chance: Chance
  readonly story: Story
  readonly record: RunRecord
  readonly network: SimulatedNetwork
  readonly machine: Machine
  readonly watcher: Watcher
  readonly processes: SimulatedProcesses
  readonly compiled: readonly CompiledFault[]
  readonly rounds: readonly RoundHealth[]
  /** When the last fault had ended; infinite until then. */
  readonly healedAt: number
  readonly isOver: boolean
  /** Whether the runner ended before its longest observation was over. */
  readonly hadTimeLeft: boolean
  /** Findings of the story, which the network does not show. */
  readonly findings: TrueFinding[]
  /** Start of the last problem that no fault explains. */
  disturbedAt: number
  readonly enteredAt: (phase: PhaseName) => number
  /** Ends the run early; lifts the faults in force at once. */
  abort(): void
}
