// Replaces classic-level with a database on the simulated disk. It has only what node/store uses.

import { dirname, join } from 'node:path'
import { required } from '../../foundation/required.ts'
import { files, TextFile } from '../disk.ts'
import { type LevelOperation, LogFile, TableFile } from '../level-files.ts'
import { diskCall } from '../simulated-host.ts'

interface Range {
  readonly gte: string
  readonly lt: string
  readonly reverse?: boolean
  readonly limit?: number
}

/**
 * A longer log becomes a part of the table. The limit is lower than in a real node, because the log keeps overwritten
 * values in memory.
 */
const MAX_LOG_BYTES = 256 * 1_024
const MANIFEST = 'MANIFEST-000001'
const LEVEL_FILE = /\/(CURRENT|MANIFEST-\d+|\d+\.(log|ldb))$/

const corruption = (what: string): Error =>
  Object.assign(new Error(`Corruption: ${what}`), { code: 'LEVEL_CORRUPTION' })

function apply(values: Map<string, Uint8Array>, operation: LevelOperation): void {
  if (operation.type === 'put') values.set(operation.key, operation.value)
  else values.delete(operation.key)
}

export class ClassicLevel {
  readonly location: string
  #values = new Map<string, Uint8Array>()
  /** The sorted keys, cached by their first letter. A change of those keys removes the entry. */
  readonly #sorted = new Map<string, string[]>()
  /** The number in the names of its table and its log. */
  #number = 0
  #log = new LogFile()

  constructor(location: string) {
    this.location = location
  }

  static async destroy(location: string): Promise<void> {
    for (const path of [...files.keys()]) if (dirname(path) === location && LEVEL_FILE.test(path)) files.delete(path)
  }

  async open(): Promise<void> {
    const [current, manifest] = ['CURRENT', MANIFEST].map(name => files.get(join(this.location, name)) as TextFile)
    if (current) {
      if (current.text !== `${MANIFEST}\n`) throw corruption('CURRENT names no manifest')
      const { text } = required(manifest, 'the manifest of', this.location)
      if (!/^\d+\n$/.test(text)) throw corruption('the manifest cannot be read')
      this.#number = Number(text)
      const table = files.get(this.#path('ldb')) as TableFile
      if (table.isCutShort) throw corruption('not an sstable')
      this.#values = new Map(table.values)
      for (const operation of (files.get(this.#path('log')) as LogFile).read()) apply(this.#values, operation)
    }
    await this.#writeTable()
  }

  async close(): Promise<void> {}

  async get(key: string): Promise<Uint8Array | undefined> {
    return this.#values.get(key)
  }

  /** Writes a batch. Calls must not overlap. */
  async batch(requested: readonly LevelOperation[], { sync = false } = {}): Promise<void> {
    const operations = requested.map(each => (each.type === 'put' ? { ...each, value: each.value.slice() } : each))
    if (this.#log.size > MAX_LOG_BYTES) await this.#writeTable()
    let isWhole = false
    try {
      await diskCall('write', this.#path('log'))
      isWhole = true
    } finally {
      this.#log.append(operations, isWhole)
    }
    if (sync) {
      await diskCall('fsync', this.#path('log'))
      this.#log.sync()
    }
    for (const operation of operations) {
      if (operation.type === 'del' || !this.#values.has(operation.key)) this.#sorted.delete(operation.key.charAt(0))
      apply(this.#values, operation)
    }
  }

  /**
   * Does nothing. The store calls this only to begin a new log without the risk of losing the end of the old one.
   * Here `batch` begins a new log by itself, and syncs all values first.
   */
  async compactRange(): Promise<void> {}

  /** Answers the query `leveldb.sstables`. */
  getProperty(): string {
    return `--- level 0 ---\n ${this.#number}:0[]\n`
  }

  #path(extension: 'log' | 'ldb'): string {
    return `${this.location}/${String(this.#number).padStart(6, '0')}.${extension}`
  }

  /** Syncs all values, and begins an empty log. */
  async #writeTable(): Promise<void> {
    await diskCall('write', this.#path('ldb'))
    await diskCall('fsync', this.#path('ldb'))
    for (const extension of ['log', 'ldb'] as const) files.delete(this.#path(extension))
    this.#number++
    this.#log = new LogFile()
    files.set(this.#path('log'), this.#log)
    files.set(this.#path('ldb'), new TableFile(new Map(this.#values)))
    files.set(join(this.location, MANIFEST), new TextFile(`${this.#number}\n`, true))
    files.set(join(this.location, 'CURRENT'), new TextFile(`${MANIFEST}\n`, true))
  }

  keys(range: Range): { all(): Promise<string[]>; [Symbol.asyncIterator](): AsyncIterator<string> } {
    const keys = this.#keysIn(range)
    return {
      all: async () => keys,
      async *[Symbol.asyncIterator]() {
        yield* keys
      },
    }
  }

  values(range: Range): { all(): Promise<Uint8Array[]> } {
    const values = this.#keysIn(range).map(key => required(this.#values.get(key), 'the value of', key))
    return { all: async () => values }
  }

  async approximateSize(): Promise<number> {
    return 0
  }

  #keysIn({ gte, lt, reverse = false, limit = Number.POSITIVE_INFINITY }: Range): string[] {
    const first = gte.charAt(0)
    const all = this.#sorted.get(first) ?? [...this.#values.keys()].filter(key => key[0] === first).sort()
    this.#sorted.set(first, all)
    const keys = all.filter(key => key >= gte && key < lt)
    return (reverse ? keys.reverse() : keys).slice(0, limit)
  }
}
