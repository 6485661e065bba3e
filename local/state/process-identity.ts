// Identifies processes by more than their pid, because pids are reused.
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { pause } from '../../foundation/async/pause.ts'
import { thaw } from '../../foundation/process/freeze.ts'
import { sendSignal, sendToGroup } from '../../foundation/process/signals.ts'
import type { ProcessRef } from './record.ts'

const POLL_MS = 25

let bootId: string | undefined

/** Returns the boot id and the start time of a live process, or undefined if it does not exist or is a zombie. */
export function identityOf(pid: number): string | undefined {
  return process.platform === 'linux' ? linuxIdentity(pid) : psIdentity(pid)
}

/** Returns a live process as a record stores it, or undefined if it does not exist. */
export function refOf(pid: number): ProcessRef | undefined {
  const identity = identityOf(pid)
  return identity === undefined ? undefined : { pid, identity }
}

/** Returns whether the recorded process still lives. Another process with the same pid does not count. */
export function isAlive(ref: ProcessRef | null): ref is ProcessRef {
  return ref !== null && identityOf(ref.pid) === ref.identity
}

/** Sends the signal if the recorded process still lives; false when it does not. */
export const signalProcess = (ref: ProcessRef | null, signal: NodeJS.Signals): boolean =>
  isAlive(ref) && sendSignal(ref.pid, signal)

/**
 * Sends the signal like `signalProcess`, but to the whole group if the process leads one. A sidecar and its client are
 * such a group.
 */
export const signalGroup = (ref: ProcessRef | null, signal: NodeJS.Signals): boolean =>
  isAlive(ref) && sendToGroup(ref.pid, signal)

/** Ends the pause of a node if its recorded process still lives. */
export function continueNode(ref: ProcessRef | null): void {
  if (isAlive(ref)) thaw(ref.pid)
}

/** Waits until the processes have ended. Returns false if one still lives after the timeout. */
export async function areGone(refs: readonly ProcessRef[], timeoutMs: number): Promise<boolean> {
  const deadline = Date.now() + timeoutMs
  while (refs.some(isAlive)) {
    if (Date.now() >= deadline) return false
    await pause(POLL_MS)
  }
  return true
}

function linuxIdentity(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
    // The command name may contain blanks and parentheses, so the fields begin after the last
    // parenthesis (proc_pid_stat(5)).
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    const [state] = fields
    const startTicks = fields[19]
    if (state === 'Z' || state === 'X') return undefined
    bootId ??= readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
    return `${bootId}:${startTicks}`
  } catch {
    return undefined
  }
}

function psIdentity(pid: number): string | undefined {
  try {
    // All commands must get the same text, whatever their time zone and language.
    const env = { PATH: process.env.PATH, TZ: 'UTC0', LC_ALL: 'C' }
    const line = execFileSync('ps', ['-o', 'stat=,lstart=', '-p', String(pid)], { encoding: 'utf8', env }).trim()
    if (line === '' || line.startsWith('Z')) return undefined
    return line.slice(line.indexOf(' ')).trim()
  } catch {
    return undefined
  }
}
