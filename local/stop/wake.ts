// Resumes a paused node even if the testnet supervisor has died in the meantime.

import { spawn } from 'node:child_process'
import { sendSignal } from '../../foundation/process/signals.ts'

/** The signal is sent this much later, so that the node supervisor normally resumes the node first. */
const LATE_MS = 500
/** A pause that lasts longer is not ended this way. */
const MAX_WAIT_MS = 24 * 3_600_000

/**
 * Starts a process that sends SIGCONT to a process group at `until`, milliseconds since the epoch. Returns the function
 * that cancels it.
 */
export function wakeAt(pid: number, until: number): () => void {
  const waitMs = Math.max(0, until - Date.now()) + LATE_MS
  if (waitMs > MAX_WAIT_MS) return () => {}
  // SIGCONT is harmless if another process group has the same id by then.
  const child = spawn(
    'sh',
    ['-c', 'sleep "$1"; kill -s CONT -- "-$2"', 'trellis-wake', (waitMs / 1_000).toFixed(3), String(pid)],
    {
      detached: true,
      stdio: 'ignore',
    },
  )
  child.on('error', () => {})
  child.unref()
  return () => {
    if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return
    sendSignal(-child.pid, 'SIGKILL')
  }
}
