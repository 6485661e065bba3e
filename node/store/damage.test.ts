// Data directories that a crash, a bad disk or a person has damaged.
import { randomBytes } from 'node:crypto'
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { cp, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ClassicLevel } from 'classic-level'
import { afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { WIPE_FILE } from '../../api/control/wipe.ts'
import { MAX_LOG_BYTES } from './seal.ts'
import { Store } from './store.ts'
import { type StoreError, storeErrorOf } from './store-error.ts'
import { addSpareNames } from './sync-directory.ts'
import { wipeIfAsked } from './wipe.ts'

const genesis = 'a1'.repeat(32)
const hash = (height: number): string => height.toString(16).padStart(64, '0')
const BLOCKS = 400

let whole: string
let directory: string
beforeAll(async () => {
  whole = await mkdtemp(join(tmpdir(), 'trellis-whole-'))
  const store = await Store.open(whole, genesis)
  for (let height = 1; height <= BLOCKS; height++)
    await store.putBlock({ hash: hash(height), height, header: randomBytes(100), body: randomBytes(8_000) })
  await store.close()
  // Several tables, as after a while in use.
  const db = new ClassicLevel(whole)
  await db.compactRange('a', 'z')
  await db.close()
  expect(readdirSync(whole).filter(name => name.endsWith('.ldb')).length).toBeGreaterThan(1)
})
afterAll(() => rm(whole, { recursive: true }))
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trellis-damaged-'))
  await cp(whole, directory, { recursive: true })
})
afterEach(() => rm(directory, { recursive: true, force: true }))

const file = (pattern: RegExp): string => join(directory, readdirSync(directory).find(name => pattern.test(name))!)
const opened = async (onFailure?: (error: StoreError) => void): Promise<Store | StoreError> =>
  await Store.open(directory, genesis, onFailure).catch((error: StoreError) => error)

test('a store opens after a power loss that kept the deletions of a start, but not its new CURRENT', async () => {
  const current = readFileSync(file(/^CURRENT$/))
  await addSpareNames(directory)
  const db = new ClassicLevel(directory)
  await db.open()
  await db.close()
  writeFileSync(file(/^CURRENT$/), current)
  await (await Store.open(directory, genesis)).close()
  expect(readdirSync(directory).filter(name => name.startsWith('MANIFEST'))).toHaveLength(1)
})

test.each<{ what: string; damage: () => void }>([
  { what: 'without CURRENT', damage: () => rmSync(file(/^CURRENT$/)) },
  { what: 'with an empty CURRENT', damage: () => truncateSync(file(/^CURRENT$/), 0) },
  { what: 'without its manifest', damage: () => rmSync(file(/^MANIFEST/)) },
  { what: 'with half a manifest', damage: () => truncateSync(file(/^MANIFEST/), 20) },
  { what: 'without a table', damage: () => rmSync(file(/\.ldb$/)) },
])('a store $what is refused as damaged, and not changed', async ({ damage }) => {
  damage()
  const tables = readdirSync(directory).filter(name => name.endsWith('.ldb'))
  expect(await opened()).toMatchObject({ code: 'damaged', message: expect.stringContaining(directory) })
  expect(await opened()).toMatchObject({ code: 'damaged' })
  expect(readdirSync(directory).filter(name => name.endsWith('.ldb'))).toEqual(tables)
})

test.each<{ what: string; damage: (table: string) => void }>([
  { what: 'cut short', damage: table => truncateSync(table, statSync(table).size / 2) },
  { what: 'overwritten', damage: table => writeFileSync(table, randomBytes(statSync(table).size)) },
])('a table that was $what is detected and reported when it is read', async ({ damage }) => {
  // Others are read when the store is opened.
  const last = readdirSync(directory).findLast(name => name.endsWith('.ldb'))!
  damage(join(directory, last))
  const reported: StoreError[] = []
  const store = (await opened(error => reported.push(error))) as Store
  const read = async (): Promise<void> => {
    for (let height = 1; height <= BLOCKS; height++) await store.body(hash(height))
  }
  await expect(read()).rejects.toMatchObject({ code: 'damaged' })
  expect(reported).toMatchObject([{ code: 'damaged' }])
  await store.close()
})

function flip(path: string, share: number): void {
  const bytes = readFileSync(path)
  bytes[Math.floor(share * bytes.length)]! ^= 0xff
  writeFileSync(path, bytes)
}
const cut = (path: string, share: number): void => truncateSync(path, Math.floor(share * statSync(path).size))

/** Its log then has a synced vote in the middle of 40 blocks. */
async function useStore(): Promise<void> {
  const store = (await opened()) as Store
  for (let height = 1; height <= 40; height++) {
    await store.putBlock({ hash: hash(BLOCKS + height), height, header: randomBytes(100), body: randomBytes(8_000) })
    if (height === 20) await store.setSlot('last-vote', Uint8Array.of(7), { sync: true })
  }
  await store.close()
}

test.each<[string, string, () => void]>([
  ['a changed byte in its log', 'its log has a gap', () => flip(file(/\.log$/), 0.2)],
  ['a log that ends before a sync', 'lost writes that were synced', () => cut(file(/\.log$/), 0.4)],
  ['a changed byte in a table', '.ldb has changed', () => flip(file(/\.ldb$/), 0.5)],
])('a store with %s, which LevelDB would open, is refused', async (_, words, damage) => {
  await useStore()
  damage()
  expect(await opened()).toMatchObject({ code: 'damaged', message: expect.stringContaining(words) })
})

test('a table that LevelDB writes while the store is open gets its checksum with the next write', async () => {
  const store = (await opened()) as Store
  const covered = (): string => readFileSync(file(/^CHECKSUMS$/), 'utf8')
  const before = covered()
  await store.setSlot('address-book', randomBytes(MAX_LOG_BYTES))
  await vi.waitFor(async () => {
    await store.setSlot('wiped', Uint8Array.of(1))
    expect(covered()).not.toBe(before)
  }, 20_000)
  await store.close()
})

test('a store that lost only what it had not synced is opened', async () => {
  await useStore()
  cut(file(/\.log$/), 0.7)
  writeFileSync(file(/^SYNCED$/), new Uint8Array(3))
  cut(file(/^CHECKSUMS$/), 0.5)
  const store = (await opened()) as Store
  expect([await store.slot('last-vote'), Boolean(await store.header(hash(BLOCKS + 40)))]).toEqual([
    Uint8Array.of(7),
    false,
  ])
  await store.close()
})

test('a damaged store of another chain is refused for its chain, which deletes nothing', async () => {
  await useStore()
  flip(file(/\.log$/), 0.2)
  await expect(Store.open(directory, 'b2'.repeat(32))).rejects.toMatchObject({ code: 'wrong-chain' })
})

test('a log that cannot be read for a while is not lost', async () => {
  await useStore()
  const log = file(/\.log$/)
  renameSync(log, `${log}.away`)
  mkdirSync(log)
  expect(await opened()).toMatchObject({ code: 'unwritable' })
  rmSync(log, { recursive: true })
  renameSync(`${log}.away`, log)
  const store = (await opened()) as Store
  expect(Boolean(await store.header(hash(BLOCKS + 40)))).toBe(true)
  await store.close()
})

test.each([
  '000012.log: No such file or directory',
  '000013.ldb: No such file or directory',
  '000012.log: Invalid argument',
  '000013.ldb: Too many open files',
  '000013.ldb: Permission denied',
  'MANIFEST-000002: Input/output error',
])('the error "%s" is no proof of damage', text => {
  const error = Object.assign(new Error(`IO error: /data/${text}`), { code: 'LEVEL_IO_ERROR' })
  expect(storeErrorOf('/data', error)?.code).toBe('unwritable')
})

test('a store opens after a build without the seal has written to it', async () => {
  await useStore()
  const db = new ClassicLevel(directory)
  await db.put(`b:${hash(999)}`, 'header')
  await db.compactRange('a', 'z')
  await db.close()
  const store = (await opened()) as Store
  expect(Boolean(await store.header(hash(999)))).toBe(true)
  await store.close()
})

test('the last batch of a log is synced before the next log begins', async () => {
  const store = (await opened()) as Store
  const batch = vi.spyOn(ClassicLevel.prototype, 'batch')
  onTestFinished(() => batch.mockRestore())
  const newestLog = () => readdirSync(directory).findLast(name => name.endsWith('.log'))
  // Whether the batch before each new log was synced.
  const synced: boolean[] = []
  for (let height = 1, log = newestLog(); synced.length < 2; height++) {
    await store.putBlock({ hash: hash(height), height, header: randomBytes(100), body: randomBytes(50_000) })
    if (log === newestLog()) continue
    log = newestLog()
    synced.push(batch.mock.calls.at(-1)!.length > 1)
  }
  await store.close()
  expect(synced).toEqual([true, true])
})

test('a lock left by a killed process does not block the next start', async () => {
  expect(existsSync(join(directory, 'LOCK'))).toBe(true)
  writeFileSync(join(directory, 'LOCK'), '4711')
  const store = (await opened()) as Store
  expect(await store.header(hash(1))).toHaveLength(100)
  await store.close()
})

test('a directory that takes no more files is detected before the store needs one', async () => {
  const store = (await opened()) as Store
  await store.checkWritable()
  rmSync(directory, { recursive: true })
  writeFileSync(directory, 'a file in its place')
  await expect(store.checkWritable()).rejects.toMatchObject({ code: 'unwritable' })
  await expect(store.setSlot('last-vote', Uint8Array.of(7))).rejects.toMatchObject({ code: 'unwritable' })
  await store.close()
})

test('a requested wipe deletes even a damaged store, and nothing else', async () => {
  expect(await wipeIfAsked(directory, genesis)).toBe(false)
  rmSync(file(/^MANIFEST/))
  writeFileSync(join(directory, 'held.json'), '{}')
  writeFileSync(join(directory, WIPE_FILE), '')
  expect(await wipeIfAsked(directory, genesis)).toBe(true)
  const store = (await opened()) as Store
  expect(await store.header(hash(1))).toBeUndefined()
  await store.close()
  expect(await wipeIfAsked(directory, genesis)).toBe(false)
  expect(readFileSync(join(directory, 'held.json'), 'utf8')).toBe('{}')
})

test('a wipe that is interrupted before its mark is stored is repeated', async () => {
  writeFileSync(join(directory, WIPE_FILE), '')
  const open = vi.spyOn(Store, 'open').mockRejectedValueOnce(new Error('killed'))
  await wipeIfAsked(directory, genesis).catch(() => undefined)
  open.mockRestore()
  expect(await wipeIfAsked(directory, genesis)).toBe(true)
  const store = (await opened()) as Store
  expect(await store.slot('wiped')).toBeDefined()
  await store.close()
})
