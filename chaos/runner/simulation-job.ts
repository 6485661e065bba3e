// What the simulator (sim/) and the process that started it tell each other.

import type { Testnet } from '../../api/testnet.ts'
import type { ChaosExperiment } from '../experiment/schema.ts'
import type { RunProgress } from './progress.ts'

/** A message to the simulator's process. */
export interface SimulationJob {
  readonly testnet: Testnet
  /** A single run, without a matrix. */
  readonly experiment: ChaosExperiment
  /** Every random choice follows from it. */
  readonly seed: string
  /** Where the simulator writes the log lines of all nodes. */
  readonly logFile?: string | undefined
}

/** What the simulator answers to a job: signs of life and its progress, and then the record or a refusal. */
export type SimulatorMessage =
  /** The job has begun, or virtual time has moved on. */
  | { readonly kind: 'alive' }
  /** Its times count from now. */
  | { readonly kind: 'progress'; readonly progress: RunProgress }
  | { readonly kind: 'record'; readonly json: string }
  | { readonly kind: 'refused'; readonly problems: readonly string[] }

/** The simulator's exit code when the runner or the log file has failed, which says nothing about the nodes. */
export const OWN_FAILURE_CODE = 70

/** The message of the log lines that the simulator writes about a node (sim/witness.ts). */
export const WITNESSED = 'chain seen by the simulator'
