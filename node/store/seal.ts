// Detects damage that LevelDB hides. LevelDB skips broken records of its write-ahead log without an error, and does not
// verify what it reads from a table. So every write of the store goes through the `Seal` class, which numbers the
// batches and keeps checksums of the tables in files beside them. It also keeps a copy of the last vote.
import { readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import type { ClassicLevel } from 'classic-level'
import { fromHex, toHex } from '../chain/hex.ts'
import { damagedStore } from './store-error.ts'
import { syncDirectory } from './sync-directory.ts'

type Level = ClassicLevel<string, Uint8Array>
export type StoreOperation = { type: 'put'; key: string; value: Uint8Array } | { type: 'del'; key: string }

/**
 * This file has the number of a batch that was synced. It is written after that batch, so it needs no sync of its own.
 */
const SYNCED_FILE = 'SYNCED'
/** This file has a line with the name and checksum of each table. Tables never change. */
const CHECKSUMS_FILE = 'CHECKSUMS'
/** This file has the last vote and its checksum. */
const VOTE_FILE = 'VOTE'

/**
 * A log of this size becomes a table, and is in memory until then. With a quarter of it, a sync of the chain is a
 * fifth slower.
 */
export const MAX_LOG_BYTES = 4 * 1024 * 1024
/** About what LevelDB needs in memory for an operation, besides its key and value. */
const OPERATION_BYTES = 32

const batchKey = (batch: number): string => `q:${batch}`

const unlessMissing = <T>(reading: Promise<T>): Promise<T | undefined> =>
  reading.catch((error: NodeJS.ErrnoException) => (error.code === 'ENOENT' ? undefined : Promise.reject(error)))

const checksum = (data: string | Uint8Array): string => crc32(data).toString(16).padStart(8, '0')

async function checksumOf(path: string): Promise<string | undefined> {
  const bytes = await unlessMissing(readFile(path))
  return bytes === undefined ? undefined : checksum(bytes)
}

export class Seal {
  readonly #directory: string
  #checksums = new Map<string, string>()
  #lastBatch = 0
  #logBytes = 0
  #isChangingLogs = false

  constructor(directory: string) {
    this.#directory = directory
  }

  /** Deletes the seal's files, when the store is wiped. */
  async remove({ keepVote }: { readonly keepVote: boolean }): Promise<void> {
    for (const name of [SYNCED_FILE, CHECKSUMS_FILE, ...(keepVote ? [] : [VOTE_FILE])])
      await rm(join(this.#directory, name), { force: true })
  }

  /**
   * Checks the log and the tables. Call it before LevelDB opens the directory, which could copy a changed table into a
   * new one.
   * @throws StoreError
   */
  async checkFiles(): Promise<void> {
    // Each log is read once so that a read error is thrown here. LevelDB would skip such a log, and then delete it.
    for (const name of (await unlessMissing(readdir(this.#directory))) ?? [])
      if (/^\d+\.log$/.test(name)) await unlessMissing(readFile(join(this.#directory, name)))
    for (const [, name = '', known = ''] of (await this.#read(CHECKSUMS_FILE)).matchAll(/^(\d+\.ldb) (\w{8})$/gm)) {
      // LevelDB itself reports a missing table that it needs.
      if (((await checksumOf(join(this.#directory, name))) ?? known) !== known)
        throw damagedStore(this.#directory, `its file ${name} has changed`)
      this.#checksums.set(name, known)
    }
  }

  /**
   * Checks the numbers of the batches. @throws StoreError if a batch is missing that was synced, or that others
   * followed.
   */
  async checkBatches(db: Level): Promise<void> {
    const [key = batchKey(0), another] = await db.keys({ gte: 'q:', lt: 'q:~', limit: 2 }).all()
    if (another !== undefined) throw damagedStore(this.#directory, 'its log has a gap')
    this.#lastBatch = Number(key.slice('q:'.length))
    // A power loss can leave anything in a file that was not synced.
    const [synced = 0] = /^\d+\n$/.exec(await this.#read(SYNCED_FILE)) ?? []
    if (!(this.#lastBatch >= Number(synced))) throw damagedStore(this.#directory, 'it has lost writes that were synced')
  }

  /**
   * Writes the operations. Each batch removes the number of the one before it, which therefore stays if a batch
   * is lost.
   */
  async write(db: Level, operations: readonly StoreOperation[], mustSync: boolean): Promise<void> {
    const numbered: StoreOperation[] = [
      ...operations,
      { type: 'del', key: batchKey(this.#lastBatch) },
      { type: 'put', key: batchKey(this.#lastBatch + 1), value: new Uint8Array() },
    ]
    for (const each of numbered)
      this.#logBytes += OPERATION_BYTES + each.key.length + (each.type === 'put' ? each.value.length : 0)
    const isLogFull = this.#logBytes >= MAX_LOG_BYTES
    const mayBeInNewLog = this.#isChangingLogs
    const sync = mustSync || isLogFull || mayBeInNewLog
    await (sync ? db.batch(numbered, { sync }) : db.batch(numbered))
    this.#lastBatch++
    // LevelDB syncs the name of a new log only when the old one has become a table.
    if (mayBeInNewLog) await syncDirectory(this.#directory)
    if (sync) await writeFile(join(this.#directory, SYNCED_FILE), `${this.#lastBatch}\n`)
    // Damage to a table goes unnoticed until it has a checksum.
    await this.coverTables(db)
    if (isLogFull && !this.#isChangingLogs) void this.#changeLogs(db)
  }

  /**
   * Makes LevelDB begin a new log now. By itself it would not sync the full log first, so a power loss could leave a
   * gap between the two. `write` syncs every batch around this moment.
   */
  async #changeLogs(db: Level): Promise<void> {
    this.#isChangingLogs = true
    this.#logBytes = 0
    // The range has no keys, so this only turns the log into a table. After a failure the next write fails too.
    await db.compactRange('~', '~').catch(() => {})
    this.#isChangingLogs = false
  }

  /** Writes the last vote to a file of its own, so that a validator still knows it after deleting a damaged chain. */
  async copyVote(vote: Uint8Array): Promise<void> {
    const hex = toHex(vote)
    await writeFile(join(this.#directory, VOTE_FILE), `${hex} ${checksum(hex)}`)
  }

  /** Returns the vote that `copyVote` wrote, or undefined if the file is missing or damaged. */
  async copiedVote(): Promise<Uint8Array | undefined> {
    const [hex = '', known] = (await this.#read(VOTE_FILE)).split(' ')
    return checksum(hex) === known ? fromHex(hex) : undefined
  }

  /** Stores the checksums of the tables that LevelDB has finished since the last call. */
  async coverTables(db: Level): Promise<void> {
    const numbers = db.getProperty('leveldb.sstables').matchAll(/^ (\d+):/gm)
    const names = Array.from(numbers, ([, number = '']) => `${number.padStart(6, '0')}.ldb`)
    if (names.every(name => this.#checksums.has(name))) return
    const checksums = new Map<string, string>()
    for (const name of names) {
      const found = this.#checksums.get(name) ?? (await checksumOf(join(this.#directory, name)))
      if (found !== undefined) checksums.set(name, found)
    }
    this.#checksums = checksums
    const lines = [...checksums].map(entry => `${entry.join(' ')}\n`)
    await writeFile(join(this.#directory, CHECKSUMS_FILE), lines.join(''))
  }

  async #read(name: string): Promise<string> {
    return (await unlessMissing(readFile(join(this.#directory, name), 'utf8'))) ?? ''
  }
}
