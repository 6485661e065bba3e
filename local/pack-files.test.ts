import { linkSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { Parser } from 'tar'
import { expect, onTestFinished, test } from 'vitest'
import { packFiles } from './pack-files.ts'

test('packs every name of a file with hard links as a whole file', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'trellis-pack-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  writeFileSync(join(cwd, 'a'), 'text')
  linkSync(join(cwd, 'a'), join(cwd, 'b'))
  const sizes: number[] = []
  const parser = new Parser({
    onReadEntry(entry) {
      if (entry.type === 'File') sizes.push(entry.size)
      entry.resume()
    },
  })
  await pipeline(packFiles(['.'], { cwd }), parser)
  expect(sizes).toEqual([4, 4])
})
