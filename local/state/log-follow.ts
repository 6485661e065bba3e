// Follows log files, which grow and are sometimes truncated (log-file.ts).

import { pause } from '../../foundation/async/pause.ts'
import { readAt, sizeOf } from './log-file.ts'

const POLL_MS = 200
/** Most bytes read from one file in a round. */
const CHUNK_BYTES = 1024 * 1024

/** Calls `onRound` with the whole lines that each file has gained beyond its `size`, until the signal aborts. */
export async function followLogs<File extends { readonly path: string; readonly size: number }>(
  files: readonly File[],
  signal: AbortSignal,
  onRound: (added: readonly { readonly file: File; readonly text: string }[]) => void,
): Promise<void> {
  const states = files.map(file => ({ file, offset: file.size }))
  while (!signal.aborted) {
    const added = states.flatMap(state => {
      const { file } = state
      const size = sizeOf(file.path)
      // The file was truncated, so its whole content is new.
      if (size < state.offset) state.offset = 0
      if (size === state.offset) return []
      const bytes = readAt(file.path, state.offset, Math.min(CHUNK_BYTES, size - state.offset))
      // A line that fills the chunk is split.
      const length = bytes.lastIndexOf('\n') + 1 || (bytes.length === CHUNK_BYTES ? CHUNK_BYTES : 0)
      state.offset += length
      return { file, text: bytes.toString('utf8', 0, length) }
    })
    onRound(added)
    await pause(POLL_MS, signal)
  }
}
