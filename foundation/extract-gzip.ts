// Extracts a gzipped tar archive that may be damaged or hostile.
import { pipeline } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { extract, type ReadEntry } from 'tar'

/** Each chunk costs a trip to the thread pool, and the default of zlib is only 16 KiB. */
const CHUNK_BYTES = 256 * 1024

interface Extraction {
  /** The folder to extract into, which must exist. */
  readonly cwd: string
  /** Returns whether to extract an entry. It may throw to stop the extraction. */
  readonly filter: (path: string, entry: ReadEntry) => boolean
  /** The limit on the decompressed archive, including its headers. By default there is none. */
  readonly maxBytes?: number
}

/**
 * Extracts the plain files and folders that the filter accepts, and gives them to this user. Nothing is written after
 * the promise has settled.
 * @throws Error if the archive is damaged or too large. An error of `archive` itself is passed on unchanged.
 */
export async function extractGzip(
  archive: AsyncIterable<Uint8Array>,
  { cwd, filter, maxBytes = Number.POSITIVE_INFINITY }: Extraction,
): Promise<void> {
  // The callback has nothing to do, because every error also reaches the reader of the last stream.
  const decompressed = pipeline(archive, createGunzip({ chunkSize: CHUNK_BYTES }), () => {})
  let bytes = 0
  async function* remainingChunks(): AsyncGenerator<Uint8Array> {
    for await (const chunk of decompressed.iterator({ destroyOnReturn: false })) {
      bytes += chunk.length
      if (bytes > maxBytes) throw new Error(`the archive has more than ${maxBytes} bytes`)
      yield chunk
    }
  }
  try {
    await extract({
      input: remainingChunks(),
      cwd,
      strict: true,
      preserveOwner: false,
      // The library would decompress a second layer by itself, and `maxBytes` would not count that.
      maxDecompressionRatio: 1,
      filter: (path, entry) => filter(path, entry) && (entry.type === 'File' || entry.type === 'Directory'),
    })
    // The library stops reading at the end marker of tar, but the checksum of gzip comes after that.
    for await (const _padding of remainingChunks());
  } finally {
    decompressed.destroy()
  }
}
