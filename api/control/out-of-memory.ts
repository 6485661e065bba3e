// Decides whether a kill for lack of memory counts as a crash of the node or as a failure of its machine. The rule is
// the same wherever the node runs (ADR 19). The code is pure.
import type { ProcessExit } from '../observing/node-exit.ts'

/**
 * The node supervisor of a container exits with one of these codes when the kernel has killed any process in the
 * container.
 */
export const MEMORY_EXIT_CODES = { atLimit: 200, machineShort: 201 }
/**
 * The kernel may kill the node supervisor too, so the supervisor keeps this message in its termination log for as long
 * as it is true.
 */
export const MACHINE_SHORT = 'the machine has less free memory than the limit allows'
/** On one machine, the memory limit of a container is raised by this amount for its node supervisor. */
export const SUPERVISOR_BYTES = 128 << 20

export interface MemoryKill {
  /**
   * The limit that the user has written, as a Kubernetes quantity. A default of the operator's chart does not count.
   */
  readonly ownLimit?: string | undefined
  /** Whether the machine is known to have run out before the node reached its limit. */
  readonly isMachineShort?: boolean
}

/**
 * Returns the exit of a process that was killed for memory at the time `at`. It counts as a crash only if the process
 * exceeded a limit that the user has set. Otherwise `isOfMachine` blames the machine.
 */
export function memoryExit(at: number, { ownLimit, isMachineShort }: MemoryKill): ProcessExit {
  const end = { at, code: null, signal: 'SIGKILL' }
  if (isMachineShort) return { ...end, isOfMachine: true, reason: 'was killed because its machine ran out of memory' }
  if (ownLimit !== undefined) return { ...end, reason: `ran out of memory under its limit of ${ownLimit}` }
  return { ...end, isOfMachine: true, reason: 'ran out of memory without a limit of its own; give it one' }
}

/** How a container with a node supervisor has ended. `message` is its termination log. */
interface SupervisorEnd {
  readonly exitCode: number
  readonly reason?: string | undefined
  readonly message?: string | undefined
}

/** Returns what the end of such a container says about a kill for memory. Returns undefined for any other end. */
export function readMemoryKill({ exitCode, reason, message = '' }: SupervisorEnd): MemoryKill | undefined {
  if (exitCode === MEMORY_EXIT_CODES.atLimit) return { isMachineShort: false }
  if (exitCode === MEMORY_EXIT_CODES.machineShort) return { isMachineShort: true }
  return reason === 'OOMKilled' ? { isMachineShort: message.includes(MACHINE_SHORT) } : undefined
}
