// What the module of a fault gives the runner to inject and lift it, and what it gets for that.

import type { Maintenance } from '../../api/control/maintenance.ts'
import type { ProcessAct } from '../../api/control/node-action.ts'
import type { TimeJump } from '../../api/control/time-jumps.ts'
import type { UserCommand } from '../../api/experiment/commands.ts'
import type { ValidatorEra } from '../history/chain/validator-eras.ts'
import type { Halt } from '../history/nodes/halts.ts'
import type { RunRound } from '../history/rounds.ts'
import type { FaultEvidence, StartEvidence } from '../journal/entries.ts'
import type { FaultStart, FaultWindow, RunRecord } from '../journal/record.ts'
import type { DraftOrder } from '../model/drafts.ts'
import type { CompiledFault } from '../model/network/link-rules.ts'
import type { LoadShape } from '../model/shapes.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import type { Experiment } from '../model/values.ts'
import type { Processes } from '../target/processes.ts'
import type { ChaosTarget, FaultStore, NodeControls } from '../target/target.ts'
export interface FaultActuator {
  readonly targets: readonly string[]
  /** Runs right before these nodes get the fault together. Never rejects. */
  readonly beforeInject?: ((nodes: readonly string[]) => Promise<unknown>) | undefined
  /**
   * Injects the fault into a node, where it ends at `until` unless it is lifted before. Resolves with what was done to the
   * process, for faults on processes. Rejects with the reason when the node did not apply it.
   */
  inject(node: string, until: number): Promise<ProcessAct | undefined>
  /**
   * For a fault that lasts, and that each target gets at its own time: resolves when that has come, or with the reason why it does not.
   */
  readonly whyNotDue?: (node: string) => Promise<string | undefined>
  /** For a fault that lasts: moves its end at a node that has it. Rejects when the node has not confirmed that. */
  readonly prolong?: ((node: string, until: number) => Promise<void>) | undefined
  /** Rejects with the reason when the node still has the fault. */
  lift(node: string): Promise<void>
  /**
   * Extends the lease of a fault, or injects it again into a node that lost it. Never rejects. Absent for faults without
   * leases: repeating those would be another fault, so the record must name them before they are injected.
   */
  readonly renew?: (node: string, until: number) => Promise<void>
  /** True when the lease does not outlast the fault, so that it must be renewed as soon as the end is known. */
  readonly endsWithLease?: boolean
  /** How long the lease lasts. Default: LEASE_MS. */
  readonly leaseMs?: number
  /** The time until the first renewal. It doubles with each one, up to the usual interval. */
  readonly firstRenewalMs?: number
}

export interface Leased {
  readonly id: string
  readonly endsAt: number
}

/** Describes link rows, host faults or orders of attacks, which a store holds for each node. */
export interface LeaseTerms<Item extends Leased = Leased, Status = unknown>
  extends Pick<FaultActuator, 'targets' | 'endsWithLease' | 'leaseMs' | 'firstRenewalMs'> {
  readonly store: Omit<FaultStore<Item, Status>, 'inForce'>
  readonly item: (node: string, endsAt: number) => Item
  /** Receives the counters that a node reports. */
  readonly counted?: (node: string, status: Status) => void
  /** Starts a node that the fault may have ended, so that the fault can be lifted. */
  readonly revive?: (node: string) => Promise<void>
}

/** The testnet as a fault sees it, if it has to follow the chain or talk to nodes. Times are those of the chain. */
export interface LiveTestnet {
  readonly testnet: TestnetFacts
  readonly experiment: Pick<Experiment, 'name' | 'heal'>
  readonly compiled: readonly CompiledFault[]
  readonly halts: readonly Halt[]
  readonly target: Pick<ChaosTarget, 'exec'>
  readonly record: Pick<RunRecord, 'timeJumps'>
  readonly sampler: {
    readonly rounds: readonly RunRound[]
    readonly eras: readonly ValidatorEra[]
    readonly lastAnswered: RunRound | undefined
    readonly intervalMs: number
    /** Resolves with what `find` finds; with undefined at the deadline, or when the signal aborts. */
    until<T>(
      find: (rounds: readonly RunRound[]) => T | undefined,
      deadline: number,
      signal: AbortSignal,
    ): Promise<T | undefined>
  }
  readonly processes: Processes
  /** Aborts when the run does. */
  readonly signal: AbortSignal
  readonly now: () => number
  clientOf(node: string): NodeControls
  /** Brings the events of a running node up to date. Rejects if it does not answer in time. */
  refresh(node: string, timeoutMs: number): Promise<void>
  isStopped(node: string): boolean
  /** Whether a fault keeps the node from having a process. */
  isDown(node: string): boolean
  /** Tells the user something immediately, and keeps it in the record. */
  note(text: string): void
  showWait<T>(message: string, until: number, wait: Promise<T>): Promise<T>
  /** Returns how a fault began, as far as it has. */
  findStart(fault: string | undefined): Readonly<FaultStart> | undefined
  reportStart(fault: string, evidence: StartEvidence): void
}

/** What the runner offers to a fault. */
export interface FaultRun {
  readonly net: LiveTestnet
  readonly target: Pick<ChaosTarget, 'testnet' | 'links' | 'linksToOthers' | 'machines' | 'exec' | 'log'>
  readonly processes: Processes
  /** The evidence so far. Only `report` changes it. */
  readonly window: Readonly<FaultWindow>
  readonly report: (evidence: FaultEvidence) => void
  /** Id of the fault's rows, or of what its nodes hold. */
  readonly id: string
  readonly now: () => number
  /** True for a node that joins later and has not started yet. */
  readonly isAwaited: (node: string) => boolean
  /** Takes a function that ends what lasts until the end of the run. */
  readonly onLasting: (end: () => Promise<void>) => void
  /** Ends the hold of the failpoint that has set the fault off. Never rejects. */
  readonly releaseFailpoint: () => Promise<void>
  /** Reports why the fault cannot begin after all. */
  giveUp(reason: string): void
  /** Aborts when the fault must end early. */
  readonly signal: AbortSignal
  /** Injects the fault, keeps it for its duration, and lifts it. */
  hold(actuator: FaultActuator, options?: HoldOptions): Promise<void>
  /** Returns an actuator for something that a store holds for each node, and that expires when the runner is gone. */
  leased<Item extends Leased, Status>(terms: LeaseTerms<Item, Status>): FaultActuator
  /** Gives a jump of the time to all nodes and services of all testnets. Resolves with those that may not have it. */
  announceJump(jump: TimeJump): Promise<FaultWindow['failures']>
  /** Lets the workload send drafts, and returns a function that ends that; undefined if the run has no generator. */
  sendDrafts(order: DraftOrder): (() => void) | undefined
  /** Gives a shape to all that the workload sends, and returns a function that ends it. */
  shapeLoad(shape: LoadShape): () => void
  /** Runs a command of the user, at most once. */
  step(command: UserCommand): Promise<void>
  /** Returns the part of an actuator that restarts nodes, which carry out the maintenance while they are stopped. */
  maintaining(maintenance: Maintenance): Omit<FaultActuator, 'targets'>
}

export interface HoldOptions {
  /** Replaces the signal of the run. */
  readonly signal?: AbortSignal
  /** Does what the fault needs before it is injected and after it is lifted, and calls `work` in between. */
  readonly around?: (work: () => Promise<void>) => Promise<void>
}
