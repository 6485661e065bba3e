// Reads the code of an executable file.
import type { FileHandle } from 'node:fs/promises'
import { OpaqueProgram, type ProgramCode } from './code.ts'
import { ElfFile } from './elf.ts'
import { readGoCode } from './go.ts'

/**
 * A program with one of these symbols runs code in another language. Its own functions say nothing about the client.
 */
const INTERPRETERS: ReadonlyMap<string, string> = new Map([
  ['napi_create_function', 'JavaScript'],
  ['JLI_Launch', 'Java'],
  ['Py_BytesMain', 'Python'],
  ['erl_start', 'Erlang'],
])

/**
 * Returns the functions of a program. With `packages` it also returns the lines of its own code and of these further
 * packages. `name` is that of its file.
 * @throws OpaqueProgram with the reason and the fix
 */
export async function readProgramCode(
  file: FileHandle,
  name: string,
  packages: readonly string[] | undefined,
): Promise<ProgramCode> {
  try {
    const elf = await ElfFile.read(file)
    const buildInfo = elf.section('.go.buildinfo')
    if (buildInfo) return await readGoCode(elf, buildInfo, packages)
    const [language] = (await elf.symbols('.dynsym')).flatMap(symbol => INTERPRETERS.get(symbol.name) ?? [])
    if (language) throw new OpaqueProgram(`runs ${language}; Trellis sees only inside Go, Rust, C and C++`)
    const { readSymbolCode } = await import('./symbols.ts')
    return await readSymbolCode(elf, { path: `/proc/${process.pid}/fd/${file.fd}`, name, packages })
  } catch (error) {
    throw error instanceof RangeError ? new OpaqueProgram(`has a damaged table: ${error.message}`) : error
  }
}
