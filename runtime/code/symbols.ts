// Reads the functions of a Rust, C or C++ executable from its symbol table, for coverage and failpoints.

import { setImmediate as letOthersRun } from 'node:timers/promises'
import { demangle_any as demangle } from 'gecko-profiler-demangle'
import { type CodeLine, OpaqueProgram, type ProgramCode, type SourceFile } from './code.ts'
import type { ElfFile } from './elf.ts'
import { plainName } from './names.ts'
import { ownFunctions, type PlacedFunction, type SymbolFunction } from './own-functions.ts'

/** The loop yields to other work after this many symbols. */
const SYMBOLS_AT_ONCE = 2_000
/** The compiler moves the rare branches of a function into such a part, which is never called. */
const COLD_PART = /\.cold(\.\d+)?$/
/** The symbols of Rust, in its mangling v0 and in the older one, which ends with a hash. */
const RUST_SYMBOL = /^_R[A-Z]|^_ZN.*17h[\da-f]{16}E/

/**
 * Reads the code of a program from its symbols. `packages` lists further crates or namespaces that count as its own,
 * and is undefined if no lines are needed.
 * @throws OpaqueProgram
 */
export async function readSymbolCode(
  elf: ElfFile,
  { path, name, packages }: { path: string; name: string; packages: readonly string[] | undefined },
): Promise<ProgramCode> {
  const symbols = (await elf.symbols('.symtab')).filter(each => each.isFunction && !COLD_PART.test(each.name))
  if (symbols.length === 0)
    throw new OpaqueProgram('is no Go program and has no symbols; use a build that is not stripped')
  const functions: SymbolFunction[] = []
  for (const [index, { name: mangled, address, file }] of symbols.entries()) {
    const name = demangled(mangled)
    const scopes = plainName(name).split('::').slice(0, -1)
    functions.push({ name, address, file, scopes, isRust: RUST_SYMBOL.test(mangled) })
    if (index % SYMBOLS_AT_ONCE === 0) await letOthersRun()
  }
  const lines = packages ? firstLines(await ownFunctions(elf, path, functions, packages), name) : []
  return { unit: 'function', entry: elf.entry, functions, inlined: [], lines }
}

/**
 * Returns the readable name of a symbol. If the demangler cannot read a name, it only drops the first underscore, so
 * the symbol is kept then.
 */
function demangled(symbol: string): string {
  const name = demangle(symbol)
  return symbol.endsWith(name) ? symbol : name
}

/**
 * Returns the first line of each function. Without debug information, the file is named after the function's package,
 * and the functions in it are numbered in place of lines.
 */
function firstLines(functions: readonly PlacedFunction[], program: string): CodeLine[] {
  const files = new Map<string, SourceFile & { count: number }>()
  return functions.map(({ address, scopes, isRust, file: symbolFile, place }) => {
    const modules = scopes.slice(0, 2).filter(scope => /^[a-z]\w*$/.test(scope))
    const name = modules.join('::') || (place?.path.split('/').at(-2) ?? program)
    const path = place?.path ?? (!isRust && symbolFile ? symbolFile : name)
    const file = files.getOrInsertComputed(path, () => ({ path, package: name, count: 0 }))
    return { address, file, line: place?.line ?? ++file.count }
  })
}
