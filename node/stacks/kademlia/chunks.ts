// Sends an item, which is an encoded block or transaction, in chunks: a header with the item's length, then exactly
// that much data. The receiver knows the length before the first byte, and stops at the first byte beyond it. Source:
// CasperLabs' specification.
import type { Chunk, ChunkHeader, ChunkOptions, Chunks } from './protocol/services.ts'
import { CallFailed } from './rpc/call-failed.ts'
import { compress, decompress } from './zstd.ts'

export const ZSTD = 'zstd'
const MIN_CHUNK_BYTES = 1_024
export const MAX_CHUNK_BYTES = 65_536
/** The encoded header and lengths of a chunk. */
const CHUNK_OVERHEAD_BYTES = 32
/** The size limit of a message with several chunks, the last of which may be large. */
export const MAX_CHUNK_MESSAGE_BYTES = 2 * (MAX_CHUNK_BYTES + CHUNK_OVERHEAD_BYTES)
/** Shorter items are not compressed: they consist mostly of keys and signatures. */
const MIN_COMPRESSED_BYTES = 2_048

/** Splits an item into chunks as the receiver requested. A missing item is sent as an empty one. */
export async function* chunksOf(item: Uint8Array, options: ChunkOptions): AsyncGenerator<Chunk> {
  const { content, header } = await packed(item, options.acceptedCompressionAlgorithms)
  const size = Math.min(Math.max(options.chunkSize, MIN_CHUNK_BYTES), MAX_CHUNK_BYTES)
  yield { header, data: content.subarray(0, size) }
  for (let at = size; at < content.length; at += size) yield { header: null, data: content.subarray(at, at + size) }
}

/** Returns the item with its header. It is compressed if the receiver accepts zstd and that makes it shorter. */
async function packed(item: Uint8Array, accepted: readonly string[]) {
  const plain = Buffer.from(item.buffer, item.byteOffset, item.byteLength)
  const originalContentLength = plain.length
  if (plain.length >= MIN_COMPRESSED_BYTES && accepted.includes(ZSTD)) {
    const content = await compress(plain)
    const header = { compressionAlgorithm: ZSTD, contentLength: content.length, originalContentLength }
    if (content.length < plain.length) return { content, header }
  }
  return { content: plain, header: { compressionAlgorithm: '', contentLength: plain.length, originalContentLength } }
}

/** Groups the chunks of many small items into messages of about MAX_CHUNK_BYTES. */
export async function* groupChunks(chunks: AsyncIterable<Chunk>): AsyncGenerator<Chunks> {
  let gathered: Chunk[] = []
  let bytes = 0
  for await (const chunk of chunks) {
    gathered.push(chunk)
    bytes += chunk.data.length + CHUNK_OVERHEAD_BYTES
    if (bytes < MAX_CHUNK_BYTES) continue
    yield { chunks: gathered }
    gathered = []
    bytes = 0
  }
  if (gathered.length > 0) yield { chunks: gathered }
}

export async function* ungrouped(messages: AsyncIterable<Chunks>): AsyncGenerator<Chunk> {
  for await (const { chunks } of messages) yield* chunks
}

/** Yields the items of a stream, each of at most `maxBytes`. @throws CallFailed as soon as the stream breaks a rule. */
export async function* itemsOf(chunks: AsyncIterable<Chunk>, maxBytes: number): AsyncGenerator<Buffer> {
  let header: ChunkHeader | undefined
  let parts: Buffer[] = []
  let missing = 0
  for await (const chunk of chunks) {
    if (header === undefined) {
      if (chunk.header === null) throw new CallFailed('malformed', 'an item without a header')
      header = checked(chunk.header, maxBytes)
      missing = header.contentLength
    } else if (chunk.header !== null) throw new CallFailed('malformed', 'a second header within an item')
    if (chunk.data.length > missing) throw new CallFailed('oversized', 'an item is longer than its header says')
    if (chunk.data.length === 0 && missing > 0) throw new CallFailed('malformed', 'a chunk without data')
    parts.push(chunk.data)
    missing -= chunk.data.length
    if (missing > 0) continue
    const only = parts.length === 1 ? parts[0] : undefined
    yield await unpacked(only ?? Buffer.concat(parts), header)
    header = undefined
    parts = []
  }
  if (header !== undefined) throw new CallFailed('malformed', 'the stream ends within an item')
}

function checked(header: ChunkHeader, maxBytes: number): ChunkHeader {
  const { compressionAlgorithm, contentLength, originalContentLength } = header
  if (Math.max(contentLength, originalContentLength) > maxBytes)
    throw new CallFailed('oversized', `an item of ${originalContentLength} bytes, at most ${maxBytes} allowed`)
  if (compressionAlgorithm !== '' && compressionAlgorithm !== ZSTD)
    throw new CallFailed('malformed', 'a compression algorithm that was not offered')
  return header
}

async function unpacked(content: Buffer, { compressionAlgorithm, originalContentLength }: ChunkHeader) {
  if (compressionAlgorithm === '') return content
  try {
    const item = await decompress(content, originalContentLength)
    if (item.length === originalContentLength) return item
  } catch {
    // The failure is reported below, like a wrong length.
  }
  throw new CallFailed('malformed', 'an item does not decompress to the length in its header')
}
