// The faults of the CPU and the disk that each simulated process has, and what they have done.
import type { HostCounters, HostFault } from '../api/control/host-faults.ts'
import { combineFaults, type HostState, noCounters } from '../runtime/host/host.ts'
import { currentProcess, occupy } from './clock.ts'
import { runMap } from './run-map.ts'

interface SimulatedHost {
  readonly state: HostState
  readonly counters: { -readonly [Name in keyof HostCounters]: number }
}

/** The faults and counters by process id. A process has no entry until its first fault. */
const machines = runMap<number, SimulatedHost>()

export const hostCounters = (): HostCounters => ({
  ...(machines.get(currentProcess().id)?.counters ?? noCounters),
})

/** Puts exactly these faults in force for the running process. */
export function setHostFaults(faults: readonly HostFault[]): void {
  machines.set(currentProcess().id, { state: combineFaults(faults), counters: hostCounters() })
}

/** Charges CPU time to the running event. With only a share of a core it takes longer, as on a slower processor. */
export function spend(ms: number): void {
  const machine = machines.get(currentProcess().id)
  const milliCores = machine?.state.milliCores ?? Number.POSITIVE_INFINITY
  const tookMs = ms * Math.max(1, 1_000 / milliCores)
  if (machine && Number.isFinite(milliCores)) {
    machine.counters.cpuMs += ms
    machine.counters.stoppedMs += tookMs - ms
  }
  occupy(tookMs)
}

/** Waits as long as a write or a sync takes. Rejects with the system's error if it fails. */
export async function diskCall(call: 'write' | 'fsync', path: string): Promise<void> {
  const { id } = currentProcess()
  const before = machines.get(id)
  if (before && before.state.delayMs > 0) {
    before.counters.delayedCalls++
    await new Promise(resolve => setTimeout(resolve, before.state.delayMs))
  }
  const machine = machines.get(id)
  if (!machine) return
  const { full, errors } = machine.state
  const isFull = full && call === 'write'
  if (!isFull && !(errors > 0 && Math.random() < errors)) return
  machine.counters.failedCalls++
  const [code, text] = isFull ? ['ENOSPC', 'no space left on device'] : ['EIO', 'i/o error']
  throw Object.assign(new Error(`${code}: ${text}, ${call} '${path}'`), { code })
}
