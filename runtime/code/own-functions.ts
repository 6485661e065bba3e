// Decides which functions of a Rust, C or C++ program are the client's own, and not of a library or a dependency.

import { required } from '../../foundation/required.ts'
import type { CodeFunction } from './code.ts'
import type { ElfFile, ElfSymbol } from './elf.ts'
import { findSourceLines, type SourcePlace } from './source-lines.ts'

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

export interface SymbolFunction extends CodeFunction, Pick<ElfSymbol, 'file'> {
  /** The parts of its plain name before the last, such as a crate, its modules and a type. */
  readonly scopes: readonly string[]
  readonly isRust: boolean
}

/** `place` is undefined if the program has no debug information, or `addr2line` has not answered. */
export type PlacedFunction = SymbolFunction & { readonly place: SourcePlace | undefined }

/** Returns the crate or the namespace of a function, or its name if it has none. */
const rootOf = ({ name, scopes: [root = name] }: SymbolFunction): string => root

const isRustMain = ({ name, isRust }: SymbolFunction): boolean => isRust && /^\w+::main$/.test(name)

/** Tells whether a crate is `family` itself, or one such as `family_storage`. */
const isOfFamily = (crate: string, family: string): boolean => crate === family || crate.startsWith(`${family}_`)

/**
 * Returns the client's own functions in the program at `path`. The crates and namespaces in `packages` always count,
 * and so do the crates that are named after the program. If `main` is written in Rust, all C and C++ is a dependency.
 */
export async function ownFunctions(
  elf: ElfFile,
  path: string,
  functions: readonly SymbolFunction[],
  packages: readonly string[],
): Promise<PlacedFunction[]> {
  const main = functions.find(isRustMain)?.scopes[0]
  const { crates, repositories } = await downloadsIn(functions.some(({ isRust }) => isRust) ? elf : undefined)
  const isNamed = (root: string): boolean => packages.includes(root) || (main !== undefined && isOfFamily(root, main))
  const candidates = functions.filter(each => {
    const root = rootOf(each)
    if (isNamed(root)) return true
    if (!each.isRust) return main === undefined && !OF_C.test(root)
    return /^[a-z]\w+$/.test(root) && !OF_RUST.test(root) && !crates.has(root)
  })
  const addresses = candidates.map(({ address }) => address)
  const places = elf.section('.debug_line') && addresses.length > 0 ? await findSourceLines(path, addresses) : []
  const placed = candidates.map((each, index) => ({ ...each, place: places[index] }))
  // After `cargo install --git`, the client itself is in a download. Its file shows that, or else its name may.
  const ownDownload = placed.find(isRustMain)?.place?.download
  const others = [...repositories].filter(repository => !main?.startsWith(repository))
  const isDependency = (each: PlacedFunction): boolean =>
    each.place
      ? each.place.download !== undefined && each.place.download !== ownDownload
      : each.isRust && others.some(repository => isOfFamily(rootOf(each), repository))
  return placed.filter(each => !each.place?.isOfSystem && (isNamed(rootOf(each)) || !isDependency(each)))
}

/** Returns what Cargo has downloaded, as far as the paths in the program's constants tell. Dashes become `_`. */
async function downloadsIn(elf: ElfFile | undefined) {
  const constants = elf?.section('.rodata')
  const text = elf && constants ? (await elf.bytesOf(constants)).toString('latin1') : ''
  const namesIn = (pattern: RegExp): Set<string> =>
    new Set(text.matchAll(pattern).map(([, name]) => required(name, 'the name of a crate').replaceAll('-', '_')))
  return { crates: namesIn(DOWNLOADED_CRATE), repositories: namesIn(CHECKED_OUT_REPOSITORY) }
}
