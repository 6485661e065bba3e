// The stages of an experiment, between which the network has to heal (docs/guides/timing.md).

import type { CompiledFault } from './network/link-rules.ts'
import type { ExperimentFault } from './values.ts'

const byNumber = <F>(faults: readonly F[], numberOf: (fault: F) => number | undefined): F[][] =>
  [...Map.groupBy(faults, fault => numberOf(fault) ?? 1)].sort(([a], [b]) => a - b).map(([, stage]) => stage)

/** Returns the faults of each stage as a file has them, the earliest stage first. */
export const writtenStages = <F extends { readonly stage?: number | undefined }>(faults: readonly F[]): F[][] =>
  byNumber(faults, ({ stage }) => stage)

/** Returns the faults of each stage, the earliest stage first. */
export const stagesOf = (faults: readonly CompiledFault[]): CompiledFault[][] =>
  byNumber(faults, ({ fault }) => fault.stage?.number)

/** Returns the time of a fault as its file has it, which counts from the start of its stage. */
export const timeInStage = ({ atMs, stage }: ExperimentFault): number => atMs - (stage?.atMs ?? 0)
