// Reads the addresses of functions and lines from Go's pclntab, the table with which Go prints stack traces. Every Go
// program has it, also a stripped one. Source: `pcHeader`, `moduledata` and `_func` in Go's runtime/symtab.go and
// runtime/runtime2.go, from Go 1.18 on.
import { type CodeFunction, OpaqueProgram } from './code.ts'
import { type ElfFile, stringIn, wordIn } from './elf.ts'

/** The magic numbers of Go 1.18 and 1.20, whose tables differ only in what is not read here. */
const MAGIC_NUMBERS = [0xfffffff0, 0xfffffff1]
/** The offsets of the fields in those three structures, in bytes. */
const HEADER = { quantum: 6, count: 8, names: 32, units: 40, files: 48, values: 56, functions: 64, size: 72 }
const MODULE = { header: 0, names: 8, firstFunction: 160, text: 176, size: 184 }
const FUNCTION = { name: 4, files: 20, lines: 24, unit: 32 }
/** The `moduledata` is in the first of these sections that the program has. */
const MODULE_SECTIONS = ['.go.module', '.noptrdata']

export interface GoFunction extends CodeFunction {
  /** The offset of the function's record in the table. */
  readonly at: number
}

/**
 * Instructions that follow each other and come from one line. In inlined code that is the line of the inlined function.
 */
interface LineRange {
  readonly address: number
  /** The next range begins at this address. */
  readonly end: number
  readonly file: string
  readonly line: number
}

export class GoTable {
  readonly functions: readonly GoFunction[]
  readonly #bytes: Buffer
  readonly #files = new Map<number, string>()

  /** `text` is the address to which the table's function addresses are relative. */
  private constructor(bytes: Buffer, text: number) {
    this.#bytes = bytes
    const start = this.#field('functions')
    this.functions = Array.from({ length: Math.min(this.#field('count'), bytes.length) }, (_, index) => {
      const at = start + bytes.readUInt32LE(start + 8 * index + 4)
      const name = stringIn(bytes, this.#field('names') + bytes.readInt32LE(at + FUNCTION.name))
      return { name, at, address: text + bytes.readUInt32LE(start + 8 * index) }
    })
  }

  /**
   * Finds the table through the runtime's record of the module. Only that says where the code begins, which a C linker
   * may have moved.
   * @throws OpaqueProgram
   */
  static async read(elf: ElfFile): Promise<GoTable> {
    const section = MODULE_SECTIONS.flatMap(name => elf.section(name) ?? [])[0]
    const data = section ? await elf.relocated(section) : Buffer.alloc(0)
    for (let at = 0; at + MODULE.size <= data.length; at += 8) {
      const address = wordIn(data, at + MODULE.header)
      const namesAt = wordIn(data, at + MODULE.names) - address
      const text = wordIn(data, at + MODULE.text)
      const home = namesAt >= HEADER.size && namesAt < 2 * HEADER.size && elf.isCode(text) && elf.sectionAt(address)
      if (!home) continue
      const bytes = (await elf.bytesOf(home)).subarray(address - home.address)
      if (!MAGIC_NUMBERS.includes(bytes.readUInt32LE(0)) || wordIn(bytes, HEADER.names) !== namesAt) continue
      const table = new GoTable(bytes, text)
      // A breakpoint in the middle of an instruction would change the client, so a layout that is not certain
      // is refused.
      if (table.functions[0]?.address === wordIn(data, at + MODULE.firstFunction)) return table
    }
    throw new OpaqueProgram('has no table of Go functions that Trellis can read; build it with Go 1.18 or later')
  }

  /** The names of all functions, also of those that exist only inlined. */
  get names(): string[] {
    return this.#bytes.toString('utf8', this.#field('names'), this.#field('units')).split('\0').filter(Boolean)
  }

  /** Returns the ranges of a function in the order of their addresses. */
  *rangesOf({ at, address: start }: GoFunction): Generator<LineRange> {
    const unit = this.#bytes.readUInt32LE(at + FUNCTION.unit)
    const files = this.#values(this.#bytes.readUInt32LE(at + FUNCTION.files))
    const lines = this.#values(this.#bytes.readUInt32LE(at + FUNCTION.lines))
    let file = files.next().value
    let line = lines.next().value
    for (let offset = 0; file && line;) {
      const address = start + offset
      offset = Math.min(file.end, line.end)
      if (file.value >= 0 && line.value > 0)
        yield { address, end: start + offset, file: this.#fileOf(unit + file.value), line: line.value }
      if (file.end === offset) file = files.next().value
      if (line.end === offset) line = lines.next().value
    }
  }

  #field(name: Exclude<keyof typeof HEADER, 'quantum' | 'size'>): number {
    return wordIn(this.#bytes, HEADER[name])
  }

  #fileOf(index: number): string {
    const at = this.#bytes.readInt32LE(this.#field('units') + 4 * index)
    return this.#files.getOrInsertComputed(at, () => (at < 0 ? '' : stringIn(this.#bytes, this.#field('files') + at)))
  }

  /**
   * Decodes a list of values, each with the offset in the function up to which it applies. Both are stored as
   * differences.
   */
  *#values(offset: number): Generator<{ readonly value: number; readonly end: number }, undefined> {
    if (offset === 0) return
    const quantum = this.#bytes.readUInt8(HEADER.quantum)
    const reader = new VarintReader(this.#bytes, this.#field('values') + offset)
    let value = -1
    for (let end = 0; ;) {
      const zigzag = reader.next()
      if (zigzag === 0 && end > 0) return
      value += zigzag & 1 ? ~(zigzag >>> 1) : zigzag >>> 1
      end += reader.next() * quantum
      yield { value, end }
    }
  }
}

/** Reads unsigned varints (LEB128). @throws RangeError at the end of the bytes */
export class VarintReader {
  at: number
  readonly #bytes: Buffer

  constructor(bytes: Buffer, at: number) {
    this.#bytes = bytes
    this.at = at
  }

  next(): number {
    let value = 0
    for (let scale = 1; ; scale *= 128) {
      const byte = this.#bytes.readUInt8(this.at++)
      value += (byte & 127) * scale
      if (byte < 128) return value
    }
  }
}
