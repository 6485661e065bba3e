// In the place of node/machine/process-machine.ts: a machine that can make every fault.
import type { Machine } from '../../node/machine/machine.ts'
import { machineCounters, setMachineFaults } from '../machine.ts'

export const processMachine = (): Machine => ({
  unsupported: async () => ({}),
  apply: async faults => setMachineFaults(faults),
  counters: async () => machineCounters(),
})
