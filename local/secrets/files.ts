// Reads the secrets in the files that programs get: those that a command names, that are mounted, or that a setup has
// made. Nothing here throws, because a file that Trellis cannot read must not keep a testnet from running.

import { readdirSync, readFileSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { basename, join, resolve } from 'node:path'
import { HEAD_BYTES, kindOfHead } from '../../api/parsing/file-kind.ts'
import type { IsSettings } from '../../foundation/secrets/secret-fields.ts'
import { secretsOfFile, secretsOfValue } from '../../foundation/secrets/secret-values.ts'

/** A larger file is a program or the data of a chain. */
export const MAX_SECRET_FILE_BYTES = 1_024 ** 2
/** Trellis looks at this many entries of one folder, and reads this many bytes below each path that is named. */
export const MAX_READ = { entries: 2_000, bytes: 4 * 1_024 ** 2 }
/** Below each path that is named, Trellis looks at this many entries in all. */
const MAX_LISTED_ENTRIES = 10 * MAX_READ.entries
/** These folders belong to the system, or are too general to have been made for a testnet. */
const SYSTEM_PATH =
  /^\/(?:$|(?:tmp|home|Users|root|var|etc|run|opt|mnt|srv)$|(?:proc|sys|dev(?!\/shm\/)|usr(?!\/(?:local|src)\/.)|s?bin|lib(?:64)?)(?:\/|$))/
/** A project's folder also has Trellis' own inputs and outputs, whose sentences every report repeats. */
const OWN_KINDS: ReadonlySet<string | undefined> = new Set([
  'testnet',
  'experiment',
  'preset',
  'compose',
  'workflow',
  'record',
  'journal',
  'verdict',
  'suite-result',
  'search-result',
  'search',
  'report',
  'junit',
  'lcov',
])
/** Within a folder, these hold other people's code, or what a client has logged or stored. */
const SKIPPED =
  /^(?:node_modules|\.git|\.setup\.json|package(?:-lock)?\.json|LOG(?:\.old)?|OPTIONS-\d+|addrbook\.json|chaindata|.*\.(?:log|db|wal))$/
/** This finds the paths in a word such as `--key=./a.key`, or in a line for a shell. */
const PATH_IN_WORD = /(?<![^\s"'=,:(<@])(?:\.\.?)?\/(?!\/)[^\s"',;:)|&<>]+/g

export interface GivenFile {
  readonly path: string
  readonly content: Buffer
}

/** Whether a file in a folder may be one that the user or a generator has put there. */
export const isWorthReading = (path: string): boolean => !path.split('/').some(name => SKIPPED.test(name))

/** Returns the small files at these paths or below them. With `until`, it leaves out those that were written later. */
export const readFiles = (paths: Iterable<string>, until = Number.POSITIVE_INFINITY): GivenFile[] =>
  [...new Set(paths)]
    .filter(path => !SYSTEM_PATH.test(path) && path !== homedir())
    .flatMap(path => readBelow(path, until))

/** Reads the smallest files first, because keys are small, and the data of a chain beside them must not use up the bound. */
function readBelow(root: string, until: number): GivenFile[] {
  const files: GivenFile[] = []
  let bytes = 0
  for (const { path, size } of listBelow(root, until).sort((a, b) => a.size - b.size)) {
    bytes += size
    if (size > MAX_SECRET_FILE_BYTES || bytes > MAX_READ.bytes) break
    try {
      const content = readFileSync(path)
      if (!OWN_KINDS.has(kindOfHead(content.subarray(0, HEAD_BYTES))?.id)) files.push({ path, content })
    } catch {
      // The file is unreadable, and so it is for the program.
    }
  }
  return files
}

/** Lists the files level by level. No folder gives more than a share of the entries, so that a large one hides no other. */
function listBelow(root: string, until: number): { readonly path: string; readonly size: number }[] {
  const files = []
  const queue = [root]
  for (const path of queue) {
    try {
      const stats = statSync(path)
      if (stats.isFile() && stats.mtimeMs <= until) files.push({ path, size: stats.size })
      if (!stats.isDirectory()) continue
      const names = readdirSync(path).filter(isWorthReading)
      // This is the folder of a run.
      if (names.includes('verdict.json')) continue
      const room = Math.min(MAX_READ.entries, MAX_LISTED_ENTRIES - queue.length)
      queue.push(...names.slice(0, room).map(name => join(path, name)))
    } catch {
      // The file is missing, and so it is for the program.
    }
  }
  return files
}

/** Returns the paths that the texts of plain data name, such as its commands and variables. */
export function pathsIn(data: unknown, folder: string): string[] {
  if (typeof data === 'object' && data !== null) return Object.values(data).flatMap(inner => pathsIn(inner, folder))
  if (typeof data !== 'string' || !data.includes('/') || data.includes('\n')) return []
  // A path that is a whole word may have spaces.
  const whole = /^(?:-[\w.-]+=)?((?:\.\.?)?\/.*)$/.exec(data)?.[1]
  return [...(whole ? [whole] : []), ...(data.match(PATH_IN_WORD) ?? [])].flatMap(path =>
    // With a placeholder, each node has its own file in that folder.
    path.includes('{') ? resolve(folder, path.replace(/\/[^/]*\{.*/, '/')) : resolve(folder, path),
  )
}

/**
 * Returns the secrets in the files. A value that a settings file has too is public, such as a key in the genesis,
 * unless another file has nothing else.
 */
export function secretsOfFiles(files: readonly GivenFile[], isSettings: IsSettings): string[] {
  const { settings = [], others = [] } = Object.groupBy(files, ({ path }) => (isSettings(path) ? 'settings' : 'others'))
  if (others.length === 0) return []
  const published = new Set(settings.flatMap(({ content }) => secretsOfValue(content.toString())))
  return others.flatMap(({ path, content }) =>
    secretsOfFile(basename(path), content).filter(
      secret => !published.has(secret) || content.toString().trim() === secret,
    ),
  )
}
