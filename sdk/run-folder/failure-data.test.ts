import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { temporaryRoot } from '../../test/local/testnet-folder.ts'
import {
  addFailureData,
  dropSpareFailureData,
  type FailureStore,
  failureStoreOf,
  keepFailureData,
  pruneFailureData,
  releaseFailureData,
} from './failure-data.ts'
import { referToFailureData } from './failure-notes.ts'
import { markFolder } from './mark.ts'
import { createRunFolder } from './store.ts'

let temporary: ReturnType<typeof temporaryRoot>
let store: FailureStore
let savedAt: number
beforeEach(() => {
  temporary = temporaryRoot()
  store = { root: join(temporary.root, '.failures'), maxBytes: 25, runsFolder: join(temporary.root, 'runs') }
  savedAt = Date.parse('2020-01-01') / 1_000
})
afterEach(() => temporary.remove())

/** Adds a file of 10 bytes. It is years old, and a second younger than the last. */
const add = (isSpare = false) =>
  addFailureData(store, { experiment: 'cut', isSpare }, async path => {
    writeFileSync(path, Buffer.alloc(10))
    utimesSync(path, ++savedAt, savedAt)
  })

async function addRun() {
  const file = await add()
  const folder = createRunFolder(store.runsFolder, 'cut', savedAt * 1_000)
  referToFailureData(folder, file)
  markFolder(folder, ['data-path.txt'])
  return { file, folder }
}

const stored = () => readdirSync(store.root).filter(name => name !== '.notes')

test('the store is not among the folders of the runs, which CI uploads', () => {
  expect(failureStoreOf({ TRELLIS_HOME: '/state', TRELLIS_RUNS: '/artifacts' })).toEqual({
    root: '/state/.failures',
    maxBytes: 4 * 1_024 ** 3,
    runsFolder: '/artifacts',
  })
})

test('its bound is a size', () => {
  expect(failureStoreOf({ TRELLIS_FAILURE_DATA: '0' }).maxBytes).toBe(0)
  expect(() => failureStoreOf({ TRELLIS_FAILURE_DATA: 'off' })).toThrow('TRELLIS_FAILURE_DATA is off, which is no size')
})

test('data stay as long as there is room, however old they are', async () => {
  const old = await add()
  expect(pruneFailureData(store, await add())).toBeUndefined()
  expect(existsSync(old)).toBe(true)
})

test('the oldest data make room, and the user is told', async () => {
  const runs = [await addRun(), await addRun(), await addRun()]
  expect(pruneFailureData(store, runs[2]!.file)).toMatch(
    new RegExp(`^deleted the data of 1 old failure in .*TRELLIS_FAILURE_DATA.*${basename(runs[0]!.file)}$`),
  )
  expect(runs.map(({ file }) => existsSync(file))).toEqual([false, true, true])
  expect(readdirSync(join(store.root, '.notes'))).toHaveLength(4)
})

test('a spare file goes before an older one, without a word', async () => {
  const old = await add()
  await add(true)
  const added = await add()
  expect(pruneFailureData(store, added)).toBeUndefined()
  expect(stored().sort()).toEqual([old, added].map(file => basename(file)).sort())
})

test.each<[string, (run: { file: string; folder: string }) => void]>([
  ['the user has changed them', ({ file }) => appendFileSync(file, 'x')],
  ['the user has added to their run', ({ folder }) => writeFileSync(join(folder, 'notes.md'), 'mine')],
  ['the user has renamed their run', ({ folder }) => renameSync(folder, `${folder}-keep`)],
  ['the user has moved their run away', ({ folder }) => renameSync(folder, join(temporary.root, 'bug'))],
  ['the user has copied their run', ({ folder }) => cpSync(folder, join(store.runsFolder, 'bug'), { recursive: true })],
  [
    'a find refers to them',
    ({ file }) => referToFailureData(mkdirSync(join(temporary.root, '1-fork'), { recursive: true })!, file),
  ],
  ['an older release has saved them', () => rmSync(join(store.root, '.notes'), { recursive: true })],
])('data stay if %s', async (_name, change) => {
  const run = await addRun()
  change(run)
  expect(pruneFailureData({ ...store, maxBytes: 10 }, await add())).toBeUndefined()
  expect(existsSync(run.file)).toBe(true)
})

test('the data of a run that the user has deleted make room', async () => {
  const { file, folder } = await addRun()
  rmSync(folder, { recursive: true })
  pruneFailureData({ ...store, maxBytes: 10 }, await add())
  expect(existsSync(file)).toBe(false)
})

test("renamed data and the user's own files stay", async () => {
  renameSync(await add(), join(store.root, 'keep.tgz'))
  const foreign = ['20200101-000000-cut-abcd.tgz', 'a.tgz.spare', 'a.tgz.writing']
  for (const name of foreign) writeFileSync(join(store.root, name), Buffer.alloc(100))
  const added = await add()
  pruneFailureData({ ...store, maxBytes: 10 }, added)
  expect(stored().sort()).toEqual([...foreign, basename(added), 'keep.tgz'].sort())
})

test('a full store makes room for a trial, which may be the next find', async () => {
  await add()
  const old = await add()
  const trial = await add(true)
  pruneFailureData(store, trial)
  expect(keepFailureData(trial)).toBe(true)
  expect(stored().sort()).toEqual([old, trial].map(file => basename(file)).sort())
})

test('the file of a trial stays only while it is kept', async () => {
  const file = await add(true)
  keepFailureData(file)
  dropSpareFailureData(file)
  expect(stored()).toEqual([basename(file)])
  releaseFailureData(file)
  dropSpareFailureData(file)
  expect([keepFailureData(file), stored()]).toEqual([false, []])
})

test('only its user can enter the store, and a write that fails leaves nothing', async () => {
  const write = (path: string) => writeFile(path, 'half').then(() => Promise.reject(new Error('full')))
  await expect(addFailureData(store, { experiment: 'cut', isSpare: false }, write)).rejects.toThrow('full')
  expect(readdirSync(store.root)).toEqual([])
  expect(statSync(store.root).mode & 0o777).toBe(0o700)
})
