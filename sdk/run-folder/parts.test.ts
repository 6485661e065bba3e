import { randomBytes } from 'node:crypto'
import { createReadStream, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import { create, WriteEntry } from 'tar'
import { afterAll, expect, test } from 'vitest'
import { packPart, unpackPart } from './parts.ts'

const root = mkdtempSync(join(tmpdir(), 'trellis-parts-'))
afterAll(() => rmSync(root, { recursive: true }))
const archive = join(root, 'archive')
const text = `${randomBytes(100_000).toString('hex')}${'the same line\n'.repeat(500_000)}`
mkdirSync(join(root, 'logs'))
for (const node of ['a', 'b']) writeFileSync(join(root, 'logs', node), text)
packPart(root, 'logs', archive)

test('a part is whole when it has been unpacked', async () => {
  await unpackPart(join(root, 'whole'), 'logs', createReadStream(archive))
  for (const node of ['a', 'b']) expect(readFileSync(join(root, 'whole/logs', node), 'utf8') === text).toBe(true)
})

/** Returns a new folder that already has the part `logs`. */
function folderWithLogs(): string {
  const folder = mkdtempSync(join(root, 'run-'))
  mkdirSync(join(folder, 'logs'))
  writeFileSync(join(folder, 'logs/old'), 'good')
  return folder
}

const listed = (folder: string) => readdirSync(folder, { recursive: true }).sort()
const bytes = readFileSync(archive)
const archiveOf = (entry: WriteEntry) => create({ gzip: true, preservePaths: true }, [entry])

test('a part replaces the old copy', async () => {
  const folder = folderWithLogs()
  await unpackPart(folder, 'logs', createReadStream(archive))
  expect(listed(folder)).toEqual(['logs', 'logs/a', 'logs/b'])
})

test.each<[string, () => AsyncIterable<Uint8Array>]>([
  ['is empty', () => Readable.from([])],
  ['ends halfway', () => createReadStream(archive, { end: 50_000 })],
  ['lacks its last byte', () => Readable.from([bytes.subarray(0, -1)])],
  ['has a wrong checksum', () => Readable.from([bytes.subarray(0, -8), Buffer.alloc(4), bytes.subarray(-4)])],
  ['is compressed twice', () => Readable.from([gzipSync(bytes)])],
  ['leaves its folder', () => archiveOf(new WriteEntry({ path: 'logs/../../outside' }, 'text'))],
])('an archive that %s is an error, and the old copy stays', async (_, download) => {
  const folder = folderWithLogs()
  await expect(unpackPart(folder, 'logs', download())).rejects.toThrow()
  expect(listed(folder)).toEqual(['logs', 'logs/old'])
})

test('the error of a broken download is passed on, so that the caller can retry', async () => {
  const failure = new Error('connection lost')
  async function* download() {
    yield bytes.subarray(0, 50_000)
    throw failure
  }
  await expect(unpackPart(folderWithLogs(), 'logs', download())).rejects.toBe(failure)
})

test('a part with too many files is refused', async () => {
  const files = Array.from({ length: 10_001 }, (_, index) => new WriteEntry({ path: `other/${index}` }))
  const tar = await buffer(create({}, files))
  await expect(unpackPart(folderWithLogs(), 'logs', Readable.from([gzipSync(tar)]))).rejects.toThrow('10000 files')
})

test('links are not unpacked', async () => {
  const folder = folderWithLogs()
  await unpackPart(folder, 'logs', archiveOf(new WriteEntry({ path: 'logs', type: 'SymbolicLink', linkpath: 'a' })))
  expect(listed(folder)).toEqual(['logs', 'logs/old'])
})

test('packing a missing part is an error', () => {
  expect(() => packPart(root, 'missing', join(root, 'unused'))).toThrow('ENOENT')
})

test('a part cannot write the files of another', async () => {
  await unpackPart(join(root, 'other'), 'run.json', createReadStream(archive))
  expect(readdirSync(join(root, 'other'))).toEqual([])
})
