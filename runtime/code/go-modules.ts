// Decides which packages of a Go program are the client's own code and not its dependencies, so that coverage counts
// only those. Source of the format: Go's debug/buildinfo and runtime/debug. Pure.
import { required } from '../../foundation/required.ts'
import { VarintReader } from './go-table.ts'

/** Two strings follow a header of this size: the version of Go, and the modules. */
const HEADER_BYTES = 32
/** A marker of this size stands before and after the modules. */
const MARKER_BYTES = 16
/** At these hosts, the next part of a path names the team. */
const SHARED_HOSTS = /^(github\.com|gitlab\.com|bitbucket\.org|codeberg\.org|gopkg\.in|golang\.org)\//

export interface GoModules {
  /** The import path of the package `main`. */
  readonly command: string
  /** The module with that package; absent for a program that was built without modules. */
  readonly main: string | undefined
  readonly all: readonly string[]
  /** The modules that were built from a folder, or replaced by a fork of the client's team. */
  readonly changed: ReadonlySet<string>
}

/** Returns the text that `go version -m` prints, from the section `.go.buildinfo`. */
export function modulesText(section: Buffer): string {
  const reader = new VarintReader(section, HEADER_BYTES)
  const versionBytes = reader.next()
  reader.at += versionBytes
  const length = reader.next()
  return section.toString('utf8', reader.at + MARKER_BYTES, reader.at + length - MARKER_BYTES)
}

/** Returns the owner in an import path: `github.com/team` at a shared host, and otherwise the host alone. */
const teamOf = (path: string): string => path.split('/', SHARED_HOSTS.test(path) ? 2 : 1).join('/')

/** Parses the text that `modulesText` returns. */
export function parseGoModules(text: string): GoModules {
  const rows = text.split('\n').map(line => line.split('\t'))
  const command = rows.find(([kind]) => kind === 'path')?.[1] ?? 'main'
  const all: string[] = []
  const changed = new Set<string>()
  for (const [kind, path = '', version] of rows) {
    if (kind === 'mod' || kind === 'dep') all.push(path)
    // A row with `=>` replaces the module in the row before.
    const isFork = kind === '=>' && teamOf(path) === teamOf(command)
    const lastModule = all.at(-1)
    if (lastModule !== undefined && (isFork || version === '(devel)')) changed.add(lastModule)
  }
  return { command, main: rows.find(([kind]) => kind === 'mod')?.[1], all, changed }
}

/** Whether the package is of the team that wrote the program, or in a module that this team has changed. */
export const isOwnPackage = (modules: GoModules, name: string): boolean =>
  (teamOf(name) === teamOf(modules.command) && !name.includes('/vendor/')) ||
  modules.changed.has(moduleOf(modules, name) ?? '')

/** Whether the package is this one or lies below it. */
export const isBelow = (name: string, parent: string): boolean => name === parent || name.startsWith(`${parent}/`)

/** Returns the module that has the package; undefined for the standard library. */
export const moduleOf = ({ all }: GoModules, name: string): string | undefined =>
  all.filter(module => isBelow(name, module)).sort((a, b) => b.length - a.length)[0]

/** Returns the import path in the name of a function. The linker escapes the dots in its last part. */
export function packageOf({ command }: GoModules, functionName: string): string {
  const match = /^(?:[^[(]*\/)?[^.]*/.exec(functionName)
  const name = required(match, 'the package of', functionName)[0].replaceAll('%2e', '.')
  return name === 'main' ? command : name
}
