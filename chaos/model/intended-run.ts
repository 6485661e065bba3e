// Types for the checks that are made before a run begins: the run as it is intended, and the obstacles that may keep it
// from running or from passing.

import type { Lacks } from '../../api/abilities.ts'
import type { Path } from '../../api/parsing/errors.ts'
import type { CompiledFault } from './network/link-rules.ts'
import type { TestnetFacts } from './testnet-facts.ts'
import type { Experiment } from './values.ts'

export interface RunObstacle {
  /** The name of the fault in the file; absent when the obstacle is about the whole run. */
  readonly fault?: string | undefined
  /** The field of the experiment, where a single one is the cause. */
  readonly path?: Path
  /** What is wrong, and what to change. */
  readonly text: string
}

/** An experiment on its testnet. */
export interface IntendedRun {
  readonly experiment: Experiment
  readonly compiled: readonly CompiledFault[]
  readonly testnet: TestnetFacts
  /** Returns what a node or a service lacks besides what the files show. */
  readonly lacksOf?: ((node: string) => Lacks | undefined) | undefined
  /** True when a script may add further faults. */
  readonly isScripted?: boolean
  /** True when a test brings a workload function. */
  readonly hasOwnWorkload?: boolean
}
