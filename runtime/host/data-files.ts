// Lists and copies the data files of a node, for wipes and disk faults. They are in the node's folder, and in a
// container also at further *data paths* (ADR 27). Other nodes use the `sharedPaths` too.
import {
  accessSync,
  type BigIntStats,
  chmodSync,
  constants,
  copyFileSync,
  existsSync,
  lchownSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  symlinkSync,
} from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'
import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import { WIPE_FILE } from '../../api/control/wipe.ts'

export type DataPaths = Pick<SidecarConfig, 'dataPaths' | 'sharedPaths'>

export const liesIn = (path: string, folder: string): boolean => `${path}/`.startsWith(`${folder}/`)
export const fileStatsOf = (path: string) => lstatSync(path, { bigint: true, throwIfNoEntry: false })

/** Resolves the symbolic links in a path that need not exist, because the client may create its folder only later. */
const withoutLinks = (path: string): string =>
  existsSync(path) ? realpathSync(path) : join(withoutLinks(dirname(path)), basename(path))

/** Returns the paths without symbolic links, the innermost first. */
export const dataRoots = ({ dataPaths = [], sharedPaths = [] }: DataPaths): string[] =>
  [...new Set([...dataPaths, ...sharedPaths].map(withoutLinks))].sort().reverse()

/**
 * Lists each file and folder at those paths once, a folder before its content. It leaves out what other nodes share.
 */
export function* ownDataFiles({ dataPaths, sharedPaths }: DataPaths): Generator<[path: string, BigIntStats]> {
  const all = dataRoots({ dataPaths, sharedPaths })
  for (const root of dataRoots({ dataPaths }).reverse()) yield* filesAt('/', root, all)
}

/**
 * Lists the path and all below it that the node may see, relative to `base` unless the path is absolute. Symbolic links
 * are not followed: they may lead out of the testnet's folder.
 */
export function* filesAt(base: string, path = '.', skipped = [WIPE_FILE]): Generator<[path: string, BigIntStats]> {
  const file = resolve(base, path)
  const stats = fileStatsOf(file)
  if (stats) yield [path, stats]
  if (!stats?.isDirectory() || !allowsAccess(file, constants.R_OK | constants.X_OK)) return
  for (const name of readdirSync(file).sort())
    if (!name.startsWith(HOST_FOLDER) && !skipped.includes(join(path, name)))
      yield* filesAt(base, join(path, name), skipped)
}

/**
 * Returns whether this process has that access. A volume may have a `lost+found` of root, and a client may make a file
 * read-only.
 */
export function allowsAccess(path: string, mode: number): boolean {
  try {
    accessSync(path, mode)
    return true
  } catch {
    return false
  }
}

/**
 * Copies a file, a link, or a folder without its content. Root keeps the owner, because the client may run as
 * another user.
 */
export function copyEntry(from: string, to: string): void {
  const stats = lstatSync(from)
  mkdirSync(stats.isDirectory() ? to : dirname(to), { recursive: true })
  if (stats.isDirectory()) chmodSync(to, stats.mode | 0o700)
  else if (stats.isSymbolicLink()) symlinkSync(readlinkSync(from), to)
  else if (stats.isFile() && allowsAccess(from, constants.R_OK)) copyFileSync(from, to)
  else return
  if (process.getuid?.() === 0) lchownSync(to, stats.uid, stats.gid)
}
