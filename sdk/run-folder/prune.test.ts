import {
  appendFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { basename, join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { Result } from '../../api/results/verdict.ts'
import { temporaryRoot } from '../../test/local/testnet-folder.ts'
import { markFolder } from './mark.ts'
import { pruneRunFolders } from './prune.ts'
import { createRunFolder, pastRuns } from './store.ts'

const NOTHING = { ofEachResult: 0, bytes: 0 }
let temporary: ReturnType<typeof temporaryRoot>
let now: number
beforeEach(() => {
  temporary = temporaryRoot()
  now = Date.now()
})
afterEach(() => temporary.remove())

/** Leaves a folder of about that size, a second after the last. Without a result, this process is writing it. */
function leave(experiment: string, result?: Result, bytes = 0, root = temporary.root): string {
  now += 1_000
  const folder = createRunFolder(root, experiment, now)
  writeFileSync(join(folder, 'experiment.yaml'), ' '.repeat(bytes))
  const verdict = { experiment, testnet: 'net', result, reason: '', findings: [] }
  if (result) writeFileSync(join(folder, 'verdict.json'), JSON.stringify(verdict))
  markFolder(folder, ['experiment.yaml', 'verdict.json'], result ? undefined : { growing: 'journal.jsonl' })
  return folder
}

function changeWriter(folder: string, change: object): void {
  const file = join(folder, '.trellis-files.json')
  const mark = JSON.parse(readFileSync(file, 'utf8'))
  writeFileSync(file, JSON.stringify({ ...mark, writer: { ...mark.writer, ...change } }))
}

const left = (): string[] => pastRuns(temporary.root).map(({ name }) => name.slice(16))

test.each([
  ['verdict.json', '{"version":99,"experiment":"later","testnet":"net","result":"passed","reason":"","findings":[]}'],
  ['journal.jsonl', '{"line":1,"kind":"run","record":{"version":99}}\n'],
])('a run whose %s is from a newer release stays', (file, text) => {
  const folder = leave('later', 'passed')
  writeFileSync(join(folder, file), text)
  markFolder(folder, ['experiment.yaml', 'verdict.json', file])
  leave('present', 'passed')
  pruneRunFolders(temporary.root, leave('own', 'passed'), now, NOTHING)
  expect(left()).toEqual(['own', 'later'])
})

test('passes and inconclusive runs push out only their like, and no count limits the failures', () => {
  for (const name of ['x', 'y', 'z']) leave(name, 'failed')
  for (const name of ['a', 'b', 'c']) leave(name, 'inconclusive')
  const own = ['d', 'e', 'f', 'g'].map(name => leave(name, 'passed')).at(-1)!
  expect(pruneRunFolders(temporary.root, own, now, { ofEachResult: 2, bytes: 1e9 })).toMatch(
    /^deleted 2 old passed runs(,| and) 1 old inconclusive run in .*; rename a folder to keep it$/,
  )
  expect(left()).toEqual(['g', 'f', 'c', 'b', 'z', 'y', 'x'])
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

test('a folder stays while its process lives, and is then that of a killed run', () => {
  const folder = leave('writing')
  pruneRunFolders(temporary.root, '', now + 9 * 3_600_000, NOTHING)
  expect(pastRuns(temporary.root)).toMatchObject([{ isKilled: false }])
  changeWriter(folder, { identity: 'an earlier process with this pid' })
  expect(pastRuns(temporary.root)).toMatchObject([{ isKilled: true }])
  expect(pruneRunFolders(temporary.root, '', now, NOTHING)).toContain('1 old killed run')
  expect(readdirSync(temporary.root)).toEqual([])
})

test('a folder that another machine writes stays for an hour after its last entry', () => {
  changeWriter(leave('writing'), { machine: 'other' })
  pruneRunFolders(temporary.root, '', now + 60_000, NOTHING)
  expect(left()).toEqual(['writing'])
})

test.each<[string, (folder: string) => void]>([
  ['renamed', folder => renameSync(folder, `${folder}-2`)],
  ['added to', folder => writeFileSync(join(folder, 'notes.md'), 'mine')],
  ['added a link to', folder => symlinkSync('/', join(folder, 'link'))],
  ['edited', folder => appendFileSync(join(folder, 'experiment.yaml'), '# mine')],
  ['thinned out', folder => rmSync(join(folder, 'verdict.json'))],
  ['made with an older release', folder => rmSync(join(folder, '.trellis-files.json'))],
  ['annotated in a round', folder => writeFileSync(join(leave('a', 'passed', 0, join(folder, 'rounds')), 'n'), '')],
])('a run stays that the user has %s', (_name, change) => {
  change(leave('dear', 'failed'))
  expect(pruneRunFolders(temporary.root, '', now, NOTHING)).toBeUndefined()
  expect(readdirSync(temporary.root)).toHaveLength(1)
})

test('a soak test goes with its rounds', () => {
  leave('round', 'passed', 0, join(leave('soak', 'passed'), 'rounds'))
  pruneRunFolders(temporary.root, '', now, NOTHING)
  expect(readdirSync(temporary.root)).toEqual([])
})

test('a killed run stays if the user has written into its journal', () => {
  const folder = leave('cut')
  changeWriter(folder, { identity: 'ended' })
  writeFileSync(join(folder, 'journal.jsonl'), 'here it hung\n')
  pruneRunFolders(temporary.root, '', now, NOTHING)
  expect(readdirSync(temporary.root)).toEqual([basename(folder)])
})

test("the user's own folder stays, although it looks like a run", () => {
  const folder = join(temporary.root, '20200101-000000-backup')
  mkdirSync(folder)
  writeFileSync(join(folder, 'experiment.yaml'), '')
  pruneRunFolders(temporary.root, '', now, NOTHING)
  expect(readdirSync(temporary.root)).toEqual([basename(folder)])
})
