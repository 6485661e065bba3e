// Compression of large items. It is a module of its own, so that the simulator can replace it.
import { promisify } from 'node:util'
import { constants, zstdCompress, zstdDecompress } from 'node:zlib'

const deflate = promisify(zstdCompress)
const inflate = promisify(zstdDecompress)

/** Compresses at level 1, which favours speed over size. */
export const compress = (bytes: Uint8Array): Promise<Buffer> =>
  deflate(bytes, { params: { [constants.ZSTD_c_compressionLevel]: 1 } })

/** Rejects as soon as the result is longer than `maxBytes`: a small item may expand to gigabytes. */
export const decompress = (bytes: Uint8Array, maxBytes: number): Promise<Buffer> =>
  inflate(bytes, { maxOutputLength: Math.max(1, maxBytes) })
