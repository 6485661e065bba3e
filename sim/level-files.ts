// The files of a simulated LevelDB. They lose and keep data as the real ones do, but their records are objects instead
// of bytes.
import { required } from '../foundation/required.ts'
import { type SimulatedFile, survivingBytes, TextFile } from './disk.ts'

export type LevelOperation =
  | { readonly type: 'put'; readonly key: string; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: string }

/** After a record with a wrong checksum, LevelDB skips the rest of a block of this size without an error. */
const LOG_BLOCK_BYTES = 32_768
const RECORD_HEADER_BYTES = 19

interface LogRecord {
  readonly from: number
  readonly to: number
  readonly operations: readonly LevelOperation[]
  isWhole: boolean
}

/** The write-ahead log. */
export class LogFile implements SimulatedFile {
  size = 0
  #syncedSize = 0
  readonly #records: LogRecord[] = []

  /** Appends a record. `isWhole` is false for a write that failed halfway. */
  append(operations: readonly LevelOperation[], isWhole: boolean): void {
    const from = this.size
    this.size += RECORD_HEADER_BYTES
    for (const operation of operations)
      this.size += operation.key.length + (operation.type === 'put' ? operation.value.length : 0)
    this.#records.push({ from, to: this.size, operations, isWhole })
  }

  sync(): void {
    this.#syncedSize = this.size
  }

  loseUnsynced(): number {
    const unsynced = this.size - this.#syncedSize
    const lost = unsynced - survivingBytes(unsynced)
    this.size -= lost
    this.sync()
    return lost
  }

  damage(how: 'flip' | 'truncate', offset: number): void {
    if (how === 'flip') {
      const record = required(
        this.#records.find(({ to }) => offset < to),
        'the log record at offset',
        offset,
      )
      record.isWhole = false
    } else this.size = offset
    this.#syncedSize = Math.min(this.#syncedSize, this.size)
  }

  /** Returns the operations that LevelDB finds when it opens the file. */
  *read(): Generator<LevelOperation> {
    let skipTo = 0
    for (const { from, to, operations, isWhole } of this.#records) {
      if (to > this.size) return
      if (!isWhole) skipTo = Math.ceil(to / LOG_BLOCK_BYTES) * LOG_BLOCK_BYTES
      else if (from >= skipTo) yield* operations
    }
  }
}

/** All tables of a database as one file. Its text stands for their bytes. */
export class TableFile extends TextFile {
  readonly values: Map<string, Uint8Array>
  isCutShort = false

  constructor(values: Map<string, Uint8Array>) {
    super(`a table of ${values.size} values`, true)
    this.values = values
  }

  /** LevelDB notices a missing end, and returns a changed value as it finds it. */
  override damage(how: 'flip' | 'truncate', offset: number): void {
    const filled = [...this.values].filter(([, value]) => value.length > 0)
    const entry = filled[Math.floor((offset / this.size) * filled.length)]
    if (how === 'truncate') this.isCutShort = true
    else if (entry)
      this.values.set(entry[0], entry[1].with(0, required(entry[1][0], 'the first byte of', entry[0]) ^ 0xff))
    super.damage(how, offset)
  }
}
