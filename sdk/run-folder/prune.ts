// Deletes the oldest folders of runs and suites beyond their limits (ADR 15). A folder that is not provably Trellis'
// own and unchanged stays, and does not count. Other processes may be pruning at the same time.

import { renameSync } from 'node:fs'
import { join } from 'node:path'
import { plural } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import { sizeOf } from '../../local/state/log-file.ts'
import { draftOf } from '../../local/state/temporary.ts'
import { readRun } from '../recorded-run.ts'
import { shownPath } from '../shown-path.ts'
import { forgetReferences } from './failure-notes.ts'
import { runFiles } from './files.ts'
import { isBeingWritten, sizeIfUnchanged } from './mark.ts'
import { pastRuns } from './store.ts'
import { hasNewerRecord } from './stored-run.ts'

/** Failed runs are limited only by the bytes. Each other result has its own count. */
const KEPT = { ofEachResult: 50, bytes: 1024 ** 3 }
/** When the folders are too large together, they are deleted in this order. */
const LEAST_WANTED_FIRST = ['passed', 'inconclusive', 'killed', 'failed'] as const

/** Deletes old runs, but never `spared`. Returns the sentence that tells the user, if it has deleted any. */
export function pruneRunFolders(root: string, spared: string, now: number, kept = KEPT): string | undefined {
  const runs = pastRuns(root).flatMap(({ folder, verdict, isKilled }) => {
    const bytes = isBeingWritten(folder, now) ? undefined : sizeIfUnchanged(folder)
    return bytes === undefined ? [] : { folder, bytes, result: isKilled ? 'killed' : verdict?.result }
  })
  let bytes = runs.reduce((sum, run) => sum + run.bytes, 0)
  const deleted: typeof runs = []
  const remove = (run: (typeof runs)[number]): void => {
    if (run.folder === spared || hasNewerRecord(run.folder)) return
    if (run.result === 'killed' && !hasIntactJournal(run.folder)) return
    forgetReferences(run.folder)
    if (deleteFolder(run.folder)) deleted.push(run)
    bytes -= run.bytes
  }
  const byResult = LEAST_WANTED_FIRST.map(result => runs.filter(run => run.result === result))
  for (const alike of byResult) if (alike[0]?.result !== 'failed') alike.splice(kept.ofEachResult).forEach(remove)
  for (const run of byResult.flatMap(alike => alike.reverse())) if (bytes > kept.bytes) remove(run)
  if (deleted.length === 0) return undefined
  const counts = [...Map.groupBy(deleted, ({ result }) => result)].map(([result, { length }]) =>
    plural(length, `old ${result} run`),
  )
  const limits = `${kept.bytes / 1024 ** 3} GiB, and ${kept.ofEachResult} runs of each result other than failed`
  return `deleted ${listed(counts)} in ${shownPath(root)}, which keeps ${limits}; rename a folder to keep it`
}

/** Deletes a folder so that a process that is killed leaves no part of it. Returns false if it is gone already. */
export function deleteFolder(folder: string): boolean {
  using doomed = draftOf(folder)
  try {
    renameSync(folder, doomed.path)
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false
    throw error
  }
}

/** The mark of a killed run has no fingerprint of its journal, so this checks that it still has only numbered entries. */
function hasIntactJournal(folder: string): boolean {
  const journal = join(folder, runFiles.journal)
  try {
    return sizeOf(journal) === 0 || Boolean(readRun(journal))
  } catch {
    return false
  }
}
