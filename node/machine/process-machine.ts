// The machine of a real process: Trellis' own node, or a client beside its companion.
import { unsupportedOnProcesses } from '../../api/machine-faults.ts'
import type { Machine } from './machine.ts'
import { NativeHelper } from './native.ts'

export interface ProcessMachineOptions {
  /** This process is a companion, and faults act only on its client. */
  readonly runsClient: boolean
  readonly dataDir: string
}

/** Our own node skews its clock itself (node/clock.ts), so only the machine of a client has to apply clock faults. */
export function processMachine({ runsClient, dataDir }: ProcessMachineOptions): Machine {
  const helper = new NativeHelper(dataDir, !runsClient)
  return {
    unsupported: async () => unsupportedOnProcesses(runsClient),
    apply: async () => {},
    counters: async () => helper.counters(),
  }
}
