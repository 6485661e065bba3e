// Reads the functions of a Rust, C or C++ executable from its symbol table, for coverage and failpoints.

import { setImmediate as letOthersRun } from 'node:timers/promises'
import { demangle_any as demangle } from 'gecko-profiler-demangle'
import { required } from '../../foundation/required.ts'
import { type CodeFunction, type CodeLine, OpaqueProgram, type ProgramCode, type SourceFile } from './code.ts'
import type { ElfFile, ElfSymbol } from './elf.ts'
import { plainName } from './names.ts'
import { findSourceLines } from './source-lines.ts'

/** The loop yields to other work after this many symbols. */
const SYMBOLS_AT_ONCE = 2_000
/** The compiler moves the rare branches of a function into such a part, which is never called. */
const COLD_PART = /\.cold(\.\d+)?$/
/** The namespaces of the usual libraries of C++, and the names that are reserved for the language. */
const OF_C = /^(_|std$|boost$|operator (new|delete)\b)/
/** The crates of Rust's own library, and the built-in types, whose methods have no crate in their names. */
const OF_RUST =
  /^(std|std_detect|core|alloc|compiler_builtins|panic_\w+|gimli|addr2line|object|memchr|adler2?|[uif]\d+|[ui]size|str|char|bool)$/
/**
 * A panic names its file, so a Rust program has the folder of nearly each crate that Cargo has downloaded. The crates
 * that Rust's own library uses are in /cargo/registry/HASH, or with older compilers in /rust/deps.
 */
const DOWNLOADED_CRATE = /\/(?:registry\/(?:src\/)?[^/\0]+|rust\/deps)\/([\w-]+?)-\d+\.\d+\.\d+/g

interface SymbolFunction extends CodeFunction, Pick<ElfSymbol, 'file'> {
  /** The parts of its plain name before the last, such as a crate, its modules and a type. */
  readonly scopes: readonly string[]
}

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
    functions.push({ name, address, file, scopes: plainName(name).split('::').slice(0, -1) })
    if (index % SYMBOLS_AT_ONCE === 0) await letOthersRun()
  }
  const isRust = symbols.some(each => /rust_(eh_personality|begin_unwind)/.test(each.name))
  const isOwn = packages && (isRust ? await ownCrateTest(elf, functions, packages) : ownNameTest(packages))
  const own = isOwn ? functions.filter(isOwn) : []
  const lines = await firstLines(own, { path, name, isRust, hasLines: elf.section('.debug_line') !== undefined })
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

/** Returns the test of whether a C or C++ function is the client's own, and not of a standard library. */
const ownNameTest =
  (packages: readonly string[]) =>
  ({ name, scopes: [first = name] }: SymbolFunction): boolean =>
    packages.includes(first) || !OF_C.test(first)

/**
 * Returns the test of whether a function is the client's own. Its crate must neither come with Rust nor have been
 * downloaded, unless it is named after the program.
 */
async function ownCrateTest(elf: ElfFile, functions: readonly SymbolFunction[], packages: readonly string[]) {
  const constants = elf.section('.rodata')
  const text = constants ? (await elf.bytesOf(constants)).toString('latin1') : ''
  const downloaded = new Set(
    text.matchAll(DOWNLOADED_CRATE).map(([, crate]) => required(crate, 'the name of a crate').replaceAll('-', '_')),
  )
  const main = functions.find(({ name }) => /^\w+::main$/.test(name))?.scopes[0]
  return ({ scopes: [crate = ''] }: SymbolFunction): boolean =>
    packages.includes(crate) ||
    crate === main ||
    crate.startsWith(`${main}_`) ||
    (/^[a-z]\w+$/.test(crate) && !downloaded.has(crate) && !OF_RUST.test(crate))
}

/**
 * Returns the first line of each function. Without debug information, the file is named after the function's package,
 * and the functions in it are numbered in place of lines.
 */
async function firstLines(
  functions: readonly SymbolFunction[],
  program: { path: string; name: string; isRust: boolean; hasLines: boolean },
): Promise<CodeLine[]> {
  const addresses = functions.map(({ address }) => address)
  const places = program.hasLines && addresses.length > 0 ? await findSourceLines(program.path, addresses) : []
  const files = new Map<string, SourceFile & { count: number }>()
  return functions.flatMap(({ address, scopes, file: symbolFile }, index) => {
    const place = places[index]
    if (place?.isOfSystem) return []
    const modules = scopes.slice(0, 2).filter(scope => /^[a-z]\w*$/.test(scope))
    const name = modules.join('::') || (place?.path.split('/').at(-2) ?? program.name)
    const path = place?.path ?? (!program.isRust && symbolFile ? symbolFile : name)
    const file = files.getOrInsertComputed(path, () => ({ path, package: name, count: 0 }))
    return { address, file, line: place?.line ?? ++file.count }
  })
}
