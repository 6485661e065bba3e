// Changes the files of a node whose processes are dead or stopped: drops what it had not synced, or damages files.
import {
  accessSync,
  type BigIntStats,
  closeSync,
  constants,
  existsSync,
  fstatSync,
  ftruncateSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  writeSync,
} from 'node:fs'
import { join, matchesGlob } from 'node:path'
import { damagedOffset, type FileLoss, HOST_FOLDER, type LostData, MAX_NAMED_FILES } from '../../api/host-faults.ts'
import { WIPE_FILE } from '../../api/wipe.ts'
import { STANDBY_FILE } from '../lifecycle/standby-file.ts'

/** Linux writes a file back when its first change is this old. native/unsynced.c has the same constant. */
const WRITE_BACK_MS = 30_000
/** `struct change` in that file. */
const CHANGE_BYTES = 5 * 8

const logFolder = (dataDir: string): string => join(dataDir, HOST_FOLDER, 'unsynced')

/** Deletes the undo logs, which become wrong as soon as another process writes. Their folder says that the node is watched. */
export function forgetUnsynced(dataDir: string): void {
  const logs = logFolder(dataDir)
  if (existsSync(logs)) for (const log of readdirSync(logs)) rmSync(join(logs, log))
}

/** Removes the log, for a process that does not continue the watch of the one before it. */
export const forgetWatch = (dataDir: string): void => rmSync(logFolder(dataDir), { recursive: true, force: true })

/**
 * Returns what was lost; undefined for a power loss of a node whose writes were not watched.
 * @throws the system's error for a file
 */
export function applyFileLoss(dataDir: string, loss: FileLoss, now: number): LostData | undefined {
  const logs = logFolder(dataDir)
  if (loss.kind === 'powerLoss' && !existsSync(logs)) return undefined
  const lost: LostData = { bytes: 0, files: [] }
  for (const [path, stats] of filesBelow(dataDir)) {
    const file = join(dataDir, path)
    let bytes = 0
    if (loss.kind === 'powerLoss') bytes = undo(file, stats, join(logs, `${stats.dev}-${stats.ino}`), now)
    // Another name of the file may be outside of the testnet's folder, as in a snapshot that was copied with `cp -l`.
    else if (stats.size > 0 && stats.nlink === 1n && matchesGlob(path, loss.file))
      bytes = damage(file, Number(stats.size), loss)
    lost.bytes += bytes
    if (bytes > 0 && lost.files.length < MAX_NAMED_FILES) lost.files.push(path)
  }
  // A later power loss of the node, while it is still down, finds nothing more to drop.
  forgetUnsynced(dataDir)
  return lost
}

/** The regular files that the node may change. Symbolic links are not followed: they may lead out of the testnet's folder. */
function* filesBelow(root: string, folder = ''): Generator<[string, BigIntStats]> {
  for (const name of readdirSync(join(root, folder)).sort()) {
    const path = join(folder, name)
    if ([HOST_FOLDER, STANDBY_FILE, WIPE_FILE].includes(path)) continue
    const stats = lstatSync(join(root, path), { bigint: true, throwIfNoEntry: false })
    if (stats?.isDirectory() && allows(join(root, path), constants.R_OK | constants.X_OK)) yield* filesBelow(root, path)
    else if (stats?.isFile() && allows(join(root, path), constants.R_OK | constants.W_OK)) yield [path, stats]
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

interface Change {
  readonly at: number
  readonly sizeBefore: number
  readonly offset: number
  /** What the file had there. */
  readonly old: Buffer
  /** False for a change of the size. */
  readonly isWrite: boolean
}

/** An incomplete change at the end is left out: its call has not run. */
function changesIn(log: Buffer): Change[] {
  const changes: Change[] = []
  for (let start = 0; start + CHANGE_BYTES <= log.length; ) {
    const field = (index: number): number => log.readDoubleLE(start + 8 * index)
    const end = start + CHANGE_BYTES + field(3)
    if (end > log.length) break
    const old = log.subarray(start + CHANGE_BYTES, end)
    changes.push({ at: field(0), sizeBefore: field(1), offset: field(2), old, isWrite: field(4) === 1 })
    start = end
  }
  return changes
}

/** Returns the number of written bytes that it dropped. */
function undo(file: string, { birthtimeMs }: BigIntStats, log: string, now: number): number {
  const changes = existsSync(log) ? changesIn(readFileSync(log)) : []
  const since = changes[0]?.at
  if (since === undefined || now - since > WRITE_BACK_MS) return 0
  // A younger file has only got the inode of the one that was logged.
  if (birthtimeMs > since) return 0
  return withFile(file, descriptor => {
    let dropped = 0
    for (const { sizeBefore, offset, old, isWrite } of changes.reverse()) {
      if (isWrite) dropped += Math.max(0, fstatSync(descriptor).size - sizeBefore) + old.length
      ftruncateSync(descriptor, sizeBefore)
      if (old.length > 0) writeSync(descriptor, old, 0, old.length, offset)
    }
    return dropped
  })
}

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
