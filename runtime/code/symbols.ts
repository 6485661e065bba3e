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
/** Cargo names the folder of a git dependency after its repository, whose crates usually begin with that name. */
const CHECKED_OUT_REPOSITORY = /\/git\/checkouts\/([\w-]+)-[\da-f]{16}\//g
/** The symbols of Rust, in its mangling v0 and in the older one, which ends with a hash. */
const RUST_SYMBOL = /^_R[A-Z]|^_ZN.*17h[\da-f]{16}E/

interface SymbolFunction extends CodeFunction, Pick<ElfSymbol, 'file'> {
  /** The parts of its plain name before the last, such as a crate, its modules and a type. */
  readonly scopes: readonly string[]
  readonly isRust: boolean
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
    const scopes = plainName(name).split('::').slice(0, -1)
    functions.push({ name, address, file, scopes, isRust: RUST_SYMBOL.test(mangled) })
    if (index % SYMBOLS_AT_ONCE === 0) await letOthersRun()
  }
  const test = packages && (await ownCodeTest(elf, functions, packages))
  const program = { path, name, hasLines: elf.section('.debug_line') !== undefined }
  const lines = test ? await firstLines(functions.filter(test.mayBeOwn), program, test.isNamed) : []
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
 * Returns the tests of whether a function is the client's own. It `isNamed` if the user lists its crate or namespace, or
 * if its crate is named after the program. Any other function `mayBeOwn` unless it is of a standard library or of a
 * downloaded crate. In a program whose `main` is written in Rust, all C and C++ comes from dependencies.
 */
async function ownCodeTest(elf: ElfFile, functions: readonly SymbolFunction[], packages: readonly string[]) {
  const main = functions.find(({ name, isRust }) => isRust && /^\w+::main$/.test(name))?.scopes[0]
  const isDownloaded = functions.some(({ isRust }) => isRust) ? await downloadedCrateTest(elf) : () => false
  const isNamed = ({ name, scopes: [first = name] }: SymbolFunction): boolean =>
    packages.includes(first) || (main !== undefined && isOfFamily(first, main))
  const mayBeOwn = (each: SymbolFunction): boolean => {
    const [first = each.name] = each.scopes
    if (isNamed(each)) return true
    if (!each.isRust) return main === undefined && !OF_C.test(first)
    return each.scopes.length > 0 && /^[a-z]\w+$/.test(first) && !OF_RUST.test(first) && !isDownloaded(first)
  }
  return { isNamed, mayBeOwn }
}

/** Tells whether a crate is `family` itself, or one such as `family_storage`. */
const isOfFamily = (crate: string, family: string): boolean => crate === family || crate.startsWith(`${family}_`)

/** Returns the test of whether Cargo has downloaded a crate, as far as the paths in the program's constants tell. */
async function downloadedCrateTest(elf: ElfFile): Promise<(crate: string) => boolean> {
  const constants = elf.section('.rodata')
  const text = constants ? (await elf.bytesOf(constants)).toString('latin1') : ''
  const namesIn = (pattern: RegExp): Set<string> =>
    new Set(text.matchAll(pattern).map(([, name]) => required(name, 'the name of a crate').replaceAll('-', '_')))
  const crates = namesIn(DOWNLOADED_CRATE)
  const repositories = [...namesIn(CHECKED_OUT_REPOSITORY)]
  return crate => crates.has(crate) || repositories.some(repository => isOfFamily(crate, repository))
}

/**
 * Returns the first line of each function. Without debug information, the file is named after the function's package,
 * and the functions in it are numbered in place of lines. It leaves out the functions whose file shows that they are
 * not the client's own.
 */
async function firstLines(
  functions: readonly SymbolFunction[],
  program: { path: string; name: string; hasLines: boolean },
  isNamed: (each: SymbolFunction) => boolean,
): Promise<CodeLine[]> {
  const addresses = functions.map(({ address }) => address)
  const places = program.hasLines && addresses.length > 0 ? await findSourceLines(program.path, addresses) : []
  const files = new Map<string, SourceFile & { count: number }>()
  return functions.flatMap((each, index) => {
    const { address, scopes, isRust, file: symbolFile } = each
    const place = places[index]
    if (place?.isOfSystem || (place?.isDownloaded && !isNamed(each))) return []
    const modules = scopes.slice(0, 2).filter(scope => /^[a-z]\w*$/.test(scope))
    const name = modules.join('::') || (place?.path.split('/').at(-2) ?? program.name)
    const path = place?.path ?? (!isRust && symbolFile ? symbolFile : name)
    const file = files.getOrInsertComputed(path, () => ({ path, package: name, count: 0 }))
    return { address, file, line: place?.line ?? ++file.count }
  })
}
