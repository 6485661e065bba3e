// Decides which unsynced changes survive a simulated power loss. In the `ordered` model, changes of folders reach the
// disk in their order, as with the journal of ext4. In the `strict` model, each may be lost until its folder is synced.
// A *torn* file has only some of its unsynced sectors. Pure. See docs/how-it-works/power-loss.md.

import type { FolderModel } from '../../api/control/host-faults.ts'
import type { Rng } from '../../foundation/math/random.ts'
import { required } from '../../foundation/required.ts'

/** A disk writes this many bytes completely or not at all. */
const SECTOR_BYTES = 512

/** What a name in a folder meant before a change. Folders and files are known by their inodes. */
export interface FormerEntry {
  readonly folder: bigint
  readonly name: string
  /** The inode to which the name referred, or 0 if the name did not exist. */
  readonly inode: bigint
  readonly mode: number
  readonly owner?: number
}

/** A change after which its folder was not synced. */
export interface FolderChange {
  readonly kind: 'creation' | 'deletion' | 'rename'
  /** Whether a later sync would have committed the journal of ext4. */
  readonly isCommitted: boolean
  /** The names that the change affects. A rename lists its target first. */
  readonly entries: readonly FormerEntry[]
}

const keyOf = ({ folder, name }: FormerEntry): string => `${folder}/${name}`

/**
 * Returns how many of the changes a journal has committed in the most harmful case. A name that is on the disk before
 * its data leaves an empty file, and a synced file that has not got its name is lost.
 */
function worstCommit(changes: readonly FolderChange[], unsyncedFiles: ReadonlySet<bigint>): number {
  if (unsyncedFiles.size === 0) return 0
  const first = changes.findIndex(({ entries: [, source] }) => source && !unsyncedFiles.has(source.inode))
  return first < 0 ? changes.length : first
}

/** Returns the changes that the disk lacks, oldest first: the most harmful choice, or with `rng` a random one. */
export function chooseLostChanges(
  changes: readonly FolderChange[],
  unsyncedFiles: ReadonlySet<bigint>,
  model: FolderModel,
  rng?: Rng,
): FolderChange[] {
  if (model === 'ordered') {
    const open = changes.filter(({ isCommitted }) => !isCommitted)
    return open.slice(rng ? Math.floor(rng() * (open.length + 1)) : worstCommit(open, unsyncedFiles))
  }
  // A change that is on the disk includes the earlier ones of the same names.
  const stored = new Set<string>()
  const lost: FolderChange[] = []
  for (const change of changes.toReversed()) {
    const keys = change.entries.map(keyOf)
    if (keys.some(key => stored.has(key)) || (rng && rng() < 0.5)) for (const key of keys) stored.add(key)
    else lost.push(change)
  }
  return lost.reverse()
}

/** Returns what each name meant before the first of these changes to it, with the kind of the last. */
export const entriesBefore = (lost: readonly FolderChange[]): (FormerEntry & Pick<FolderChange, 'kind'>)[] =>
  Array.from(
    Map.groupBy(
      lost.flatMap(({ entries, kind }) => entries.map(entry => ({ ...entry, kind }))),
      keyOf,
    ).values(),
    entries => ({
      ...required(entries[0], 'the first change of a name'),
      kind: required(entries.at(-1), 'the last change of a name').kind,
    }),
  )

/**
 * Returns the size of a torn file, from its size at the last sync, its smallest since then, and its present one.
 * The bytes from `newFrom` on are the present ones.
 */
export function chooseTornSize(synced: number, shortest: number, present: number, rng: Rng) {
  const newFrom = shortest < synced && rng() < 0.5 ? shortest : synced
  // Data that were written after a truncation can be on the disk only if the truncation is too.
  if (newFrom > shortest) return { size: synced, newFrom }
  const end = newFrom + rng() * (present - newFrom)
  const boundary = Math.ceil(end / SECTOR_BYTES) * SECTOR_BYTES
  return { size: boundary < present ? boundary : newFrom, newFrom }
}

/** Returns a page in which each sector is either the old one or the present one. */
export function tearPage(old: Buffer, present: Buffer, rng: Rng): Buffer {
  const page = Buffer.from(old)
  for (let at = 0; at < present.length; at += SECTOR_BYTES)
    if (rng() < 0.5) present.copy(page, at, at, at + SECTOR_BYTES)
  return page
}
