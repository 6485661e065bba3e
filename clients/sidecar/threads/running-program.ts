// Reads what Linux shows about a process of a client. A script may have started it as another user, whose program and
// open files are hidden even from root in a container. So its runtime is recognized by its threads and its signal
// handlers.

import { readdirSync, readlinkSync } from 'node:fs'
import { constants } from 'node:os'
import { basename } from 'node:path'
import { IN_KERNEL, threadText, UNKNOWN_PLACE } from '../../../api/observing/thread-dump.ts'
import { readProcFile, threadsOf } from '../../../foundation/process/process-usage.ts'
import type { SocketEntry } from '../../../runtime/network/socket-table.ts'

export type Runtime = 'go' | 'jvm' | 'node'

/**
 * Go handles the real-time signals 35 to 64, and no other runtime does. In the mask `SigCgt`, signal n is bit n - 1.
 */
const REAL_TIME_SIGNALS = ((1n << 30n) - 1n) << 34n

const stateWords: Readonly<Record<string, string>> = {
  R: 'running',
  S: 'sleeping',
  D: 'waiting for the disk',
  T: 'stopped',
  t: 'stopped',
}

const threadName = (pid: number, thread: string): string => readProcFile(pid, `task/${thread}/comm`).trim()

/** Returns where a link in the folder of the process leads; undefined where that is hidden. */
function readProcLink(pid: number, path: string): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/${path}`)
  } catch {
    return undefined
  }
}

/** Returns the name of the process's program. */
export const programNameOf = (pid: number): string => basename(readProcFile(pid, 'cmdline').split(/[\0\n]/, 1)[0] ?? '')

/** Returns the runtime of the process, if it handles the signal that asks this runtime for its stacks. */
export function runtimeOf(pid: number): Runtime | undefined {
  const handled = BigInt(`0x${/^SigCgt:\s*(\w+)/m.exec(readProcFile(pid, 'status'))?.[1] ?? 0}`)
  const handles = (signal: NodeJS.Signals): boolean => ((handled >> BigInt(constants.signals[signal] - 1)) & 1n) === 1n
  const threads = threadsOf(pid).map(thread => threadName(pid, thread))
  // A JVM that has this thread keeps SIGQUIT for itself. Linux cuts the name to 15 characters.
  if (threads.includes('Signal Dispatch') && handles('SIGQUIT')) return 'jvm'
  if ((handled & REAL_TIME_SIGNALS) === REAL_TIME_SIGNALS && handles('SIGABRT')) return 'go'
  // Older releases do not name their threads.
  const program = basename(readProcLink(pid, 'exe') ?? programNameOf(pid))
  const isNode = threads.includes('SignalInspector') || /^node(js)?$/.test(program)
  return isNode && handles('SIGUSR1') ? 'node' : undefined
}

/** Returns the state of each thread, with the function of the kernel in which it waits as its only frame. */
export function kernelThreads(pid: number): string {
  const texts = threadsOf(pid).map(thread => {
    const letter = /^State:\s*(\w)/m.exec(readProcFile(pid, `task/${thread}/status`))?.[1] ?? ''
    const place = readProcFile(pid, `task/${thread}/wchan`)
    const frame = /^0?$/.test(place) ? UNKNOWN_PLACE : place + IN_KERNEL
    return threadText(threadName(pid, thread), stateWords[letter] ?? 'ending', [frame])
  })
  return texts.join('')
}

/**
 * Returns those of the sockets that the process has open. If its open files are hidden, it returns all sockets. That
 * happens only in a container, where all of them belong to the node.
 */
export function socketsOf(pid: number, sockets: readonly SocketEntry[]): readonly SocketEntry[] {
  if (readProcLink(pid, 'exe') === undefined) return sockets.filter(() => threadsOf(pid).length > 0)
  const open = new Set(readdirSync(`/proc/${pid}/fd`).map(descriptor => readProcLink(pid, `fd/${descriptor}`)))
  return sockets.filter(({ inode }) => open.has(`socket:[${inode}]`))
}
