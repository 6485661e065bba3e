// A phase in which a limit is judged, and the value of a figure in it.

import type { PhaseFigures } from '../../../api/results/verdict.ts'
import type { RunHistory } from '../../history/history.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { phaseOf } from './phases.ts'

export interface JudgedPhase {
  readonly phase: PhaseFigures
  readonly history: RunHistory
  readonly spans: readonly TimeSpan[]
}

export function judgedPhase(history: RunHistory, name: string, spans: readonly TimeSpan[], nodes = history.names) {
  return { phase: phaseOf(history, name, spans, nodes), history, spans } satisfies JudgedPhase
}

export interface Measure {
  /** null when it was not measured. */
  readonly value: number | null
  /** The node that it belongs to, where the limit names none. */
  readonly node?: string | undefined
  readonly format?: (value: number) => string
  readonly detail?: string
  /** The number of blocks of which it is a share, if it varies by chance. */
  readonly total?: number | undefined
  /** Why the true value may be higher, or lower, by any amount. */
  readonly mayBeHigher?: string | undefined
  readonly mayBeLower?: string | undefined
  /** A longer run may settle that. */
  readonly isPending?: boolean | undefined
  /** Whether a longer phase can still bring it within its bounds. By default that holds for a value that is too low. */
  readonly isProvisional?: boolean
  /** By how much it may have been higher between two answers. */
  readonly hidden?: number
}
