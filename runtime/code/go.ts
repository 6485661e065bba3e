// Reads the functions of a Go executable for failpoints, and the lines of the client's own packages for coverage.
import { basename, dirname } from 'node:path/posix'
import { setImmediate as letOthersRun } from 'node:timers/promises'
import { required } from '../../foundation/required.ts'
import type { CodeLine, ProgramCode, SourceFile } from './code.ts'
import type { ElfFile, ElfSection } from './elf.ts'
import {
  type GoModules,
  isBelow,
  isOwnPackage,
  moduleOf,
  modulesText,
  packageOf,
  parseGoModules,
} from './go-modules.ts'
import { afterReloads } from './go-reloads.ts'
import { type GoFunction, GoTable } from './go-table.ts'

/**
 * Matches the files that count for coverage. Assembly does not, because it may spread one instruction over several
 * lines. Neither does code that protoc or cgo has generated.
 */
const COUNTED_FILE = /(?<!\.(pb|pb\.gw|pulsar|cgo1))\.go$/

/** The linker gives such names to the functions that it makes for types, and to marks that are no code. */
const OF_LINKER = /^(type[:.]|go:|go\.buildid$)/

/**
 * Reads the code of a Go program. `packages` lists further packages that count as its own, and is undefined if no lines
 * are needed.
 * @throws OpaqueProgram
 */
export async function readGoCode(
  elf: ElfFile,
  buildInfo: ElfSection,
  packages: readonly string[] | undefined,
): Promise<ProgramCode> {
  const table = await GoTable.read(elf)
  const compiled = new Set(table.functions.map(({ name }) => name))
  const modules = parseGoModules(modulesText(await elf.bytesOf(buildInfo)))
  return {
    unit: 'line',
    entry: elf.entry,
    functions: table.functions.filter(({ name }) => !OF_LINKER.test(name)),
    inlined: table.names.filter(name => !compiled.has(name)),
    lines: packages ? await ownLines(elf, table, modules, packages) : [],
  }
}

/** Returns the instructions of the client's own packages and of `packages`, each with its file and line. */
async function ownLines(
  elf: ElfFile,
  table: GoTable,
  modules: GoModules,
  packages: readonly string[],
): Promise<CodeLine[]> {
  const text = required(elf.sectionAt(table.functions[0]?.address ?? 0), 'the section of the functions')
  const code = await elf.bytesOf(text)
  const pointIn = (from: number, to: number): number =>
    text.address + afterReloads(code, from - text.address, to - text.address)
  const isOwn = (name: string): boolean => isOwnPackage(modules, name) || packages.some(parent => isBelow(name, parent))
  const own = [...Map.groupBy(table.functions, ({ name }) => packageOf(modules, name))].filter(([name]) => isOwn(name))
  const byFolder = new Map(own.map(([name, functions]) => [folderOf(table, modules, name, functions), name]))
  const files = new Map<string, SourceFile | undefined>()
  const ownFile = (path: string): SourceFile | undefined => {
    const name = byFolder.get(dirname(path))
    return name !== undefined && COUNTED_FILE.test(path) ? sourceFile(modules, name, basename(path)) : undefined
  }
  const lines: CodeLine[] = []
  for (const [, functions] of own) {
    for (const each of functions)
      for (const { address, end, line, file: path } of table.rangesOf(each)) {
        const file = files.getOrInsertComputed(path, ownFile)
        // No reloads are skipped at the start of a function, because that address also stands for the function itself.
        if (file) lines.push({ address: address === each.address ? address : pointIn(address, end), file, line })
      }
    // The loop yields, because this process also serves the ports of its nodes.
    await letOthersRun()
  }
  return lines
}

/**
 * Returns the folder from which a package was built. A function may begin with inlined code of another one, so the
 * majority decides.
 */
function folderOf(table: GoTable, modules: GoModules, name: string, functions: readonly GoFunction[]) {
  const inModule = name === modules.command ? '' : name.slice(moduleOf(modules, name)?.length ?? 0)
  const folders = functions
    .map((each): string => table.rangesOf(each).next().value?.file ?? '')
    .filter(path => path.endsWith('.go'))
    .map(dirname)
    .filter(folder => folder.endsWith(inModule))
  const [first] = [...Map.groupBy(folders, folder => folder).values()].sort((a, b) => b.length - a.length)
  return first?.[0]
}

/** A file of the main module has its path in that module, and any other file begins with its package. */
function sourceFile(modules: GoModules, name: string, file: string): SourceFile {
  const { main } = modules
  const path = `${name}/${file}`
  return { package: name, path: main && moduleOf(modules, name) === main ? path.slice(main.length + 1) : path }
}
