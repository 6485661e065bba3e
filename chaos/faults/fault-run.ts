// The interfaces between the runner and the module of a fault. The module gives the runner a `FaultActuator`, which
// injects and lifts the fault at one node. The runner gives the module a `FaultRun`, with all the means to act.
//
// A *lease* is the time for which a node keeps a fault unless the runner renews it. A fault's *window* is its part of
// the record. A *draft* is a generated transaction or query before it is signed.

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
   * Injects the fault into a node, where it ends at `until` unless it is lifted before. Resolves with what was done to
   * the process, for faults on processes. Rejects with the reason when the node did not apply it.
   */
  inject(node: string, until: number): Promise<ProcessAct | undefined>
  /**
   * For a lasting fault that each target gets at its own time, this resolves with undefined when that time has come, or
   * with the reason why it will not.
   */
  readonly whyNotDue?: (node: string) => Promise<string | undefined>
  /** Moves the end of a lasting fault at a node that has it. Rejects if the node has not confirmed that. */
  readonly prolong?: ((node: string, until: number) => Promise<void>) | undefined
  /** Lifts the fault. Rejects with the reason if the node still has it. */
  lift(node: string): Promise<void>
  /**
   * Extends the fault's lease, or injects the fault again into a node that lost it. It never rejects. A fault without a
   * lease has no `renew`, because repeating it would be a second fault. The record must name the targets of such a
   * fault before it is injected.
   */
  readonly renew?: (node: string, until: number) => Promise<void>
  /** True when the lease does not outlast the fault, so that it must be renewed as soon as the end is known. */
  readonly endsWithLease?: boolean
  /** A lease lasts this long. Default: `LEASE_MS`. */
  readonly leaseMs?: number
  /** The first renewal comes after this time. The interval doubles with each renewal, up to the usual one. */
  readonly firstRenewalMs?: number
}

/** Something that a node stores under `id`, and drops at `endsAt` unless the runner renews it. */
export interface Leased {
  readonly id: string
  readonly endsAt: number
}

/** Describes what a fault puts into a store for each node: a link rule, a host fault or the order for an attack. */
export interface LeaseTerms<Item extends Leased = Leased, Status = unknown>
  extends Pick<FaultActuator, 'targets' | 'endsWithLease' | 'leaseMs' | 'firstRenewalMs'> {
  readonly store: Omit<FaultStore<Item, Status>, 'inForce'>
  readonly item: (node: string, endsAt: number) => Item
  /** Receives the counters that a node reports. */
  readonly counted?: (node: string, status: Status) => void
  /** Starts a node that the fault may have ended, so that the fault can be lifted. */
  readonly revive?: (node: string) => Promise<void>
}

/**
 * The running testnet, for a fault that has to follow the chain or talk to nodes. Times are those of `now`, the
 * runner's clock, which a `timeJump` does not move.
 */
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
    /**
     * Resolves with the first value that `find` returns. Resolves with undefined at the deadline, or when the signal
     * aborts.
     */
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
  /** Returns whether a fault keeps the node from having a process. */
  isDown(node: string): boolean
  /** Tells the user something immediately, and keeps it in the record. */
  note(text: string): void
  /** Shows on the screens what the run waits for and until when, and resolves with the result of `wait`. */
  showWait<T>(message: string, until: number, wait: Promise<T>): Promise<T>
  /** Returns what the record has so far about the start of a fault. */
  findStart(fault: string | undefined): Readonly<FaultStart> | undefined
  reportStart(fault: string, evidence: StartEvidence): void
}

/** What the runner offers to a fault. */
export interface FaultRun {
  readonly net: LiveTestnet
  readonly target: Pick<ChaosTarget, 'testnet' | 'links' | 'linksToOthers' | 'machines' | 'exec' | 'log'>
  readonly processes: Processes
  /** This is the evidence so far. Only `report` changes it. */
  readonly window: Readonly<FaultWindow>
  readonly report: (evidence: FaultEvidence) => void
  /** The nodes store the fault's link rules, host faults or orders under this id. */
  readonly id: string
  readonly now: () => number
  /** Returns whether the node joins later and has not started yet. */
  readonly isAwaited: (node: string) => boolean
  /** Registers a function that the runner calls at the end of the run, to end a lasting fault. */
  readonly onLasting: (end: () => Promise<void>) => void
  /** Releases the client that is held at the failpoint which triggered the fault. It never rejects. */
  readonly releaseFailpoint: () => Promise<void>
  /** Reports why the fault cannot begin after all. */
  giveUp(reason: string): void
  /** Aborts when the fault must end early. */
  readonly signal: AbortSignal
  /** Injects the fault, keeps it for its duration, and lifts it. */
  keepInForce(actuator: FaultActuator, options?: KeepInForceOptions): Promise<void>
  /** Returns an actuator for something that a store holds for each node, and that expires when the runner is gone. */
  leased<Item extends Leased, Status>(terms: LeaseTerms<Item, Status>): FaultActuator
  /**
   * Announces a jump of the time to all nodes and services of all testnets. Resolves with those that may have missed
   * it.
   */
  announceJump(jump: TimeJump): Promise<FaultWindow['failures']>
  /**
   * Makes the workload send drafts, and returns a function that stops that. Returns undefined if the run has no
   * generator.
   */
  sendDrafts(order: DraftOrder): (() => void) | undefined
  /** Applies a shape to all that the workload sends, and returns a function that removes it. */
  shapeLoad(shape: LoadShape): () => void
  /** Runs a command of the user, at most once. */
  step(command: UserCommand): Promise<void>
  /** Returns the part of an actuator that restarts nodes, which carry out the maintenance while they are stopped. */
  maintaining(maintenance: Maintenance): Omit<FaultActuator, 'targets'>
}

export interface KeepInForceOptions {
  /** Replaces the signal of the run. */
  readonly signal?: AbortSignal
  /** Does what the fault needs before it is injected and after it is lifted, and calls `work` in between. */
  readonly around?: (work: () => Promise<void>) => Promise<void>
}
