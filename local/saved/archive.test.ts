import { mkdirSync, readFileSync, readlinkSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { temporaryRoot } from '../../test/local/testnet-folder.ts'
import { measureFolder, packArchive, stagedData, unpackArchive } from './archive.ts'
import { copyFolder } from './copy-folder.ts'
import type { SaveManifest } from './manifest.ts'

const { signal } = new AbortController()
let temporary: ReturnType<typeof temporaryRoot>
beforeEach(() => {
  temporary = temporaryRoot()
})
afterEach(() => temporary.remove())

function folder(name: string): string {
  mkdirSync(join(temporary.root, name), { recursive: true })
  return realpathSync(join(temporary.root, name))
}

/** Saves the folder as the data of a node, and returns the folder into which it is restored. */
async function saveAndRestore(data: string, change: object = {}): Promise<string> {
  const staging = folder('staging')
  await copyFolder(data, stagedData(staging, 'a'), { signal })
  const nodes = [{ name: 'a', ...(await measureFolder(stagedData(staging, 'a'))), ...change }]
  const saved = { path: join(temporary.root, 'saved.tgz'), manifest: { nodes } as SaveManifest }
  await packArchive(staging, saved, signal)
  await unpackArchive(saved, folder('restored'))
  return stagedData(folder('restored'), 'a')
}

test('symbolic links are restored, and none leads to data that the original still uses', async () => {
  const data = folder('data')
  const disk = folder('disk')
  writeFileSync(join(folder('data/v1'), 'db'), 'blocks')
  writeFileSync(join(disk, 'ancient'), 'old blocks')
  symlinkSync('.', join(disk, 'loop'))
  const links = { current: 'v1', lock: 'host:1234', self: '.', up: '..', null: '/dev/null' }
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(data, name))
  symlinkSync(join(data, 'v1/db'), join(data, 'absolute'))
  symlinkSync(disk, join(data, 'disk'))
  symlinkSync(join(disk, 'ancient'), join(data, 'file'))

  const restored = await saveAndRestore(data)
  for (const [name, target] of Object.entries(links)) expect(readlinkSync(join(restored, name))).toBe(target)
  expect(readlinkSync(join(restored, 'absolute'))).toBe('v1/db')
  for (const name of ['disk/loop/ancient', 'file']) {
    expect(readFileSync(join(restored, name), 'utf8')).toBe('old blocks')
    expect(realpathSync(join(restored, name)).startsWith(restored)).toBe(true)
  }
})

test.each([{ '../planted': 'x' }, { out: '..', 'out/planted': 'x' }])('refuses the links %o', async links => {
  await expect(saveAndRestore(folder('data'), { links })).rejects.toThrow('lies outside the data of its node')
})
