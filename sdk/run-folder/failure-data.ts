// Stores the node data that failed runs have saved, and limits its size (ADR 15). The data contains keys, so it
// is not in the folders of the runs, which people share and CI systems upload.

import { randomBytes } from 'node:crypto'
import { existsSync, lstatSync, mkdirSync, renameSync, rmSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { memoryBytes } from '../../api/values/quantity.ts'
import { byteText, plural } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import { savedFormat } from '../../local/saved/format.ts'
import { rootOfStateFolders } from '../../local/state/state-folder.ts'
import { draftOf } from '../../local/state/temporary.ts'
import { UsageError } from '../errors.ts'
import { shownPath } from '../shown-path.ts'
import { isOfNewerRelease } from '../stored-header.ts'
import {
  dataOfKeptRuns,
  isAsNoted,
  isStillWanted,
  notedFailureData,
  noteFailureData,
  removeFailureNote,
} from './failure-notes.ts'
import { datedRunName, rootOfRunFolders } from './store.ts'

export const FAILURE_DATA_VARIABLE = 'TRELLIS_FAILURE_DATA'
const DEFAULT_BOUND = '4Gi'

/**
 * A *spare* file comes from a run of a search that has no folder, or none yet, and is the first to be deleted. Its name
 * has a further ending.
 */
const spareOf = (file: string): string => `${file}.spare`

export interface FailureStore {
  readonly root: string
  /** This limits the data of one failure, and also all files together. With 0, nothing is saved. */
  readonly maxBytes: number
  /** The runs in this folder may refer to the files. */
  readonly runsFolder: string
}

/** Returns the store of this machine. @throws UsageError when its variable is no size */
export function failureStoreOf(env: NodeJS.ProcessEnv): FailureStore {
  const bound = env[FAILURE_DATA_VARIABLE] || DEFAULT_BOUND
  try {
    return {
      root: join(rootOfStateFolders(env), '.failures'),
      maxBytes: memoryBytes(bound),
      runsFolder: rootOfRunFolders(env),
    }
  } catch {
    const fix = `write one such as ${DEFAULT_BOUND}, or 0 to keep no data`
    throw new UsageError(`${FAILURE_DATA_VARIABLE} is ${bound}, which is no size`, fix, 'invalid-input')
  }
}

/**
 * Calls `write` to create a new file, and returns its path. A spare file gets that path only through `keepFailureData`.
 * @throws whatever `write` throws, or the system's error; no file is left in that case
 */
export async function addFailureData(
  store: FailureStore,
  { experiment, isSpare }: { readonly experiment: string; readonly isSpare: boolean },
  write: (path: string) => Promise<void>,
): Promise<string> {
  mkdirSync(store.root, { recursive: true, mode: 0o700 })
  const file = join(store.root, `${datedRunName(experiment, Date.now())}-${randomBytes(2).toString('hex')}.tgz`)
  using draft = draftOf(file)
  await write(draft.path)
  noteFailureData(file, statSync(draft.path))
  renameSync(draft.path, isSpare ? spareOf(file) : file)
  return file
}

/** Turns a spare file into a kept one. Returns whether the data still exists. */
export function keepFailureData(file: string): boolean {
  renameIfThere(spareOf(file), file)
  return existsSync(file)
}

/** Makes the file a spare one again, so that it is the first to be deleted. */
export const releaseFailureData = (file: string): void => renameIfThere(file, spareOf(file))

/** Deletes the file if it is a spare one. */
export function dropSpareFailureData(file: string): void {
  rmSync(spareOf(file), { force: true })
  if (!existsSync(file)) removeFailureNote(file)
}

function renameIfThere(from: string, to: string): void {
  try {
    renameSync(from, to)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
  }
}

/**
 * Makes room for the file `added`: it deletes spare files first, and then the oldest, until the rest is within the
 * limit. A file that is not provably Trellis' own and unchanged, or is still wanted, stays and does not count. Returns
 * the sentence that tells the user, if the data of a run were deleted. Other processes may be pruning at the same time.
 */
export function pruneFailureData({ root, maxBytes, runsFolder }: FailureStore, added: string): string | undefined {
  const files = notedFailureData(root).flatMap(file => storedFileOf(file) ?? [])
  if (files.reduce((sum, { bytes }) => sum + bytes, 0) <= maxBytes) return undefined
  const ofKeptRuns = new Set(dataOfKeptRuns(runsFolder))
  const rankOf = ({ file, isSpare }: StoredFile): number => (file === added ? -1 : Number(isSpare))
  const counted = files
    .filter(({ file, isSpare }) => isSpare || !(ofKeptRuns.has(file) || isStillWanted(file)))
    .filter(({ file }) => !isOfNewerRelease(file, savedFormat))
    .sort((a, b) => rankOf(a) - rankOf(b) || b.savedAt - a.savedAt)
  const deleted: string[] = []
  let total = 0
  for (const { file, isSpare, bytes } of counted) {
    total += bytes
    if (file === added || total <= maxBytes) continue
    if (isSpare) dropSpareFailureData(file)
    else {
      rmSync(file, { force: true })
      removeFailureNote(file)
      deleted.push(basename(file))
    }
  }
  if (deleted.length === 0) return undefined
  const limit = `which keeps ${byteText(maxBytes)} (${FAILURE_DATA_VARIABLE})`
  return `deleted the data of ${plural(deleted.length, 'old failure')} in ${shownPath(root)}, ${limit}: ${listed(deleted)}`
}

interface StoredFile {
  /** This is its path as a kept file. */
  readonly file: string
  readonly isSpare: boolean
  readonly bytes: number
  readonly savedAt: number
}

/** Returns undefined for a file that the user has changed. If the user has taken it away, its note is removed. */
function storedFileOf(file: string): StoredFile | undefined {
  const kept = lstatSync(file, { throwIfNoEntry: false })
  const stats = kept ?? lstatSync(spareOf(file), { throwIfNoEntry: false })
  if (!stats) removeFailureNote(file)
  if (!stats || !isAsNoted(file, stats)) return undefined
  return { file, isSpare: !kept, bytes: stats.size, savedAt: stats.mtimeMs }
}
