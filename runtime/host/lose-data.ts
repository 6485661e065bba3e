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
  writeSync,
} from 'node:fs'
import { join, matchesGlob } from 'node:path'
import { damagedOffset, type FileLoss, HOST_FOLDER, type LostData, MAX_NAMED_FILES } from '../../api/host-faults.ts'
import { WIPE_FILE } from '../../api/wipe.ts'
import { forgetUnsynced, readWatch, settleWatch, shadowOf, torn, writeBack } from './shadows.ts'

/**
 * Returns what was lost; undefined for a power loss of a node whose writes were not watched.
 * @throws the system's error for a file
 */
export function applyFileLoss(dataDir: string, loss: FileLoss, now: number): LostData | undefined {
  const watch = loss.kind === 'powerLoss' ? readWatch(dataDir, now) : {}
  if (!watch) return undefined
  const lost: LostData = { bytes: 0, files: [], ...watch }
  for (const [path, stats] of filesBelow(dataDir)) {
    const file = join(dataDir, path)
    let bytes = 0
    if (loss.kind === 'damage')
      bytes = mayDamage(file, stats) && matchesGlob(path, loss.file) ? damage(file, Number(stats.size), loss) : 0
    // A tracer that has gone blind may have been killed before it had deleted all shadows.
    else if (lost.blind === undefined) bytes = dropUnsynced(dataDir, file, stats, loss.torn === true)
    lost.bytes += bytes
    if (bytes > 0 && lost.files.length < MAX_NAMED_FILES) lost.files.push(path)
  }
  // A later power loss of the node, while it is still down, finds nothing more to drop.
  if (loss.kind === 'powerLoss') settleWatch(dataDir)
  else forgetUnsynced(dataDir)
  return lost
}

/** The regular files that the node may see. Symbolic links are not followed: they may lead out of the testnet's folder. */
function* filesBelow(root: string, folder = ''): Generator<[string, BigIntStats]> {
  for (const name of readdirSync(join(root, folder)).sort()) {
    const path = join(folder, name)
    if ([HOST_FOLDER, WIPE_FILE].includes(path)) continue
    const stats = lstatSync(join(root, path), { bigint: true, throwIfNoEntry: false })
    if (stats?.isDirectory() && allows(join(root, path), constants.R_OK | constants.X_OK)) yield* filesBelow(root, path)
    else if (stats?.isFile()) yield [path, stats]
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

/** Returns the number of written bytes that it dropped. */
function dropUnsynced(dataDir: string, file: string, stats: BigIntStats, isTorn: boolean): number {
  const shadow = shadowOf(dataDir, stats)
  if (!shadow) return 0
  const isReadOnly = !mayChange(file)
  if (isReadOnly) chmodSync(file, 0o600)
  try {
    return withFile(file, descriptor => writeBack(descriptor, stats, isTorn ? torn(shadow, stats) : shadow))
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
