import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { entries } from 'tar'
import { expect, test } from 'vitest'
import { tarOf } from './files.ts'

test('packs texts and folders with their modes and owners', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'trellis-files-'))
  writeFileSync(join(folder.path, 'empty'), '')
  writeFileSync(join(folder.path, 'key'), 'secret')
  const longPath = 'x'.repeat(300)
  const archive = tarOf([
    { path: `/${longPath}`, content: 'ä' },
    { path: 'tmp', mode: 0o1777 },
    { path: 'data', from: folder.path, mode: 0o700, uid: 7 },
  ])
  const packed = []
  for await (const entry of entries(archive, { strict: true }))
    packed.push([entry.type, entry.path, entry.mode, entry.uid, await entry.text()])
  expect(packed).toEqual([
    ['File', longPath, 0o644, 0, 'ä'],
    ['Directory', 'tmp', 0o1777, 0, ''],
    ['Directory', 'data', 0o700, 7, ''],
    ['File', 'data/empty', 0o700, 7, ''],
    ['File', 'data/key', 0o700, 7, 'secret'],
  ])
})
