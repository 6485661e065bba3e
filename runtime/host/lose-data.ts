// Changes the files of a node whose processes are dead or stopped: drops what it had not synced, or damages files.
import {
  accessSync,
  type BigIntStats,
  chmodSync,
  closeSync,
  constants,
  ftruncateSync,
  lstatSync,
  openSync,
  readdirSync,
  readSync,
  realpathSync,
  statSync,
  writeSync,
} from 'node:fs'
import { join, matchesGlob, relative } from 'node:path'
import {
  damagedOffset,
  type FileLoss,
  type FolderModel,
  HOST_FOLDER,
  type LostData,
  MAX_NAMED_FILES,
  MAX_UNSYNCED_FILES,
} from '../../api/host-faults.ts'
import { WIPE_FILE } from '../../api/wipe.ts'
import { type Rng, seededRng } from '../../foundation/random.ts'
import { chooseLostChanges, entriesBefore, type FormerEntry } from './crash-model.ts'
import { readFolderChanges, restoreEntries } from './folder-changes.ts'
import { forgetUnsynced, readWatch, settleWatch, shadowOf, watchFolderOf, writeBack } from './shadows.ts'

/**
 * Returns what was lost; undefined for a power loss of a node whose writes were not watched.
 * @throws the system's error for a file
 */
export function applyFileLoss(dataDir: string, loss: FileLoss, now: number): LostData | undefined {
  if (loss.kind === 'damage') return damageFiles(dataDir, loss)
  const watch = readWatch(dataDir, now)
  if (!watch) return undefined
  const rng = loss.torn && seededRng(`${dataDir} ${now}`)
  // A tracer that has gone blind may have been killed before it had deleted all shadows.
  const lost = watch.blind === undefined ? losePower(dataDir, loss.folders ?? 'ordered', rng) : { bytes: 0, files: [] }
  // A later power loss of the node, while it is still down, finds nothing more to drop.
  settleWatch(dataDir)
  return { ...lost, ...watch }
}

function losePower(dataDir: string, model: FolderModel, rng: Rng | undefined): LostData {
  const { changes, hasOverflowed } = readFolderChanges(dataDir, model)
  const deleted = [...filesBelow(dataDir, relative(dataDir, watchFolderOf(dataDir)))]
  const paths = new Map([[statSync(dataDir, { bigint: true }).ino, '.']])
  const written = new Map<bigint, string>()
  let bytes = 0
  function drop(path: string, stats: BigIntStats, name = path): void {
    if (paths.has(stats.ino)) return
    paths.set(stats.ino, path)
    const dropped = stats.isFile() ? dropUnsynced(dataDir, join(dataDir, path), stats, rng) : undefined
    bytes += dropped ?? 0
    if (dropped !== undefined) written.set(stats.ino, name)
  }
  for (const [path, stats] of filesBelow(dataDir)) drop(path, stats)
  // A mapped file has a shadow even when all of it is synced.
  const deletedUnsynced = deleted.flatMap(([, stats]) =>
    shadowOf(dataDir, stats)?.isMapped === false ? stats.ino : [],
  )
  const entries = entriesBefore(
    chooseLostChanges(changes, new Set([...written.keys(), ...deletedUnsynced]), model, rng),
  )
  const pathOf = ({ folder, name }: FormerEntry): string => join(paths.get(folder) ?? '(deleted)', name)
  const formerNames = new Map(entries.map(entry => [entry.inode, pathOf(entry)]))
  for (const [path, stats] of deleted) if (formerNames.has(stats.ino)) drop(path, stats, formerNames.get(stats.ino))
  const names = [...new Set(written.values())]
  const undone = restoreEntries(realpathSync(dataDir), entries, paths).slice(0, MAX_UNSYNCED_FILES)
  const files = names.slice(0, MAX_NAMED_FILES)
  const unsynced = [
    ...names.slice(0, MAX_UNSYNCED_FILES).map(file => ({ file, what: 'writes' as const })),
    ...undone.map(entry => ({ file: pathOf(entry), what: entry.kind })),
  ]
  return { bytes, files, folders: model, unsynced, ...(hasOverflowed && { hasOverflowed }) }
}

function damageFiles(dataDir: string, loss: Extract<FileLoss, { kind: 'damage' }>): LostData {
  // Otherwise a later power loss would repair the damage.
  forgetUnsynced(dataDir)
  const lost: LostData = { bytes: 0, files: [] }
  for (const [path, stats] of filesBelow(dataDir)) {
    const file = join(dataDir, path)
    if (!stats.isFile() || !mayDamage(file, stats) || !matchesGlob(path, loss.file)) continue
    lost.bytes += damage(file, Number(stats.size), loss)
    if (lost.files.length < MAX_NAMED_FILES) lost.files.push(path)
  }
  return lost
}

/** Lists all that the node may see. Symbolic links are not followed: they may lead out of the testnet's folder. */
function* filesBelow(root: string, folder = ''): Generator<[string, BigIntStats]> {
  for (const name of readdirSync(join(root, folder)).sort()) {
    const path = join(folder, name)
    if ([HOST_FOLDER, WIPE_FILE].includes(path)) continue
    const stats = lstatSync(join(root, path), { bigint: true, throwIfNoEntry: false })
    if (stats) yield [path, stats]
    if (stats?.isDirectory() && allows(join(root, path), constants.R_OK | constants.X_OK)) yield* filesBelow(root, path)
  }
}

/** A volume may have a `lost+found` of root, and a client may make a file read-only. */
function allows(path: string, mode: number): boolean {
  try {
    accessSync(path, mode)
    return true
  } catch {
    return false
  }
}

/** Returns the number of written bytes that it dropped; undefined when the file has lost nothing. */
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

const mayChange = (file: string): boolean => allows(file, constants.R_OK | constants.W_OK)

/** Another name of the file may be outside of the testnet's folder, as in a snapshot that was copied with `cp -l`. */
const mayDamage = (file: string, { size, nlink }: BigIntStats): boolean => size > 0 && nlink === 1n && mayChange(file)

function damage(file: string, size: number, { how, at }: Extract<FileLoss, { kind: 'damage' }>): number {
  const offset = damagedOffset(at, size)
  return withFile(file, descriptor => {
    if (how === 'truncate') {
      ftruncateSync(descriptor, offset)
      return size - offset
    }
    const byte = Buffer.alloc(1)
    readSync(descriptor, byte, 0, 1, offset)
    return writeSync(descriptor, Buffer.of(~byte[0]!), 0, 1, offset)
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
