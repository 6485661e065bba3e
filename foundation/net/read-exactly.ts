import { once } from 'node:events'
import type { Duplex } from 'node:stream'

/**
 * Reads the next `count` bytes of a stream, and leaves the rest in it. Rejects if the stream closes first, or if the
 * signal aborts.
 */
export async function readExactly(stream: Duplex, count: number, signal?: AbortSignal): Promise<Buffer> {
  const closed = new AbortController()
  const onClose = (): void => closed.abort(new Error('the connection is closed'))
  stream.once('close', onClose)
  const ended = signal ? AbortSignal.any([signal, closed.signal]) : closed.signal
  try {
    for (;;) {
      const bytes: Buffer | null = stream.read(count)
      if (bytes?.length === count) return bytes
      // A stream that has ended returns whatever is left.
      if (bytes !== null) throw new Error(`the connection ended after ${bytes.length} of ${count} bytes`)
      await once(stream, 'readable', { signal: ended })
    }
  } finally {
    stream.off('close', onClose)
  }
}
