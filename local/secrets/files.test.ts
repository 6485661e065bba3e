import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { MAX_READ, MAX_SECRET_FILE_BYTES, readFiles } from './files.ts'

test.each([
  ['large', MAX_READ.bytes / MAX_SECRET_FILE_BYTES, MAX_SECRET_FILE_BYTES],
  ['many', MAX_READ.entries + 1, 1],
])('a key is read although the folder before its own has %s files', (_, count, size) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'trellis-mount-'))
  for (const name of ['blocks', 'keys']) mkdirSync(join(folder.path, name))
  for (let index = 0; index < count; index++) writeFileSync(join(folder.path, `blocks/${index}`), Buffer.alloc(size))
  const key = join(folder.path, 'keys/signer')
  writeFileSync(key, 'made-up-key-4711')
  expect(readFiles([folder.path]).map(({ path }) => path)).toContain(key)
})
