// In the place of runtime/host/process-host.ts: a machine that can make every fault.

import type { FaultHost } from '../../runtime/host/host.ts'
import { hostCounters, setHostFaults } from '../simulated-host.ts'
import { simulatedTime } from '../time-jumps.ts'

export const processHost = (): FaultHost => ({
  time: simulatedTime(),
  unsupported: async () => ({}),
  apply: async faults => setHostFaults(faults),
  counters: async () => hostCounters(),
})
