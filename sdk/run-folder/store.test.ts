import { mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { Result } from '../../api/results/verdict.ts'
import { temporaryRoot } from '../../test/local/testnet-folder.ts'
import { createRunFolder, pastRuns, pruneRunFolders } from './store.ts'

const NOON = Date.parse('2026-01-31T12:00:41Z')
let temporary: ReturnType<typeof temporaryRoot>
let now: number
beforeEach(() => {
  temporary = temporaryRoot()
  now = NOON
})
afterEach(() => temporary.remove())

/** Leaves a folder of about that size, a second after the last. Without a result it is being written. */
function leave(experiment: string, result?: Result, bytes = 0): string {
  now += 1_000
  const folder = createRunFolder(temporary.root, experiment, now)
  writeFileSync(join(folder, 'experiment.yaml'), ' '.repeat(bytes))
  const verdict = { experiment, testnet: 'net', result, reason: '', findings: [] }
  if (result) writeFileSync(join(folder, 'verdict.json'), JSON.stringify(verdict))
  return folder
}
const left = (): string[] => pastRuns(temporary.root).map(({ name }) => name.slice(16))

test('runs that end in the same second have their own folders, and the last is listed first', () => {
  const folders = Array.from({ length: 11 }, () => createRunFolder(temporary.root, 'cut', NOON))
  for (const folder of folders) writeFileSync(join(folder, 'experiment.yaml'), '')
  expect(basename(folders[0]!)).toBe('20260131-120041-cut')
  expect(pastRuns(temporary.root)).toMatchObject(folders.toReversed().map(folder => ({ folder, endedAt: NOON })))
})

test('passes and inconclusive runs push out only their like', () => {
  leave('old', 'failed')
  for (const name of ['a', 'b', 'c']) leave(name, 'inconclusive')
  const own = ['d', 'e', 'f'].map(name => leave(name, 'passed')).at(-1)!
  pruneRunFolders(temporary.root, own, now, { ofEachResult: 2, bytes: 1e9 })
  expect(left()).toEqual(['f', 'e', 'c', 'b', 'old'])
})

test.each([
  [45_000, ['own', 'pass2', 'fail2', 'fail1']],
  [25_000, ['own', 'fail2']],
  [0, ['own']],
])('within %i bytes, failures outlive passes, and the run that prunes stays', (bytes, expected) => {
  for (const name of ['fail1', 'fail2']) leave(name, 'failed', 10_000)
  for (const name of ['pass1', 'pass2']) leave(name, 'passed', 10_000)
  pruneRunFolders(temporary.root, leave('own', 'passed', 10_000), now, { ofEachResult: 9, bytes })
  expect(left()).toEqual(expected)
})

test('a folder that is being written stays, until its process must have died', () => {
  leave('writing')
  pruneRunFolders(temporary.root, '', now + 60_000, { ofEachResult: 0, bytes: 0 })
  expect(left()).toEqual(['writing'])
  pruneRunFolders(temporary.root, '', now + 2 * 3_600_000, { ofEachResult: 0, bytes: 0 })
  expect(left()).toEqual([])
})

test("a renamed folder and the user's own are never deleted", () => {
  renameSync(leave('dear', 'failed'), join(temporary.root, 'dear'))
  mkdirSync(join(temporary.root, '20200101-000000-backup'))
  pruneRunFolders(temporary.root, '', now, { ofEachResult: 0, bytes: 0 })
  expect(readdirSync(temporary.root)).toEqual(['20200101-000000-backup', 'dear'])
})
