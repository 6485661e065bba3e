import { linkSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { entries } from 'tar'
import { expect, onTestFinished, test } from 'vitest'
import { packFiles } from './pack-files.ts'

test('packs every name of a file with hard links as a whole file', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'trellis-pack-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  writeFileSync(join(cwd, 'a'), 'text')
  linkSync(join(cwd, 'a'), join(cwd, 'b'))
  const packed = await Array.fromAsync(entries(packFiles(['.'], { cwd })))
  expect(packed.filter(({ type }) => type === 'File').map(({ size }) => size)).toEqual([4, 4])
})

test('fails if a file is missing', async () => {
  await expect(packFiles(['missing'], { cwd: import.meta.dirname }).toArray()).rejects.toMatchObject({ code: 'ENOENT' })
})
