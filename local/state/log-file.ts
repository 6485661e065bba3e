// The log files of nodes. A node appends to its file directly, so that a slow or dead testnet supervisor cannot block
// it.
import { appendFileSync } from 'node:fs'
import { asWritten, logStamp, logText } from '../../api/observing/log-line.ts'
import { readAt, sizeOf } from '../../runtime/observe/log-rotation.ts'

export { boundLog, readAt, sizeOf } from '../../runtime/observe/log-rotation.ts'

const TAIL_BYTES = 64 * 1024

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
