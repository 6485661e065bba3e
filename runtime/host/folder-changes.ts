// Reads the table in which native/folders.c records the unsynced changes of folders, and undoes them.
import {
  type BigIntStats,
  closeSync,
  constants,
  existsSync,
  linkSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  realpathSync,
  renameSync,
  unlinkSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import type { FolderModel } from '../../api/host-faults.ts'
import type { FolderChange, FormerEntry } from './crash-model.ts'
import { watchFolderOf } from './shadows.ts'

const WORD_BYTES = 8
const ENTRY_BYTES = 3 * WORD_BYTES + 256
const CHANGE_BYTES = 3 * WORD_BYTES + 2 * ENTRY_BYTES
const KINDS = ['creation', 'deletion', 'rename'] as const

const wordOf = (bytes: Buffer, index: number): bigint => bytes.readBigUInt64LE(index * WORD_BYTES)

const parseEntry = (bytes: Buffer): FormerEntry => ({
  folder: wordOf(bytes, 0),
  inode: wordOf(bytes, 1),
  mode: Number(wordOf(bytes, 2)),
  name: bytes.toString('utf8', 3 * WORD_BYTES, bytes.indexOf(0, 3 * WORD_BYTES)),
})

/** Returns the changes, oldest first, and whether the table had no room for some that this model may undo. */
export function readFolderChanges(dataDir: string, model: FolderModel) {
  const file = join(watchFolderOf(dataDir), 'folders')
  const table = existsSync(file) ? readFileSync(file) : undefined
  if (!table?.length) return { changes: [], hasOverflowed: false }
  const [committed, forgotten, length] = [wordOf(table, 1), wordOf(table, 2), Number(wordOf(table, 3))]
  const changes = Array.from({ length }, (_, slot) => table.subarray(4 * WORD_BYTES + slot * CHANGE_BYTES))
    .filter(slot => wordOf(slot, 0) > 0)
    .sort((one, other) => Number(wordOf(one, 0) - wordOf(other, 0)))
    .map(
      (slot): FolderChange => ({
        kind: KINDS[Number(wordOf(slot, 1))]!,
        isCommitted: wordOf(slot, 0) <= committed,
        entries: [0, ENTRY_BYTES]
          .map(at => parseEntry(slot.subarray(3 * WORD_BYTES + at)))
          .filter(({ folder }) => folder > 0),
      }),
    )
  return { changes, hasOverflowed: forgotten > (model === 'strict' ? 0 : committed) }
}

const isFolder = ({ mode }: FormerEntry): boolean => (mode & constants.S_IFMT) === constants.S_IFDIR
const statsOf = (path: string): BigIntStats | undefined => lstatSync(path, { bigint: true, throwIfNoEntry: false })

/**
 * Gives each name its former meaning, and returns the entries that this changes. `paths` has a path for each inode,
 * relative to `dataDir`, which has no symbolic links. What is no longer needed stays in the folder of the watch.
 */
export function restoreEntries<Entry extends FormerEntry>(
  dataDir: string,
  entries: readonly Entry[],
  paths: ReadonlyMap<bigint, string>,
): Entry[] {
  // Names may have been swapped, so all that moves waits here first.
  const stage = mkdtempSync(join(watchFolderOf(dataDir), 'stage-'))
  const staged = (inode: bigint): string => join(stage, `${inode}`)
  const locate = (inode: bigint): string => (paths.has(inode) ? join(dataDir, paths.get(inode)!) : staged(inode))
  for (const entry of entries) {
    const { inode, mode } = entry
    if (inode === 0n || statsOf(staged(inode))) continue
    if (isFolder(entry) && !paths.has(inode)) mkdirSync(staged(inode), { mode })
    if (!isFolder(entry) && paths.has(inode)) linkSync(locate(inode), staged(inode))
  }
  // A descriptor follows its folder when that moves.
  const opened = new Map<bigint, number>()
  const placeOf = ({ folder, name }: Entry): string => `/proc/self/fd/${opened.get(folder)}/${name}`
  try {
    for (const { folder } of entries)
      if (!opened.has(folder) && statsOf(locate(folder))?.isDirectory())
        opened.set(folder, openSync(locate(folder), 'r'))
    const changed = entries.filter(
      each => opened.has(each.folder) && (statsOf(placeOf(each))?.ino ?? 0n) !== each.inode,
    )
    for (const place of changed.map(placeOf)) {
      const present = statsOf(place)
      if (present?.isDirectory()) renameSync(place, staged(present.ino))
      else if (present) unlinkSync(place)
    }
    for (const entry of changed.filter(({ inode }) => statsOf(staged(inode)))) {
      const restore = isFolder(entry) ? renameSync : linkSync
      // In the strict model, a folder may have lost its name and kept its former parent as a child.
      const isWithinItself = `${realpathSync(dirname(placeOf(entry)))}/`.startsWith(`${staged(entry.inode)}/`)
      if (!isWithinItself) restore(staged(entry.inode), placeOf(entry))
    }
    return changed
  } finally {
    for (const descriptor of opened.values()) closeSync(descriptor)
  }
}
