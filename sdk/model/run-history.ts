// Builds the rows of `trellis chaos list NAME`: the runs of a schedule, of repetitions or of variations.
import { isDeepStrictEqual } from 'node:util'
import type { ExperimentStatus } from '../../api/cluster/status.ts'
import { VALUES_ANNOTATION } from '../../operator/chaos/names.ts'
import type { StoredExperiment } from '../../operator/chaos/stored-experiment.ts'
import { clusterRow, type ExperimentRow } from './experiment-rows.ts'

export interface HistoryRow extends ExperimentRow {
  /** This is the time of creation from the run's metadata. */
  readonly createdAt: string
  /** This is `healTime` in milliseconds. It is null if the network did not heal, or that was not measured. */
  readonly healMs: number | null
  /** For a run that has not passed, this names the deciding finding and the cause. */
  readonly cause: ExperimentStatus['cause']
  /** These are the run's values of the varied fields. It is null without variations. */
  readonly values: string | null
  /**
   * Whether the spec differs from the previous row's in more than the seed, so that their figures may not be
   * comparable.
   */
  readonly specChanged: boolean
}

/** Tells whether the spec is known. The spec of a deleted experiment has only the name of its testnet. */
const hasSpec = ({ spec }: StoredExperiment): boolean => 'faults' in ((spec ?? {}) as object)
const withoutSeed = ({ spec }: StoredExperiment): object => ({ ...(spec as object), seed: undefined })

/** Returns a row for each run. `runs` has the oldest first, and `now` is in epoch milliseconds. */
export const historyRows = (runs: readonly StoredExperiment[], now: number): HistoryRow[] =>
  runs.map((run, index) => {
    const before = runs[index - 1]
    const seconds = Number.parseFloat(run.status?.healTime ?? '')
    return {
      ...clusterRow(run, now),
      createdAt: run.metadata.creationTimestamp ?? '',
      healMs: Number.isFinite(seconds) ? Math.round(seconds * 1_000) : null,
      cause: run.status?.cause,
      values: run.metadata.annotations?.[VALUES_ANNOTATION] ?? null,
      specChanged:
        before !== undefined &&
        [before, run].every(hasSpec) &&
        !isDeepStrictEqual(withoutSeed(before), withoutSeed(run)),
    }
  })
