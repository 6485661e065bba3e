import { writeSync } from 'node:fs'

const RETRY_MS = 5
const neverNotified = new Int32Array(new SharedArrayBuffer(4))

/**
 * Blocks until all is written. `writeSync` alone writes only a part, or throws, when a pipe is full.
 * @throws The system's error.
 */
export function writeFully(fd: number, text: string): void {
  const bytes = Buffer.from(text)
  for (let written = 0; written < bytes.length;)
    try {
      written += writeSync(fd, bytes, written)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error
      Atomics.wait(neverNotified, 0, 0, RETRY_MS)
    }
}
