// Wipes the data paths of a container. Keys and the genesis are stored there too, so a wipe cannot simply delete them.
// It restores a copy that was made before the node's first start.

import {
  type BigIntStats,
  constants,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { HOST_FOLDER, PORTABLE_HOST_FILES } from '../../api/configs/host-folder.ts'
import { processTree } from '../../foundation/process/process-usage.ts'
import { required } from '../../foundation/required.ts'
import {
  allowsAccess,
  copyEntry,
  type DataPaths,
  dataRoots,
  fileStatsOf,
  filesAt,
  liesIn,
  ownDataFiles,
} from './data-files.ts'
import { NOT_CLIENT_DATA, readWatch } from './shadows.ts'

type Place = DataPaths & { readonly dataDir: string }

/**
 * The limit on the copy, which delays the first start. Each file counts as at least a ten-thousandth of it, which also
 * limits their number.
 */
const MAX_COPIED_BYTES = 2 ** 30

const copyFolderOf = ({ dataDir }: Place): string => join(dataDir, HOST_FOLDER, PORTABLE_HOST_FILES.initialData)
/** The modification time of this file is the time of the copy. If no copy could be made, it contains the reason. */
const noteFileOf = ({ dataDir }: Place): string => join(dataDir, HOST_FOLDER, PORTABLE_HOST_FILES.initialNote)
export const hasInitialData = (place: Place): boolean => fileStatsOf(noteFileOf(place)) !== undefined

/** Copies the data paths, unless an earlier start has done so. */
export function saveInitialData(place: Place): void {
  if (!place.dataPaths || hasInitialData(place)) return
  rmSync(copyFolderOf(place), { recursive: true, force: true })
  mkdirSync(copyFolderOf(place), { recursive: true })
  const files = [...ownDataFiles(place)]
  const bytes = files.reduce((sum, [, { size }]) => sum + Math.max(Number(size), MAX_COPIED_BYTES / 10_000), 0)
  const fits = bytes <= MAX_COPIED_BYTES
  if (fits) for (const [path] of files) copyEntry(path, join(copyFolderOf(place), path))
  writeFileSync(
    noteFileOf(place),
    fits ? '' : 'the node began with more than 1 GiB or 10,000 files; mount some read-only',
  )
}

/** Returns the files that have changed since the copy. The others need no wipe, and may be read-only. */
function changedAmong(files: Iterable<[string, BigIntStats]>, place: Place) {
  const savedAt = fileStatsOf(noteFileOf(place))?.mtimeNs ?? Infinity
  // In a restored testnet all files are newer than the copy, also those that the node cannot have changed.
  const isWritable = (path: string): boolean => [path, dirname(path)].some(each => allowsAccess(each, constants.W_OK))
  return [...files].filter(([path, { ctimeNs }]) => ctimeNs >= savedAt && isWritable(path))
}

/** Restores the copy. Each of `keep` spares the files and folders whose paths end with it, below a data path. */
export function restoreInitialData(place: Place, keep: readonly string[]): void {
  if (!hasInitialData(place)) return
  const roots = dataRoots(place)
  const rootOf = (path: string) =>
    required(
      roots.find(root => liesIn(path, root)),
      'the data path of',
      path,
    )
  const isKept = (path: string): boolean =>
    liesIn(path, place.dataDir) || keep.some(kept => `${path}/`.includes(`/${kept}/`, rootOf(path).lastIndexOf('/')))
  for (const [path, stats] of changedAmong(ownDataFiles(place), place).reverse()) {
    const copy = join(copyFolderOf(place), path)
    if (isKept(path) || (stats.isDirectory() && (fileStatsOf(copy) || readdirSync(path).length > 0))) continue
    if (roots.includes(path) && fileStatsOf(copy)) writeFileSync(path, readFileSync(copy))
    else if (stats.isDirectory()) removeUnlessMounted(path)
    else rmSync(path)
  }
  // Only the present data paths are restored, because the node may now run an image that lacks some copied volumes.
  for (const root of roots.toReversed())
    for (const [path] of filesAt(copyFolderOf(place), root.slice(1)))
      if (!fileStatsOf(`/${path}`)) copyEntry(join(copyFolderOf(place), path), `/${path}`)
}

/** A volume inside another one may lie on the same device, so only the kernel's refusal shows that it is mounted. */
function removeUnlessMounted(emptyFolder: string): void {
  try {
    rmdirSync(emptyFolder)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EBUSY') throw error
  }
}

/**
 * Returns why a wipe would not remove the node's chain, with the fix, or undefined if it would. `pids` are the node's
 * processes, if it runs.
 */
export function whyWipeMisses(place: Place, pids: readonly number[]): string | undefined {
  if (!hasInitialData(place)) return undefined
  const own = [...ownDataFiles(place), ...filesAt('/', place.dataDir)]
  const roots = [place.dataDir, ...dataRoots({ dataPaths: place.dataPaths })]
  const written = [...processTree(pids).flatMap(filesWrittenBy), readWatch(place.dataDir, 0)?.wroteOutside]
  const missed = written.find(path => path && !roots.some(root => liesIn(path, root)))
  const fix = 'name the folder that only this node writes in `client.dataPaths` or `containers.dataPaths`'
  if (missed) return `the node writes to ${missed}, which a wipe does not cover; ${fix}`
  if (!changedAmong(own, place).some(([, stats]) => stats.isFile()))
    return `the node has written nothing that a wipe covers; ${fix}`
  return readFileSync(noteFileOf(place), 'utf8') || undefined
}

/** Returns the files that a process has open for writing, besides its output. */
const filesWrittenBy = (pid: number): string[] =>
  globSync(`/proc/${pid}/fd/*`).flatMap(link => {
    try {
      const path = readlinkSync(link)
      const isWritten =
        Number(required(fileStatsOf(link), 'the descriptor', link).mode) & constants.S_IWUSR && statSync(path).isFile()
      return isWritten && !/\/[12]$/.test(link) && !NOT_CLIENT_DATA.test(path) ? path : []
    } catch {
      // It is a socket or a deleted file, or was closed meanwhile.
      return []
    }
  })
