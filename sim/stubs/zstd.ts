// Replaces node/stacks/kademlia/zstd.ts with synchronous calls, because Node's asynchronous functions use threads.
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib'

export const compress = async (bytes: Uint8Array): Promise<Buffer> =>
  zstdCompressSync(bytes, { params: { [constants.ZSTD_c_compressionLevel]: 1 } })
export const decompress = async (bytes: Uint8Array, maxBytes: number): Promise<Buffer> =>
  zstdDecompressSync(bytes, { maxOutputLength: Math.max(1, maxBytes) })
