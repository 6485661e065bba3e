import { mkdirSync, readdirSync, statSync, utimesSync, writeFileSync } from 'node:fs'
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

const HOUR_MS = 3_600_000

let temporary: ReturnType<typeof temporaryRoot>
let store: FailureStore
beforeEach(() => {
  temporary = temporaryRoot()
  store = { root: join(temporary.root, '.failures'), maxBytes: 25 }
})
afterEach(() => temporary.remove())

/** Writes files of 10 bytes that are so many hours old. */
function writeAged(hoursByName: Record<string, number>): void {
  mkdirSync(store.root)
  for (const [name, hours] of Object.entries(hoursByName)) {
    const time = new Date(Date.now() - hours * HOUR_MS)
    writeFileSync(join(store.root, name), Buffer.alloc(10))
    utimesSync(join(store.root, name), time, time)
  }
}

const add = (isSpare: boolean) =>
  addFailureData(store, { experiment: 'cut', isSpare }, path => writeFile(path, Buffer.alloc(10)))

test('the store is not among the folders of the runs, which CI uploads', () => {
  expect(failureStoreOf({ TRELLIS_HOME: '/state', TRELLIS_RUNS: '/artifacts' })).toEqual({
    root: '/state/.failures',
    maxBytes: 4 * 1_024 ** 3,
  })
})

test('its bound is a size', () => {
  expect(failureStoreOf({ TRELLIS_FAILURE_DATA: '0' }).maxBytes).toBe(0)
  expect(() => failureStoreOf({ TRELLIS_FAILURE_DATA: 'off' })).toThrow('TRELLIS_FAILURE_DATA is off, which is no size')
})

test.each<[string, Record<string, number>, string[]]>([
  ['the oldest files', { 'a.tgz': 3, 'b.tgz': 2, 'c.tgz': 1 }, ['b.tgz', 'c.tgz']],
  ['a spare file before an older one', { 'a.tgz': 3, 'b.tgz': 2, 'c.tgz.spare': 1 }, ['a.tgz', 'b.tgz']],
])('to make room for a new file, deletes %s', async (_name, files, left) => {
  writeAged(files)
  store = { ...store, maxBytes: 35 }
  const file = await add(false)
  expect(readdirSync(store.root)).toEqual([basename(file), ...left])
})

test.each<[string, Record<string, number>, string[]]>([
  ['what is older than a week', { 'a.tgz': 169, 'b.tgz': 167 }, ['b.tgz']],
  ['no file that was saved under a higher limit', { 'a.tgz': 1 }, ['a.tgz']],
  ['a draft only after its writer is gone', { 'a.tgz.writing': 2, 'b.tgz.writing': 0 }, ['b.tgz.writing']],
])('a run that saves nothing deletes %s', (_name, files, left) => {
  writeAged(files)
  pruneFailureData({ ...store, maxBytes: 5 }, Date.now())
  expect(readdirSync(store.root)).toEqual(left)
})

test('a full store makes room for a trial, which may be the next find', async () => {
  writeAged({ 'a.tgz': 2, 'b.tgz': 1 })
  const file = await add(true)
  expect(keepFailureData(file)).toBe(true)
  expect(readdirSync(store.root)).toEqual([basename(file), 'b.tgz'])
})

test('the file of a trial stays only while it is kept', async () => {
  const file = await add(true)
  keepFailureData(file)
  dropSpareFailureData(file)
  expect(readdirSync(store.root)).toEqual([basename(file)])
  releaseFailureData(file)
  dropSpareFailureData(file)
  expect([keepFailureData(file), readdirSync(store.root)]).toEqual([false, []])
})

test('only its user can enter the store, and a write that fails leaves nothing', async () => {
  const write = (path: string) => writeFile(path, 'half').then(() => Promise.reject(new Error('full')))
  await expect(addFailureData(store, { experiment: 'cut', isSpare: false }, write)).rejects.toThrow('full')
  expect(readdirSync(store.root)).toEqual([])
  expect(statSync(store.root).mode & 0o777).toBe(0o700)
})
