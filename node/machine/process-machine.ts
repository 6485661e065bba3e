// The machine of a real process: Trellis' own node, or a client beside its companion.
import { unsupportedOnProcesses } from '../../api/machine-faults.ts'
import { type Machine, noCounters } from './machine.ts'

/** Our own node skews its clock itself (node/clock.ts), so only the machine of a client has to apply clock faults. */
export function processMachine({ runsClient }: { readonly runsClient: boolean }): Machine {
  return {
    unsupported: async () => unsupportedOnProcesses(runsClient),
    apply: async () => {},
    counters: async () => noCounters,
  }
}
