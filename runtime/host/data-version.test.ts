import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'
import { openNodeData } from './data-version.ts'

const versionFile = (dataDir: string) => join(dataDir, HOST_FOLDER, 'version.json')

test('gives data without a version the current one', () => {
  using data = mkdtempDisposableSync(join(tmpdir(), 'trellis-data-'))
  openNodeData(data.path)
  expect(JSON.parse(readFileSync(versionFile(data.path), 'utf8'))).toEqual({ version: 1, writtenBy: {} })
})

test('refuses the data of a newer release, and leaves their version', () => {
  using data = mkdtempDisposableSync(join(tmpdir(), 'trellis-data-'))
  const newer = '{"version":99,"writtenBy":{"release":"9.0.0"}}'
  mkdirSync(join(data.path, HOST_FOLDER))
  writeFileSync(versionFile(data.path), newer)
  expect(() => openNodeData(data.path)).toThrow(`${data.path} was written by a newer Trellis (release 9.0.0)`)
  expect(readFileSync(versionFile(data.path), 'utf8')).toBe(newer)
})
