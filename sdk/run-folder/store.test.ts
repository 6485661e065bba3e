import { writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryFolder } from '../../local/state/temporary.ts'
import { createRunFolder, pastRuns } from './store.ts'

const NOON = Date.parse('2026-01-31T12:00:41Z')

test('runs that end in the same second have their own folders, and the last is listed first', () => {
  using root = temporaryFolder('test')
  const folders = Array.from({ length: 11 }, () => createRunFolder(root.path, 'cut', NOON))
  for (const folder of folders) writeFileSync(join(folder, 'experiment.yaml'), '')
  expect(basename(folders[0]!)).toBe('20260131-120041-cut')
  expect(pastRuns(root.path)).toMatchObject(folders.toReversed().map(folder => ({ folder, endedAt: NOON })))
})
