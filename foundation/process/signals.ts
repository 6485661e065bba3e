// Signals to a process, alone or together with those that it started.

/**
 * Sends a signal, and returns false if that fails, as when there is no such process. A negative pid means all processes
 * of a group.
 */
export function sendSignal(pid: number, name: NodeJS.Signals): boolean {
  try {
    return process.kill(pid, name)
  } catch {
    return false
  }
}

/** Signals all processes of the group that a process leads; the process alone if it leads none. */
export const sendToGroup = (leader: number, name: NodeJS.Signals): boolean =>
  sendSignal(-leader, name) || sendSignal(leader, name)
