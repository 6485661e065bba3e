// What the simulator (sim/) and the process that started it tell each other.

import type { Testnet } from '../../api/testnet/testnet.ts'
import type { ChaosExperiment } from '../experiment/schema.ts'

export interface SimulationJob {
  readonly testnet: Testnet
  /** A single run, without a matrix. */
  readonly experiment: ChaosExperiment
  /** Every random choice follows from it. */
  readonly seed: string
  /** The simulator's own program, which has the code of the nodes. */
  readonly program?: { readonly image: string; readonly digest: string } | undefined
  /** Where the simulator writes the log lines of all nodes. */
  readonly logFile?: string | undefined
}

export interface SimulatorCalls {
  /** Returns how many characters it has written to `JOURNAL_FD`. @throws PreflightFailed */
  simulate(job: SimulationJob): Promise<number>
}

/** The simulator only notifies, because the id of a call would use up random numbers of the run. */
export interface SimulationListener {
  /** Says that the job has begun, or that virtual time has moved on. */
  alive(): void
}

/** The pipe for the journal. Writes to it block, so they arrive even if a node then loops forever. */
export const JOURNAL_FD = 4

/** The simulator's exit code when the runner or the log file has failed, which says nothing about the nodes. */
export const OWN_FAILURE_CODE = 70

/** The message of the log lines that the simulator writes about a node (sim/witness.ts). */
export const WITNESSED = 'chain seen by the simulator'
