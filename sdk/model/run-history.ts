// The runs of a schedule, of repeats or of a matrix, as `trellis chaos list NAME` shows them. Pure.
import { isDeepStrictEqual } from 'node:util'
import type { ExperimentStatus } from '../../api/cluster/status.ts'
import { VALUES_ANNOTATION } from '../../operator/chaos/names.ts'
import type { StoredExperiment } from '../../operator/chaos/stored-experiment.ts'
import { clusterRow, type ExperimentRow } from './experiment-rows.ts'

export interface HistoryRow extends ExperimentRow {
  /** When the run was created, as in its metadata. */
  readonly createdAt: string
  /** `healTime` in milliseconds; null when the network did not heal, or that was not measured. */
  readonly healMs: number | null
  /** The finding that decided a run that has not passed, and why. */
  readonly cause: ExperimentStatus['cause']
  /** Its values in a matrix; null without one. */
  readonly values: string | null
  /** True when its spec differs from that of the row before in more than the seed, so that their figures may not compare. */
  readonly specChanged: boolean
}

/** Of a deleted experiment only the testnet is known. */
const hasSpec = ({ spec }: StoredExperiment): boolean => 'faults' in ((spec ?? {}) as object)
const withoutSeed = ({ spec }: StoredExperiment): object => ({ ...(spec as object), seed: undefined })

/** `runs`: the oldest first. `now`: milliseconds since the epoch. */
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
