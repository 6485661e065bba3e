// In the place of runtime/host/process-machine.ts: a machine that can make every fault.
import type { Machine } from '../../runtime/host/machine.ts'
import { machineCounters, setMachineFaults } from '../machine.ts'

export const processMachine = (): Machine => ({
  unsupported: async () => ({}),
  apply: async faults => setMachineFaults(faults),
  counters: async () => machineCounters(),
})
