// Reads the parts of an executable file that name its code. Source: the System V ABI, chapter 4, for 64 bits in
// little-endian order.
import type { FileHandle } from 'node:fs/promises'
import { OpaqueProgram } from './code.ts'

/** The limit on the size of one section. The largest clients have tables of 200 MB. */
const MAX_SECTION_BYTES = 512 * 1_024 * 1_024
/** The magic number, 64 bits, and little-endian order. */
const IDENTITY = Buffer.from('\x7fELF\x02\x01', 'latin1')
const MACHINES: Partial<Record<NodeJS.Architecture, number>> = { x64: 62, arm64: 183 }
const HEADER_BYTES = 64
const SECTION_BYTES = 64
const SYMBOL_BYTES = 24
const RELOCATION_BYTES = 24
const SECTION_TYPES = { relocations: 4, withoutBytes: 8 }
const SECTION_FLAGS = { writable: 1, loaded: 2, executable: 4 }
const SYMBOL_TYPES = { function: 2, file: 4 }
/** The relocations that add the address at which the program is loaded, on x86-64 and on arm64. */
const RELATIVE_RELOCATIONS = [8, 1027]

export interface ElfSection {
  readonly name: string
  readonly type: number
  readonly flags: number
  readonly address: number
  readonly offset: number
  readonly size: number
  readonly link: number
}

export interface ElfSymbol {
  readonly name: string
  readonly address: number
  /** Whether it is a function with code in this file. */
  readonly isFunction: boolean
  /** The source file of a symbol that is private to it. */
  readonly file: string | undefined
}

/** Reads a word of 64 bits. Addresses and sizes are far below 2^53. */
export const wordIn = (bytes: Buffer, at: number): number =>
  bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * 2 ** 32

/** Reads a string that ends with a NUL. */
export const stringIn = (bytes: Buffer, at: number): string => bytes.toString('utf8', at, bytes.indexOf(0, at))

export class ElfFile {
  readonly entry: number
  readonly sections: readonly ElfSection[]
  readonly #file: FileHandle

  private constructor(file: FileHandle, entry: number, sections: readonly ElfSection[]) {
    this.#file = file
    this.entry = entry
    this.sections = sections
  }

  /**
   * Reads the header and the table of sections.
   * @throws OpaqueProgram for a file that this processor does not run, or RangeError for a damaged one.
   */
  static async read(file: FileHandle): Promise<ElfFile> {
    const header = await readBytes(file, 0, HEADER_BYTES)
    if (!header.subarray(0, IDENTITY.length).equals(IDENTITY) || header.readUInt16LE(18) !== MACHINES[process.arch])
      throw new OpaqueProgram('is no 64-bit program for this processor')
    const count = header.readUInt16LE(60)
    const table = await readBytes(file, wordIn(header, 40), count * SECTION_BYTES)
    const unnamed = Array.from({ length: count }, (_, index) => {
      const at = index * SECTION_BYTES
      return {
        nameAt: table.readUInt32LE(at),
        type: table.readUInt32LE(at + 4),
        flags: table.readUInt32LE(at + 8),
        address: wordIn(table, at + 16),
        offset: wordIn(table, at + 24),
        size: wordIn(table, at + 32),
        link: table.readUInt32LE(at + 40),
      }
    })
    const ofNames = unnamed[header.readUInt16LE(62)]
    if (!ofNames) throw new OpaqueProgram('has no table of sections, so it may be packed; use a build that is not')
    const names = await readBytes(file, ofNames.offset, ofNames.size)
    const sections = unnamed.map(({ nameAt, ...section }) => ({ ...section, name: stringIn(names, nameAt) }))
    return new ElfFile(file, wordIn(header, 24), sections)
  }

  section(name: string): ElfSection | undefined {
    return this.sections.find(section => section.name === name)
  }

  /** Returns the section that has its bytes at this address. */
  sectionAt(address: number): ElfSection | undefined {
    return this.#loaded.find(section => address >= section.address && address < section.address + section.size)
  }

  /** The sections with variables, and with constants that contain addresses. */
  get dataSections(): ElfSection[] {
    return this.#loaded.filter(({ flags }) => flags & SECTION_FLAGS.writable)
  }

  isCode(address: number): boolean {
    return Boolean((this.sectionAt(address)?.flags ?? 0) & SECTION_FLAGS.executable)
  }

  bytesOf({ offset, size }: ElfSection): Promise<Buffer> {
    return readBytes(this.#file, offset, size)
  }

  /** Returns the bytes of a section as they would be if the program were loaded at its own addresses. */
  async relocated(section: ElfSection): Promise<Buffer> {
    const bytes = await this.bytesOf(section)
    for (const relocations of this.#loaded.filter(({ type }) => type === SECTION_TYPES.relocations)) {
      const table = await this.bytesOf(relocations)
      for (let at = 0; at < table.length; at += RELOCATION_BYTES) {
        const place = wordIn(table, at) - section.address
        if (place >= 0 && place + 8 <= bytes.length && RELATIVE_RELOCATIONS.includes(table.readUInt32LE(at + 8)))
          table.copy(bytes, place, at + 16, at + 24)
      }
    }
    return bytes
  }

  /** Returns the symbols of this table; none if the file lacks it. */
  async symbols(name: '.symtab' | '.dynsym'): Promise<ElfSymbol[]> {
    const section = this.section(name)
    const ofNames = section && this.sections[section.link]
    if (!ofNames) return []
    const table = await this.bytesOf(section)
    const names = await this.bytesOf(ofNames)
    const symbols: ElfSymbol[] = []
    let file: string | undefined
    for (let at = 0; at < table.length; at += SYMBOL_BYTES) {
      const name = stringIn(names, table.readUInt32LE(at))
      const info = table.readUInt8(at + 4)
      const type = info & 0xf
      const isPrivate = info >> 4 === 0
      const isInCode = (this.sections[table.readUInt16LE(at + 6)]?.flags ?? 0) & SECTION_FLAGS.executable
      if (type === SYMBOL_TYPES.file) file = name || undefined
      else
        symbols.push({
          name,
          address: wordIn(table, at + 8),
          isFunction: type === SYMBOL_TYPES.function && isInCode !== 0 && wordIn(table, at + 16) > 0,
          file: isPrivate ? file : undefined,
        })
    }
    return symbols
  }

  get #loaded(): ElfSection[] {
    return this.sections.filter(
      ({ flags, type }) => flags & SECTION_FLAGS.loaded && type !== SECTION_TYPES.withoutBytes,
    )
  }
}

async function readBytes(file: FileHandle, offset: number, size: number): Promise<Buffer> {
  if (size > MAX_SECTION_BYTES) throw new OpaqueProgram(`has a table of more than ${MAX_SECTION_BYTES / 2 ** 20} MiB`)
  const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(size), 0, size, offset)
  if (bytesRead < size) throw new RangeError('the file ends too early')
  return buffer
}
