// A *host* is what faults of the clock, the CPU and the disk act on: the machine as one node sees it. process-host.ts
// implements it for real processes, and the simulator has its own.

import type { HostCounters, HostFault, UnsupportedFaults } from '../../api/control/host-faults.ts'
import type { ChainTime } from '../../api/control/time-jumps.ts'
import type { CountedCall } from '../../api/experiment/failpoints.ts'

export interface HostLease {
  readonly fault: HostFault
  readonly since: number
  /** The host's counters when the fault began. */
  readonly before: HostCounters
}

export interface FaultHost {
  readonly time: ChainTime
  unsupported(): Promise<UnsupportedFaults>
  /**
   * Puts exactly these faults in force. It is called after each change, one call at a time, and never with a fault that
   * is unsupported. A fault that can keep this process from running must also end by itself, at its `endsAt`. Rejects
   * with the reason.
   */
  apply(faults: readonly HostFault[]): Promise<void>
  /** Whether the node has run without a watch on its writes. */
  hasRunUnwatched?(): boolean
  /** The calls of its client to the disk, as far as its writes were watched. */
  diskCalls?(): CountedCall[]
  /** Returns the totals, which never decrease. */
  counters(): Promise<HostCounters>
  /** Returns the leases that the node's last process had when it exited, and passes those of `atExit` to the next. */
  handOver?(atExit: () => readonly HostLease[]): Promise<readonly HostLease[]>
}

export const noCounters: HostCounters = { delayedCalls: 0, failedCalls: 0, stoppedMs: 0, cpuMs: 0 }

/** The combined effect of several faults. */
export interface HostState {
  readonly offsetMs: number
  /** The CPU limit in thousandths of a core, which is infinite if there is none. */
  readonly milliCores: number
  readonly full: boolean
  readonly delayMs: number
  /** The share of the disk calls that fail, from 0 to 1. */
  readonly errors: number
}

/**
 * Combines faults. Offsets and delays add up, and the lowest CPU limit applies. Each fault fails its share of the disk
 * calls that the others let pass.
 */
export function combineFaults(faults: readonly HostFault[]): HostState {
  const state = { offsetMs: 0, milliCores: Number.POSITIVE_INFINITY, full: false, delayMs: 0, errors: 0 }
  for (const fault of faults) {
    if (fault.kind === 'clock') state.offsetMs += fault.offsetMs
    else if (fault.kind === 'cpu') state.milliCores = Math.min(state.milliCores, fault.milliCores)
    else if (fault.kind === 'disk') {
      state.full ||= fault.full
      state.delayMs += fault.delayMs
      state.errors += (1 - state.errors) * fault.errors
    }
  }
  return state
}
