// What the simulator (sim/) and the process that started it tell each other.

import type { Testnet } from '../../api/testnet.ts'
import type { ChaosExperiment } from '../experiment/schema.ts'
import type { RunProgress } from './progress.ts'

export interface SimulationJob {
  readonly testnet: Testnet
  /** A single run, without a matrix. */
  readonly experiment: ChaosExperiment
  /** Every random choice follows from it. */
  readonly seed: string
  /** Where the simulator writes the log lines of all nodes. */
  readonly logFile?: string | undefined
}

export interface SimulatorCalls {
  /** Returns the journal. @throws PreflightFailed */
  simulate(job: SimulationJob): Promise<string>
}

/** The simulator only notifies, because the id of a call would use up random numbers of the run. */
export interface SimulationListener {
  /** Says that the job has begun, or that virtual time has moved on. The times of `progress` count from now. */
  alive(progress?: RunProgress): void
}

/** The simulator's exit code when the runner or the log file has failed, which says nothing about the nodes. */
export const OWN_FAILURE_CODE = 70

/** The message of the log lines that the simulator writes about a node (sim/witness.ts). */
export const WITNESSED = 'chain seen by the simulator'
