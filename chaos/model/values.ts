// An experiment after its file has been parsed and checked, in the form that the runner and the judge read.

import type { UserCommand } from '../../api/experiment/commands.ts'
import type { FailpointTerms } from '../../api/experiment/failpoints.ts'
import type { UserCheck } from '../../api/experiment/user-checks.ts'
import type { Limit } from './limits.ts'
import type { ProcessAim } from './process-names.ts'
import type { Select } from './select.ts'

/** What a fault waits for, in this order: the end of another fault, a height, a boundary or an event, and a delay. */
export interface Trigger extends FailpointTerms {
  /** The fault that must end first. `periodMs` is the least time since that fault began. */
  readonly after?: { readonly fault: string; readonly periodMs?: number | undefined } | undefined
  /** The height of the highest head. */
  readonly height?: number | undefined
  /**
   * An entry of the chain's calendar, and the number of blocks after its next boundary; negative for blocks before it.
   */
  readonly boundary?: string | undefined
  readonly blocks?: number | undefined
  readonly event?: TriggerEvent | undefined
  /** The nodes at which the event counts. */
  readonly nodes?: Select | undefined
  /** The time limit for the height, the boundary or the event. */
  readonly withinMs?: number | undefined
  readonly delayMs: number
  /** After all other conditions, the fault waits until its targets halt for an upgrade. */
  readonly halt?: true
}

/** Marks one of the faults that `repeat` makes. The runner treats it like any other. */
export interface Repetition {
  /** The name in the file. */
  readonly of: string
  /** Repetitions are counted from 1. */
  readonly number: number
  readonly times: number
  readonly hasSameTargets: boolean
}

type SharedValues = { readonly kind: string; readonly staggerMs?: number; readonly process?: ProcessAim }
/** The values of the field that says what a fault does. Only the module of its kind reads more than the shared ones. */
export type ActionValues = SharedValues | (SharedValues & Readonly<Record<string, unknown>>)

export interface ExperimentFault<Action = ActionValues> {
  readonly name: string
  /** The time after the start of the injection phase. With `when` or in a later stage, the earliest start. */
  readonly atMs: number
  /** The fault's stage, which is absent in the first stage. `atMs` is the earliest start of the stage. */
  readonly stage?: { readonly number: number; readonly atMs: number } | undefined
  readonly when?: Trigger | undefined
  readonly repetition?: Repetition | undefined
  /** The duration is null for a fault that lasts until the end of the run. For a user's step, it is the timeout. */
  readonly durationMs: number | null
  /**
   * The name of another testnet of the run, if the fault hits that testnet. Its action then does nothing in this one.
   */
  readonly elsewhere?: string
  /** Present if the fault is not in the file, and Trellis has added it because the testnet needs it. */
  readonly isImplied?: true
  readonly select: Select
  readonly action: Action
}

/** An experiment is plain JSON, because the record of a run stores it. */
export interface Experiment {
  readonly name: string
  readonly testnet: string
  readonly seed: string
  readonly steadyState: { readonly withinMs: number; readonly samples: number; readonly finalizing: boolean }
  /** Each repetition is a fault of its own. */
  readonly faults: readonly ExperimentFault[]
  readonly limits?: readonly Limit[] | undefined
  readonly checks?: readonly UserCheck[] | undefined
  /** The user's own workload. Its timeout applies to each operation. */
  readonly workload?: UserCommand | undefined
  /** Absent when the network is expected to heal. */
  readonly expect?: 'apart' | undefined
  readonly heal: {
    readonly withinMs: number
    /** Raises `withinMs` to this many block intervals, once the interval has been measured. */
    readonly withinBlocks?: number | undefined
    /**
     * Raises `withinMs` after faults whose length depends on the chain. The limit comes from the first step whose
     * `lastsMs` is at least the time that such a fault took, or else from the last step.
     */
    readonly steps?: readonly { readonly lastsMs: number; readonly withinMs: number }[] | undefined
    /** The limit that the file asks for, or its default. Trellis may raise `withinMs` above it. */
    readonly askedMs?: number | undefined
    readonly samples: number
    readonly lostTransactions?: number | undefined
    readonly lostBlocks: number
    readonly includedWithinMs?: number | undefined
    readonly validators?: Record<'leave' | 'join' | 'loseWeight', (typeof setChangeRules)[number]>
    /** A validator that a fault has disturbed may leave the set, although the chain has no signing window. */
    readonly mayJailAbsent?: true
    readonly observeMs?: number | undefined
  }
  /** The longest wait after a stage for the other testnets of the run, and for the transfers between them. */
  readonly othersMs?: number | undefined
  /** For a soak test: how long it goes on. Its rounds are other experiments. */
  readonly soakMs?: number | undefined
  readonly injector: 'auto' | 'kernel' | 'userspace'
}

export const repetitionName = (name: string, number: number): string => `${name}-${number}`

/** Returns the name that the fault has in the file, which its repetitions share. */
export const writtenName = ({ name, repetition }: ExperimentFault): string => repetition?.of ?? name

/**
 * Returns false for the second and later repetitions of a fault. The remaining faults correspond to `spec.faults` in
 * its order, followed by the implied faults.
 */
export const isFirst = ({ repetition }: ExperimentFault): boolean => (repetition?.number ?? 1) === 1

/** The most faults of a run, with their repetitions. Each has a window in the record. */
export const MAX_RUN_FAULTS = 256

export const triggerEvents = [
  'syncing',
  'restarted',
  'signed',
  'reorged',
  'finalized',
  'stalled',
  'later-round',
  'validators-changed',
  'disk',
  'log',
  'function',
] as const

export type TriggerEvent = (typeof triggerEvents)[number]

/** Returns whether the event is a failpoint, which is a place at which the node is held until Trellis releases it. */
export const isFailpoint = (when: Pick<Trigger, 'event'> | undefined): boolean =>
  when?.event === 'disk' || when?.event === 'log' || when?.event === 'function'

/** What `heal.validators` may say about each kind of change of the validator set. */
export const setChangeRules = ['forbidden', 'allowed', 'expected'] as const
