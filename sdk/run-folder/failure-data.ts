// Stores the node data that failed runs have saved, and limits its size and age (ADR 15). The data contains keys, so it
// is not in the folders of the runs, which people share and CI systems upload.

import { randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { memoryBytes } from '../../api/values/quantity.ts'
import { FAILURE_DATA_DAYS } from '../../chaos/report/evidence/scene.ts'
import { rootOfStateFolders } from '../../local/state/state-folder.ts'
import { UsageError } from '../errors.ts'
import { datedRunName } from './store.ts'

export const FAILURE_DATA_VARIABLE = 'TRELLIS_FAILURE_DATA'
const DEFAULT_BOUND = '4Gi'
const MAX_AGE_MS = FAILURE_DATA_DAYS * 24 * 3_600_000
/** A file that has not grown for this long has lost the process that was writing it. */
const WRITING_MS = 3_600_000

/**
 * A file's ending gives its state. A *spare* file comes from a run of a search that has no folder, or none yet, and is
 * the first to be deleted.
 */
const ENDINGS = { kept: '.tgz', spare: '.tgz.spare', writing: '.tgz.writing' }
const withEnding = (file: string, ending: keyof typeof ENDINGS): string => file.replace(/\.tgz$/, ENDINGS[ending])

export interface FailureStore {
  readonly root: string
  /** This limits the data of one failure, and also all files together. With 0, nothing is saved. */
  readonly maxBytes: number
}

/** Returns the store of this machine. @throws UsageError when its variable is no size */
export function failureStoreOf(env: NodeJS.ProcessEnv): FailureStore {
  const bound = env[FAILURE_DATA_VARIABLE] || DEFAULT_BOUND
  try {
    return { root: join(rootOfStateFolders(env), '.failures'), maxBytes: memoryBytes(bound) }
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
  const file = join(
    store.root,
    `${datedRunName(experiment, Date.now())}-${randomBytes(2).toString('hex')}${ENDINGS.kept}`,
  )
  const draft = withEnding(file, 'writing')
  const written = withEnding(file, isSpare ? 'spare' : 'kept')
  try {
    await write(draft)
    renameSync(draft, written)
  } finally {
    rmSync(draft, { force: true })
  }
  pruneFailureData(store, Date.now(), written)
  return file
}

/** Turns a spare file into a kept one. Returns whether the data still exists. */
export function keepFailureData(file: string): boolean {
  renameIfThere(withEnding(file, 'spare'), file)
  return existsSync(file)
}

/** Makes the file a spare one again, so that it is the first to be deleted. */
export const releaseFailureData = (file: string): void => renameIfThere(file, withEnding(file, 'spare'))

/** Deletes the file if it is a spare one. */
export const dropSpareFailureData = (file: string): void => rmSync(withEnding(file, 'spare'), { force: true })

function renameIfThere(from: string, to: string): void {
  try {
    renameSync(from, to)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
  }
}

/**
 * Deletes the files that are too old. To make room for `added`, it also deletes files beyond the size limit: spare ones
 * first, and the oldest first. Other processes may be pruning at the same time.
 */
export function pruneFailureData({ root, maxBytes }: FailureStore, now: number, added?: string): void {
  const files = (existsSync(root) ? readdirSync(root) : []).flatMap(name => {
    const path = join(root, name)
    const stats = statSync(path, { throwIfNoEntry: false })
    return stats?.isFile() ? { path, bytes: stats.size, ageMs: now - stats.mtimeMs } : []
  })
  const rankOf = ({ path }: { path: string }): number => (path === added ? -1 : Number(path.endsWith(ENDINGS.spare)))
  let total = 0
  for (const { path, bytes, ageMs } of files.sort((a, b) => rankOf(a) - rankOf(b) || a.ageMs - b.ageMs)) {
    if (path.endsWith(ENDINGS.writing)) {
      if (ageMs > WRITING_MS) rmSync(path, { force: true })
      continue
    }
    total += bytes
    if (path === added) continue
    // The size limit applies only when a file is added. An earlier run may have had a higher limit, and a run that
    // saves nothing must not delete its data.
    if (ageMs > MAX_AGE_MS || (added !== undefined && total > maxBytes)) rmSync(path, { force: true })
  }
}
