// Limits the size of a log file on one machine, by copying it and truncating it. That keeps the file's descriptors
// valid, but loses what another process appends in between. So the process that writes a log also rotates it.

import {
  closeSync,
  copyFileSync,
  existsSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'

/** This variable tells a node that its output goes to this file, and that it must rotate it. */
export const LOG_FILE_VARIABLE = 'TRELLIS_LOG_FILE'
/** The file is truncated beyond this size. One older copy is kept, so a node's logs take about twice this. */
export const MAX_NODE_LOG_BYTES = 16 * 1024 * 1024
/** This much of the very first copy is kept, because it shows the start of the node. */
export const BEGINNING_BYTES = 1024 * 1024
const CHECK_EVERY_MS = 1_000
/** These bytes have the time of the first line, so they tell a file's content from that before a rotation. */
const HEAD_BYTES = 128

/** Returns the files with the earlier lines of a log. `beginning` exists once lines after it have been deleted. */
export const logCopies = (path: string) => ({ beginning: `${path}.0`, older: `${path}.1` })

/** Rotates the file whenever it is too large. Only this thread may write to it. */
export function keepLogBounded(path: string): void {
  setInterval(() => boundLog(path), CHECK_EVERY_MS).unref()
}

/** Rotates the file if it is too large, and returns whether it did. It never throws. */
export function boundLog(path: string, maxBytes: number = MAX_NODE_LOG_BYTES): boolean {
  if (sizeOf(path) <= maxBytes) return false
  const { beginning, older } = logCopies(path)
  try {
    try {
      // A copy that begins like the file is from a rotation whose process was killed.
      if (existsSync(older) && !existsSync(beginning) && !beginsWith(path, firstBytesOf(older))) {
        renameSync(older, beginning)
        truncateSync(beginning, Math.min(sizeOf(beginning), BEGINNING_BYTES))
      }
      copyFileSync(path, older)
      truncateSync(path, 0)
    } catch {
      // The disk is full. Truncating frees space, and `beginning` then marks the gap.
      rmSync(older, { force: true })
      truncateSync(path, 0)
      writeFileSync(beginning, '', { flag: 'a', mode: 0o600 })
    }
    return true
  } catch {
    // The testnet's folder is gone.
    return false
  }
}

/** Returns the first bytes of a log. */
export const firstBytesOf = (path: string): Buffer => readAt(path, 0, HEAD_BYTES)

export const beginsWith = (path: string, head: Buffer): boolean => readAt(path, 0, head.length).equals(head)

/** Returns the size of the file in bytes, or 0 if it cannot be read. */
export function sizeOf(path: string): number {
  try {
    return statSync(path).size
  } catch {
    return 0
  }
}

/** Returns up to `length` bytes from this offset. The buffer is empty if the file cannot be read. */
export function readAt(path: string, offset: number, length: number): Buffer {
  try {
    const fd = openSync(path, 'r')
    try {
      const buffer = Buffer.alloc(length)
      return buffer.subarray(0, readSync(fd, buffer, 0, length, offset))
    } finally {
      closeSync(fd)
    }
  } catch {
    return Buffer.alloc(0)
  }
}
