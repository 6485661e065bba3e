import { randomBytes } from 'node:crypto'
import { zstdCompressSync } from 'node:zlib'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { chunksOf, itemsOf, ZSTD } from './chunks.ts'
import type { Chunk } from './protocol/services.ts'

async function* stream(...chunks: Chunk[]) {
  yield* chunks
}
const collect = async <Item>(items: AsyncIterable<Item>) => {
  const all: Item[] = []
  for await (const item of items) all.push(item)
  return all
}
const header = (contentLength: number, originalContentLength = contentLength, compressionAlgorithm = '') => ({
  contentLength,
  originalContentLength,
  compressionAlgorithm,
})

test('items are the same after they are sent in chunks of any size', async () => {
  const item = fc.oneof(
    fc.uint8Array({ maxLength: 9_000 }),
    fc.nat(200_000).map(length => new Uint8Array(length)),
  )
  await fc.assert(
    fc.property(fc.array(item, { maxLength: 4 }), fc.nat(5_000), fc.boolean(), async (items, chunkSize, zstd) => {
      const options = { chunkSize, acceptedCompressionAlgorithms: zstd ? [ZSTD] : [] }
      const chunks = (await Promise.all(items.map(one => collect(chunksOf(one, options))))).flat()
      const back = await collect(itemsOf(stream(...chunks), 200_000))
      expect(back.map(one => one.toString('hex'))).toEqual(items.map(one => Buffer.from(one).toString('hex')))
    }),
    { numRuns: 30 },
  )
})

test('only compressible items are compressed', async () => {
  const options = { chunkSize: 4_096, acceptedCompressionAlgorithms: [ZSTD] }
  expect(await collect(chunksOf(new Uint8Array(100_000), options))).toHaveLength(1)
  expect((await collect(chunksOf(randomBytes(100_000), options)))[0]!.header!.compressionAlgorithm).toBe('')
})

const data = (length: number) => Buffer.alloc(length)
const bomb = zstdCompressSync(Buffer.alloc(50_000_000))
test.each<[string, Chunk[], string]>([
  [
    'more data than its header says',
    [
      { header: header(3), data: data(2) },
      { header: null, data: data(2) },
    ],
    'oversized',
  ],
  ['an item above the limit', [{ header: header(1_001), data: data(2) }], 'oversized'],
  ['no header', [{ header: null, data: data(2) }], 'malformed'],
  [
    'a second header',
    [
      { header: header(3), data: data(2) },
      { header: header(3), data: data(1) },
    ],
    'malformed',
  ],
  [
    'empty chunks',
    [
      { header: header(3), data: data(2) },
      { header: null, data: data(0) },
    ],
    'malformed',
  ],
  ['an incomplete item', [{ header: header(3), data: data(2) }], 'malformed'],
  ['a compression that was not offered', [{ header: header(2, 2, 'lz4'), data: data(2) }], 'malformed'],
  ['invalid compressed data', [{ header: header(2, 9, ZSTD), data: data(2) }], 'malformed'],
  ['a decompression bomb', [{ header: header(bomb.length, 900, ZSTD), data: bomb }], 'malformed'],
])('a stream with %s is refused', async (_, chunks, code) => {
  const maxBytes = Math.max(1_000, bomb.length)
  await expect(collect(itemsOf(stream(...chunks), code === 'oversized' ? 1_000 : maxBytes))).rejects.toMatchObject({
    code,
  })
})
