// Undoes the creations, deletions and renames of files that a simulated power loss takes back. The tracer
// (native/faults/folders.c) records each such change in a table until its folder is synced.

import {
  chownSync,
  closeSync,
  constants,
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  unlinkSync,
} from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'
import type { FolderModel } from '../../api/control/host-faults.ts'
import { required } from '../../foundation/required.ts'
import type { FolderChange, FormerEntry } from './crash-model.ts'
import { copyEntry, fileStatsOf, liesIn } from './data-files.ts'
import { watchFolderOf } from './shadows.ts'

const WORD_BYTES = 8
const ENTRY_BYTES = 3 * WORD_BYTES + 256
const CHANGE_BYTES = 3 * WORD_BYTES + 2 * ENTRY_BYTES
const KINDS = ['creation', 'deletion', 'rename'] as const

const wordOf = (bytes: Buffer, index: number): bigint => bytes.readBigUInt64LE(index * WORD_BYTES)

const parseEntry = (bytes: Buffer): FormerEntry => ({
  folder: wordOf(bytes, 0),
  inode: wordOf(bytes, 1),
  mode: bytes.readUInt32LE(2 * WORD_BYTES),
  owner: bytes.readUInt32LE(2 * WORD_BYTES + 4),
  name: bytes.toString('utf8', 3 * WORD_BYTES, bytes.indexOf(0, 3 * WORD_BYTES)),
})

/** Returns the changes, oldest first, and whether the table had no room for some that this model may undo. */
export function readFolderChanges(dataDir: string, model: FolderModel) {
  const file = join(watchFolderOf(dataDir), 'folders')
  const table = existsSync(file) ? readFileSync(file) : undefined
  if (!table?.length) return { changes: [], keptInodes: new Map<string, bigint>(), hasOverflowed: false }
  const committed = wordOf(table, 1)
  const forgotten = wordOf(table, 2)
  const length = Number(wordOf(table, 3))
  const slots = Array.from({ length }, (_, slot) => table.subarray(4 * WORD_BYTES + slot * CHANGE_BYTES))
    .filter(slot => wordOf(slot, 0) > 0)
    .sort((one, other) => Number(wordOf(one, 0) - wordOf(other, 0)))
  // A deleted file of another mount is kept as a copy, which has another inode.
  const keptInodes = new Map(slots.map(slot => [`kept-${wordOf(slot, 0)}`, wordOf(slot, 4)]))
  const changes = slots.map(
    (slot): FolderChange => ({
      kind: required(KINDS[Number(wordOf(slot, 1))], 'the kind of a folder change'),
      isCommitted: wordOf(slot, 0) <= committed,
      entries: [0, ENTRY_BYTES]
        .map(at => parseEntry(slot.subarray(3 * WORD_BYTES + at)))
        .filter(({ folder }) => folder > 0),
    }),
  )
  return { changes, keptInodes, hasOverflowed: forgotten > (model === 'strict' ? 0 : committed) }
}

const isFolder = ({ mode }: FormerEntry): boolean => (mode & constants.S_IFMT) === constants.S_IFDIR

/**
 * Makes each name refer to its former inode again, and returns the entries that this changes. `paths` has a path
 * without symbolic links for each inode, either relative to `dataDir` or in one of the further `roots`.
 */
export function restoreEntries<Entry extends FormerEntry>(
  dataDir: string,
  roots: readonly string[],
  entries: readonly Entry[],
  paths: ReadonlyMap<bigint, string>,
): Entry[] {
  /** Returns the root of an inode, or that of the nearest folder which once held it; undefined for `dataDir`. */
  function rootOf(inode: bigint | undefined, depth = 0): string | undefined {
    if (inode === undefined || depth > entries.length || roots.length === 0) return undefined
    const path = paths.get(inode)
    return roots.find(root => path && liesIn(path, root)) ?? rootOf(parents.get(inode), depth + 1)
  }
  const parents = new Map(entries.map(({ inode, folder }) => [inode, folder]))
  // Names may have been swapped, so everything that moves goes through a staging folder. Each mount needs its own.
  const stages = new Map<string, string>()
  const stageIn = (root = watchFolderOf(dataDir)) =>
    stages.getOrInsertComputed(root, () => mkdtempSync(join(root, HOST_FOLDER)))
  const staged = (inode: bigint): string => join(stageIn(rootOf(inode)), `${inode}`)
  function locate(inode: bigint): string {
    const path = paths.get(inode)
    return path === undefined ? staged(inode) : resolve(dataDir, path)
  }
  for (const entry of entries) {
    const { inode, mode } = entry
    if (inode === 0n || fileStatsOf(staged(inode))) continue
    if (isFolder(entry) && !paths.has(inode)) {
      mkdirSync(staged(inode), { mode })
      // The client may have changed from root to another user.
      if (process.getuid?.() === 0) chownSync(staged(inode), entry.owner ?? -1, -1)
    }
    const place = rootOf(inode) && liesIn(locate(inode), dataDir) ? copyEntry : linkSync
    if (!isFolder(entry) && paths.has(inode)) place(locate(inode), staged(inode))
  }
  // A descriptor follows its folder when that moves.
  const opened = new Map<bigint, number>()
  const placeOf = ({ folder, name }: Entry): string => `/proc/self/fd/${opened.get(folder)}/${name}`
  try {
    for (const { folder } of entries)
      if (!opened.has(folder) && fileStatsOf(locate(folder))?.isDirectory())
        opened.set(folder, openSync(locate(folder), 'r'))
    const changed = entries.filter(
      each => opened.has(each.folder) && (fileStatsOf(placeOf(each))?.ino ?? 0n) !== each.inode,
    )
    for (const place of changed.map(placeOf)) {
      const present = fileStatsOf(place)
      if (present?.isDirectory()) renameSync(place, staged(present.ino))
      else if (present) unlinkSync(place)
    }
    for (const entry of changed.filter(({ inode }) => fileStatsOf(staged(inode)))) {
      const restore = isFolder(entry) ? renameSync : linkSync
      // In the strict model, a folder may have lost its name and kept its former parent as a child.
      const isWithinItself = `${realpathSync(dirname(placeOf(entry)))}/`.startsWith(`${staged(entry.inode)}/`)
      if (!isWithinItself) restore(staged(entry.inode), placeOf(entry))
    }
    return changed
  } finally {
    for (const descriptor of opened.values()) closeSync(descriptor)
    for (const stage of stages.values()) rmSync(stage, { recursive: true })
  }
}
