// The log files of nodes. A node appends to its file directly, so that a slow or dead testnet supervisor cannot block
// it. The testnet supervisor limits the size by copying the file and truncating it, which works in append mode.
import {
  appendFileSync,
  closeSync,
  copyFileSync,
  existsSync,
  openSync,
  readSync,
  renameSync,
  statSync,
  truncateSync,
} from 'node:fs'
import { asWritten, logStamp, logText } from '../../api/observing/log-line.ts'

/** The file is truncated beyond this size. One older copy is kept, so a node's logs take about twice this. */
const MAX_LOG_BYTES = 16 * 1024 * 1024
/** This much of the very first copy is kept, because it shows the start of the node. */
const BEGINNING_BYTES = 1024 * 1024
const TAIL_BYTES = 64 * 1024

/** Returns the files with the earlier lines of a log. `beginning` exists once lines after it have been deleted. */
export const logCopies = (path: string) => ({ beginning: `${path}.0`, older: `${path}.1` })

/**
 * Truncates the file if it is too large, and returns whether it did. Lines that are written between the copy and the
 * truncation may be lost.
 */
export function boundLog(path: string, maxBytes: number = MAX_LOG_BYTES): boolean {
  if (sizeOf(path) <= maxBytes) return false
  const { beginning, older } = logCopies(path)
  try {
    if (existsSync(older) && !existsSync(beginning)) {
      renameSync(older, beginning)
      truncateSync(beginning, Math.min(sizeOf(beginning), BEGINNING_BYTES))
    }
    copyFileSync(path, older)
  } catch {
    // Truncates even when the copy fails on a full disk, because that frees space.
  }
  truncateSync(path, 0)
  return true
}

/** Appends a line of Trellis itself. If the node has left its last line unfinished, this starts a new one. */
export function appendToLog(path: string, at: number, text: string): void {
  const last = readAt(path, Math.max(0, sizeOf(path) - 1), 1).toString()
  try {
    appendFileSync(path, `${last === '' || last === '\n' ? '' : '\n'}${logStamp(at, 'trellis')}${logText(text)}\n`, {
      mode: 0o600,
    })
  } catch {
    // The disk is full, or the testnet's folder is gone.
  }
}

/**
 * Returns the last complete lines that the node wrote, oldest first, or none if there is no log. `from` is an earlier
 * size of the file, and the lines before it are skipped.
 */
export function tailLog(path: string, lines: number, from = 0): string[] {
  const size = sizeOf(path)
  // A smaller file has been truncated since.
  const added = size < from ? size : size - from
  const length = Math.min(added, Math.max(TAIL_BYTES, lines * 512))
  const text = readAt(path, size - length, length).toString('utf8')
  const all = text.split('\n').filter(line => line !== '')
  // The first line may be incomplete.
  if (length < added) all.shift()
  return asWritten(all).slice(-lines)
}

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
