// Replaces runtime/host/process-host.ts with a simulated machine, which supports every fault.

import type { FaultHost } from '../../runtime/host/host.ts'
import { hostCounters, setHostFaults } from '../simulated-host.ts'
import { simulatedTime } from '../time-jumps.ts'

export const processHost = (): FaultHost => ({
  time: simulatedTime(),
  unsupported: async () => ({}),
  apply: async faults => setHostFaults(faults),
  counters: async () => hostCounters(),
})
