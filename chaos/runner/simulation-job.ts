// The calls between the simulator (sim/) and the process that started it.

import type { Testnet } from '../../api/testnet/testnet.ts'
import type { ChaosExperiment } from '../experiment/schema.ts'

export interface SimulationJob {
  readonly testnet: Testnet
  /** This is a single run, without a matrix. */
  readonly experiment: ChaosExperiment
  /** Every random choice follows from this seed. */
  readonly seed: string
  /** This identifies the simulator's own program, which has the code of the nodes. */
  readonly program?: { readonly image: string; readonly digest: string } | undefined
  /** The simulator writes the log lines of all nodes to this file. */
  readonly logFile?: string | undefined
}

export interface SimulatorCalls {
  /** Returns how many characters it has written to `JOURNAL_FD`. @throws PreflightFailed */
  simulate(job: SimulationJob): Promise<number>
}

/**
 * The simulator sends only notifications to its parent, and makes no calls. A call needs a random id, and drawing that
 * would change the random numbers of the simulated run.
 */
export interface SimulationListener {
  /** Says that the job has begun, or that virtual time has moved on. */
  alive(): void
}

/**
 * The simulator writes the journal to this pipe. The writes block, so they arrive even if a node then loops forever.
 */
export const JOURNAL_FD = 4

/** The simulator exits with this code if the runner or the log file has failed, which says nothing about the nodes. */
export const OWN_FAILURE_CODE = 70

/** The log lines that the simulator itself writes about a node have this message (sim/witness.ts). */
export const WITNESSED = 'chain seen by the simulator'
