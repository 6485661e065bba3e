// Reads the file descriptors of processes from Linux's /proc.

import { readdirSync, readlinkSync } from 'node:fs'
import { readProcFile } from './process-usage.ts'

/** To inspect a descriptor takes a system call. If there are more than this, they are only counted. */
const MAX_INSPECTED = 20_000

/**
 * Returns how many file descriptors the processes have open, and the inodes of the sockets among them.
 * Returns undefined if we may not read the descriptors of one of the processes.
 */
export function readDescriptors(pids: readonly number[]): { count: number; sockets?: Set<string> } | undefined {
  let isHidden = false
  // A process may end or close a descriptor while we read, so a failed read is not an error.
  const orNone = (pid: number, read: () => string[]): string[] => {
    try {
      return read()
    } catch (error) {
      // A process that is ending has no command line, and its folder belongs to root.
      isHidden ||= (error as NodeJS.ErrnoException).code !== 'ENOENT' && readProcFile(pid, 'cmdline') !== ''
      return []
    }
  }
  const all = pids.flatMap(pid => orNone(pid, () => readdirSync(`/proc/${pid}/fd`)).map(fd => ({ pid, fd })))
  if (all.length > MAX_INSPECTED) return { count: all.length }
  const links = all.flatMap(({ pid, fd }) => orNone(pid, () => [readlinkSync(`/proc/${pid}/fd/${fd}`)]))
  const sockets = new Set(links.flatMap(link => /^socket:\[(\d+)/.exec(link)?.[1] ?? []))
  return isHidden ? undefined : { count: links.length, sockets }
}
