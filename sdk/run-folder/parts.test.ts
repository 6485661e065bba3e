import { randomBytes } from 'node:crypto'
import { createReadStream, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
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

test('half an archive is an error', async () => {
  await expect(unpackPart(join(root, 'half'), 'logs', createReadStream(archive, { end: 50_000 }))).rejects.toThrow()
})

test('a part cannot write the files of another', async () => {
  await unpackPart(join(root, 'other'), 'run.json', createReadStream(archive))
  expect(readdirSync(join(root, 'other'))).toEqual([])
})
