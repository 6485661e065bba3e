// The input and the output of measuring a figure for a limit. A *figure* is a value that a run measures, such as the
// reorg depth. A *phase* is the part of the run that the limit applies to, such as the time of the faults.

import type { PhaseFigures } from '../../../api/results/verdict.ts'
import type { RunHistory } from '../../history/history.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { phaseOf } from './phases.ts'

/** A phase with its figures. It consists of the times in `spans`. */
export interface JudgedPhase {
  readonly phase: PhaseFigures
  readonly history: RunHistory
  readonly spans: readonly TimeSpan[]
}

/** Computes the figures of the phase that consists of these spans. The lag is measured only at `nodes`. */
export function judgedPhase(history: RunHistory, name: string, spans: readonly TimeSpan[], nodes = history.names) {
  return { phase: phaseOf(history, name, spans, nodes), history, spans } satisfies JudgedPhase
}

/** The value of one figure in a phase, and what is uncertain about it. */
export interface Measure {
  /** The value of the figure, or null if it was not measured. */
  readonly value: number | null
  /** The node that the value belongs to, if the limit names none. */
  readonly node?: string | undefined
  readonly format?: (value: number) => string
  readonly detail?: string
  /**
   * Present if the value is a count of blocks that varies by chance, divided by this number. For the block rate, that
   * is the number of blocks that were expected in the phase.
   */
  readonly total?: number | undefined
  /** Why the true value may be higher, or lower, by any amount. */
  readonly mayBeHigher?: string | undefined
  readonly mayBeLower?: string | undefined
  /** A longer run may settle whether the true value is higher or lower. */
  readonly isPending?: boolean | undefined
  /**
   * Whether a longer phase can still bring the value within its bounds. By default that is assumed of a value that is
   * too low.
   */
  readonly isProvisional?: boolean
  /** The true value may be higher by up to this much, as when the samples were too far apart to show its peak. */
  readonly hidden?: number
}
