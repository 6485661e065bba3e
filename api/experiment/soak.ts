// A soak test: the field of an experiment that asks for one, and what its verdict says besides the findings (ADR 33).
// A soak test keeps one chain under load and mild faults for hours, in *rounds* that are ordinary experiments. *Drift*
// is the change of a measured *figure*, such as a node's memory, over the rounds.

import { z } from 'zod'
import { duration } from '../values/units.ts'

export const soakSchema = z.strictObject({
  for: duration({ min: '10s', max: '168h' }).describe('How long the chain is kept under load, such as `8h`.'),
})

export type DriftFigure = 'memory' | 'openFiles' | 'diskPerBlock' | 'blockTime' | 'restartTime' | 'syncPerBlock'

/**
 * One point of a figure's course. `at` counts milliseconds since the start of the soak. `value` is the mean over
 * `rounds` rounds, in bytes, milliseconds or files.
 */
export interface DriftPoint {
  readonly at: number
  readonly value: number
  readonly rounds: number
}

/** How one figure has developed during a soak. */
export interface Drift {
  readonly figure: DriftFigure
  /** The node is absent for a figure of the whole chain. */
  readonly node?: string | undefined
  /**
   * With `grows`, the figure has grown markedly and still does. With `rose`, it is markedly higher than at the start,
   * but it is not certain that it still grows.
   */
  readonly course: 'grows' | 'rose' | 'steady' | 'fell' | 'too-few-rounds'
  /** The usual value in the first rounds, and in the last. */
  readonly first: number
  readonly last: number
  /**
   * The change in an hour after the first third of the soak, with its 95 % confidence interval. It is absent with too
   * few rounds.
   */
  readonly perHour?: { readonly slope: number; readonly low: number; readonly high: number } | undefined
  readonly points: readonly DriftPoint[]
}

export interface SoakSummary {
  /** Whether this is only the verdict so far. */
  readonly isRunning: boolean
  /** When the soak began, in milliseconds since the epoch. */
  readonly startedAt: number
  readonly elapsedMs: number
  readonly plannedMs: number
  readonly rounds: { readonly passed: number; readonly failed: number; readonly inconclusive: number }
  /** The node that the faults hit. */
  readonly spareNode?: string | undefined
  /** For each fault that was tried, the number of its rounds that had a clear result. */
  readonly faults: Readonly<Record<string, number>>
  readonly drift: readonly Drift[]
  /** The folder of the round that decided a soak which has not passed, relative to that of the soak. */
  readonly decidingRound?: string | undefined
}
