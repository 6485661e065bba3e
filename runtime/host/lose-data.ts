// Simulates a power loss or damage in the files of a node whose processes are dead or stopped. For a power loss, the
// tracer must have *watched* the node's writes. It then has a *shadow* of each file with unsynced changes, which says
// what a real disk would have of that file (shadows.ts).
import {
  type BigIntStats,
  chmodSync,
  closeSync,
  constants,
  ftruncateSync,
  openSync,
  readSync,
  realpathSync,
  statSync,
  writeSync,
} from 'node:fs'
import { basename, join, matchesGlob, relative, resolve } from 'node:path'
import {
  damagedOffset,
  type FileLoss,
  type FolderModel,
  type LostData,
  MAX_NAMED_FILES,
  MAX_UNSYNCED_FILES,
} from '../../api/control/host-faults.ts'
import { type Rng, seededRng } from '../../foundation/math/random.ts'
import { chooseLostChanges, entriesBefore, type FormerEntry } from './crash-model.ts'
import { allowsAccess, type DataPaths, dataRoots, filesAt, liesIn, ownDataFiles } from './data-files.ts'
import { readFolderChanges, restoreEntries } from './folder-changes.ts'
import { forgetUnsynced, readWatch, settleWatch, shadowOf, watchFolderOf, writeBack } from './shadows.ts'

/**
 * Applies a power loss or damage to the node's files, and returns what was lost. Returns undefined for a power loss of
 * a node whose writes were not watched.
 * @throws The system's error for a file.
 */
export function applyFileLoss(
  dataDir: string,
  loss: FileLoss,
  now: number,
  paths: DataPaths = {},
): LostData | undefined {
  if (loss.kind === 'damage') return damageFiles(realpathSync(dataDir), paths, loss)
  const watch = readWatch(dataDir, now)
  if (!watch) return undefined
  const rng = loss.torn && seededRng(`${dataDir} ${now}`)
  // A tracer is *blind* if it has lost track of the writes. Nothing is dropped then, because it may have been killed
  // before it had deleted all its shadows.
  const lost =
    watch.blind === undefined
      ? losePower(realpathSync(dataDir), dataRoots(paths), loss.folders ?? 'ordered', rng)
      : { bytes: 0, files: [] }
  // A later power loss of the node, while it is still down, finds nothing more to drop.
  settleWatch(dataDir)
  return { ...lost, ...watch }
}

/** Takes back the unsynced writes and folder changes. With `rng`, a random part of them survives. */
function losePower(dataDir: string, roots: string[], model: FolderModel, rng: Rng | undefined): LostData {
  const { changes, keptInodes, hasOverflowed } = readFolderChanges(dataDir, model)
  const present = [...filesAt(dataDir), ...ownDataFiles({ dataPaths: roots })]
  const devices = new Map(present.map(([, { ino, dev }]) => [ino, dev]))
  if (present.some(([, { ino, dev }]) => devices.get(ino) !== dev))
    return { bytes: 0, files: [], blind: 'has its data on file systems whose inodes have the same numbers' }
  const deleted = [...filesAt(dataDir, relative(dataDir, watchFolderOf(dataDir)))].flatMap(([path, stats]) => {
    const inode = keptInodes.get(basename(path))
    return inode ? { path, stats, inode } : []
  })
  const paths = new Map<bigint, string>()
  const written = new Map<bigint, string>()
  let bytes = 0
  function drop(path: string, stats: BigIntStats, name = path, inode = stats.ino): void {
    if (paths.has(inode)) return
    paths.set(inode, path)
    const dropped = stats.isFile() ? dropUnsynced(dataDir, resolve(dataDir, path), stats, rng) : undefined
    bytes += dropped ?? 0
    if (dropped !== undefined) written.set(inode, name)
  }
  for (const [path, stats] of present) drop(path, stats)
  // A mapped file has a shadow even when all of it is synced.
  const deletedUnsynced = deleted.flatMap(({ stats, inode }) =>
    shadowOf(dataDir, stats)?.isMapped === false ? inode : [],
  )
  const entries = entriesBefore(
    chooseLostChanges(changes, new Set([...written.keys(), ...deletedUnsynced]), model, rng),
  )
  const pathOf = ({ folder, name }: FormerEntry): string => join(paths.get(folder) ?? '(deleted)', name)
  const formerNames = new Map(entries.map(entry => [entry.inode, pathOf(entry)]))
  for (const { path, stats, inode } of deleted)
    if (formerNames.has(inode)) drop(path, stats, formerNames.get(inode), inode)
  const names = [...new Set(written.values())]
  const undone = restoreEntries(dataDir, roots, entries, paths).slice(0, MAX_UNSYNCED_FILES)
  const files = names.slice(0, MAX_NAMED_FILES)
  const unsynced = [
    ...names.slice(0, MAX_UNSYNCED_FILES).map(file => ({ file, what: 'writes' as const })),
    ...undone.map(entry => ({ file: pathOf(entry), what: entry.kind })),
  ]
  return { bytes, files, folders: model, unsynced, ...(hasOverflowed && { hasOverflowed }) }
}

/** Damages each file that matches the fault's glob. */
function damageFiles(dataDir: string, paths: DataPaths, loss: Extract<FileLoss, { kind: 'damage' }>): LostData {
  // The unsynced changes are forgotten, because a later power loss would otherwise repair the damage.
  forgetUnsynced(dataDir)
  const lost: LostData = { bytes: 0, files: [] }
  const roots = [dataDir, ...dataRoots(paths)]
  for (const [path, stats] of [...filesAt(dataDir), ...ownDataFiles(paths)]) {
    const file = resolve(dataDir, path)
    const matches = roots.some(root => liesIn(file, root) && matchesGlob(relative(root, file), loss.file))
    if (!stats.isFile() || !mayDamage(file, stats) || !matches) continue
    lost.bytes += damage(file, Number(stats.size), loss)
    if (lost.files.length < MAX_NAMED_FILES) lost.files.push(path)
  }
  return lost
}

/** Resets a file to its shadow. Returns the number of dropped bytes, or undefined if the file has lost nothing. */
function dropUnsynced(dataDir: string, file: string, stats: BigIntStats, rng: Rng | undefined): number | undefined {
  const shadow = shadowOf(dataDir, stats)
  if (!shadow) return undefined
  const isReadOnly = !mayChange(file)
  if (isReadOnly) chmodSync(file, 0o600)
  try {
    const bytes = withFile(file, descriptor => writeBack(descriptor, stats, shadow, rng))
    // A lost truncation drops no bytes.
    return bytes > 0 || statSync(file).size > stats.size ? bytes : undefined
  } finally {
    if (isReadOnly) chmodSync(file, Number(stats.mode))
  }
}

const mayChange = (file: string): boolean => allowsAccess(file, constants.R_OK | constants.W_OK)

/**
 * Files with several hard links are spared. Another link may be outside the testnet's folder, as in a snapshot that was
 * copied with `cp -l`.
 */
const mayDamage = (file: string, { size, nlink }: BigIntStats): boolean => size > 0 && nlink === 1n && mayChange(file)

/** Truncates the file or inverts one byte of it, and returns the number of affected bytes. */
function damage(file: string, size: number, { how, at }: Extract<FileLoss, { kind: 'damage' }>): number {
  const offset = damagedOffset(at, size)
  return withFile(file, descriptor => {
    if (how === 'truncate') {
      ftruncateSync(descriptor, offset)
      return size - offset
    }
    const byte = Buffer.alloc(1)
    readSync(descriptor, byte, 0, 1, offset)
    return writeSync(descriptor, Buffer.of(~byte.readUInt8(0)), 0, 1, offset)
  })
}

function withFile<T>(file: string, work: (descriptor: number) => T): T {
  const descriptor = openSync(file, 'r+')
  try {
    return work(descriptor)
  } finally {
    closeSync(descriptor)
  }
}
