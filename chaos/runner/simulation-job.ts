// What the command and its simulator (sim/) tell each other.

import type { Testnet } from '../../api/testnet.ts'
import type { ChaosExperiment } from '../experiment/schema.ts'

/** Each loads the whole program, and one of them passes on all packets. */
export const MAX_SIMULATOR_PROCESSES = 64

/** A message to the simulator's process. */
export interface SimulationJob {
  readonly testnet: Testnet
  /** A single run, without a matrix. */
  readonly experiment: ChaosExperiment
  /** Every random choice follows from it. */
  readonly seed: string
  /** How many processes share the nodes. The run is the same with any number. */
  readonly processes: number
  /** Where the simulator writes the log lines of all nodes. */
  readonly logFile?: string
}
