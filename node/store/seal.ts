// Notices damage that LevelDB hides. It skips broken records of its log without an error, and does not verify what it reads from a table.
import { readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import type { ClassicLevel } from 'classic-level'
import { damagedStore } from './store-error.ts'

type Level = ClassicLevel<string, Uint8Array>
export type Operation = { type: 'put'; key: string; value: Uint8Array } | { type: 'del'; key: string }

/** The number of a batch that was synced. It is written afterwards, so it needs no sync of its own. */
const SYNCED_FILE = 'SYNCED'
/** A line for each table, with its name and checksum. Tables never change. */
const CHECKSUMS_FILE = 'CHECKSUMS'

const batchKey = (batch: number): string => `q:${batch}`

const unlessMissing = <T>(reading: Promise<T>): Promise<T | undefined> =>
  reading.catch((error: NodeJS.ErrnoException) => (error.code === 'ENOENT' ? undefined : Promise.reject(error)))

async function checksumOf(path: string): Promise<string | undefined> {
  const bytes = await unlessMissing(readFile(path))
  return bytes === undefined ? undefined : crc32(bytes).toString(16).padStart(8, '0')
}

export class Seal {
  readonly #directory: string
  #checksums = new Map<string, string>()
  #lastBatch = 0

  constructor(directory: string) {
    this.#directory = directory
  }

  async remove(): Promise<void> {
    for (const name of [SYNCED_FILE, CHECKSUMS_FILE]) await rm(join(this.#directory, name), { force: true })
  }

  /** Call it before LevelDB opens the directory, and copies a changed table into a new one. @throws StoreError */
  async checkTables(): Promise<void> {
    for (const [, name = '', checksum = ''] of (await this.#read(CHECKSUMS_FILE)).matchAll(/^(\d+\.ldb) (\w{8})$/gm)) {
      // LevelDB itself misses a table that it needs.
      if (((await checksumOf(join(this.#directory, name))) ?? checksum) !== checksum)
        throw damagedStore(this.#directory, `its file ${name} has changed`)
      this.#checksums.set(name, checksum)
    }
  }

  /** @throws StoreError when a batch is missing that was synced, or that others followed */
  async checkBatches(db: Level): Promise<void> {
    const [key = batchKey(0), another] = await db.keys({ gte: 'q:', lt: 'q:~', limit: 2 }).all()
    if (another !== undefined) throw damagedStore(this.#directory, 'its log has a gap')
    this.#lastBatch = Number(key.slice('q:'.length))
    const synced = await this.#read(SYNCED_FILE)
    if (!/^(\d+\n)?$/.test(synced)) throw damagedStore(this.#directory, `its file ${SYNCED_FILE} has changed`)
    if (!(this.#lastBatch >= Number(synced))) throw damagedStore(this.#directory, 'it has lost writes that were synced')
  }

  /** Writes the operations. Each batch removes the number of the one before it, which therefore stays if a batch is lost. */
  async write(db: Level, operations: readonly Operation[], sync: boolean): Promise<void> {
    const numbered: Operation[] = [
      ...operations,
      { type: 'del', key: batchKey(this.#lastBatch) },
      { type: 'put', key: batchKey(this.#lastBatch + 1), value: new Uint8Array() },
    ]
    await (sync ? db.batch(numbered, { sync }) : db.batch(numbered))
    this.#lastBatch++
    if (sync) await writeFile(join(this.#directory, SYNCED_FILE), `${this.#lastBatch}\n`)
  }

  /** Stores the checksums of the tables that LevelDB has finished since the last call. */
  async coverTables(db: Level): Promise<void> {
    const numbers = db.getProperty('leveldb.sstables').matchAll(/^ (\d+):/gm)
    const names = Array.from(numbers, ([, number = '']) => `${number.padStart(6, '0')}.ldb`)
    if (names.every(name => this.#checksums.has(name))) return
    const checksums = new Map<string, string>()
    for (const name of names) {
      const checksum = this.#checksums.get(name) ?? (await checksumOf(join(this.#directory, name)))
      if (checksum !== undefined) checksums.set(name, checksum)
    }
    this.#checksums = checksums
    const lines = [...checksums].map(([name, checksum]) => `${name} ${checksum}\n`)
    await writeFile(join(this.#directory, CHECKSUMS_FILE), lines.join(''))
  }

  async #read(name: string): Promise<string> {
    return (await unlessMissing(readFile(join(this.#directory, name), 'utf8'))) ?? ''
  }
}
