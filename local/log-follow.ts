// Follows log files, which grow and are sometimes truncated (log-file.ts).

import { pause } from '../foundation/pause.ts'
import { readAt, sizeOf } from './log-file.ts'

const POLL_MS = 200
/** Most bytes read from one file in a round. */
const CHUNK_BYTES = 256 * 1024
/** A longer line is split. */
const MAX_LINE_CHARS = 64 * 1024

/** Calls `onLine` for every new line until the signal aborts. */
export async function followLogs(
  files: readonly { readonly label: string; readonly path: string }[],
  signal: AbortSignal,
  onLine: (label: string, line: string) => void,
): Promise<void> {
  const states = files.map(file => ({ ...file, offset: sizeOf(file.path), rest: '', decoder: new TextDecoder() }))
  while (!signal.aborted) {
    for (const state of states) {
      const size = sizeOf(state.path)
      // The file was truncated, so its whole content is new.
      if (size < state.offset) state.offset = 0
      if (size === state.offset) continue
      const bytes = readAt(state.path, state.offset, Math.min(CHUNK_BYTES, size - state.offset))
      state.offset += bytes.length
      const lines = (state.rest + state.decoder.decode(bytes, { stream: true })).split('\n')
      state.rest = lines.pop() ?? ''
      if (state.rest.length > MAX_LINE_CHARS) lines.push(state.rest.slice(0, MAX_LINE_CHARS))
      if (state.rest.length > MAX_LINE_CHARS) state.rest = state.rest.slice(MAX_LINE_CHARS)
      for (const line of lines) onLine(state.label, line)
    }
    await pause(POLL_MS, signal)
  }
}
