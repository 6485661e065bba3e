// Manages the folders of runs on this machine. It names them, lists them, and limits their number and size.

import { existsSync, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { Verdict } from '../../api/results/verdict.ts'
import { removalOptions, rootOfStateFolders } from '../../local/state/state-folder.ts'
import { readRunVerdict, runFiles } from './files.ts'

/** Each result has its own count, so that neither passes nor interrupted runs push out a failure. */
const KEPT = { ofEachResult: 50, bytes: 1024 ** 3 }
/**
 * A folder without a verdict counts as being written for this long after its last entry. After that, its process is
 * taken to be dead.
 */
const WRITING_MS = 3_600_000
/** When the folders are too large together, they are deleted in this order. */
const LEAST_WANTED_FIRST = ['passed', 'inconclusive', 'unjudged', 'failed'] as const
/** A folder's name is its time of creation in UTC and its experiment, such as `20260131-120041-halves`. */
const RUN_NAME = /^(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d)-[a-z0-9-]+$/

export interface PastRun {
  readonly name: string
  readonly folder: string
  /** This is the time of the journal's last entry, or of a soak test's last round, in epoch milliseconds. */
  readonly endedAt: number
  /** This is undefined while the folder is being written, and if its process was killed before the end. */
  readonly verdict: Verdict | undefined
}

/**
 * Returns the folder that holds the folders of runs. Its name has a dot, so that it cannot clash with a testnet in the
 * state root.
 */
export const rootOfRunFolders = (env: NodeJS.ProcessEnv): string =>
  env.TRELLIS_RUNS ? resolve(env.TRELLIS_RUNS) : join(rootOfStateFolders(env), '.runs')

/** Returns the name for what a run leaves at this time. */
export const datedRunName = (experiment: string, now: number): string =>
  `${new Date(now).toISOString().slice(0, 19).replace(/[-:]/g, '').replace('T', '-')}-${experiment}`

/** Creates a folder that no other run has, and returns its path. @throws the system's error */
export function createRunFolder(root: string, experiment: string, now: number): string {
  mkdirSync(root, { recursive: true, mode: 0o700 })
  for (let number = 1; ; number++) {
    const folder = join(root, `${datedRunName(experiment, now)}${number === 1 ? '' : `-${number}`}`)
    try {
      mkdirSync(folder)
      return folder
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    }
  }
}

/** Returns the names in the root that begin with a date and a time, the newest first. */
export function datedNamesIn(root: string): string[] {
  const names = statSync(root, { throwIfNoEntry: false })?.isDirectory() ? readdirSync(root) : []
  return names
    .filter(name => /^\d{8}-\d{6}-/.test(name))
    .sort(new Intl.Collator('en', { numeric: true }).compare)
    .reverse()
}

/**
 * Returns the runs, the newest first. It leaves out anything else in the root, including a folder that the user has
 * renamed.
 */
export function pastRuns(root: string): PastRun[] {
  return datedNamesIn(root)
    .filter(name => RUN_NAME.test(name) && existsSync(join(root, name, runFiles.experiment)))
    .map(name => ({
      name,
      folder: join(root, name),
      endedAt:
        statSync(join(root, name, runFiles.journal), { throwIfNoEntry: false })?.mtimeMs ??
        statSync(join(root, name, runFiles.rounds), { throwIfNoEntry: false })?.mtimeMs ??
        Date.parse(name.replace(RUN_NAME, '$1-$2-$3T$4:$5:$6Z')),
      verdict: readRunVerdict(join(root, name)),
    }))
}

/** Whether the run is of this experiment. Without a verdict, only the name of its folder says so. */
export const isRunOf = (experiment: string, { name, verdict }: PastRun): boolean =>
  (verdict?.experiment ?? name.replace(/^\d+-\d+-/, '')) === experiment

/**
 * Deletes the oldest folders beyond the limits, but never `spared` or one that is being written. Other processes may be
 * pruning at the same time.
 */
export function pruneRunFolders(root: string, spared: string, now: number, kept = KEPT): void {
  const runs = pastRuns(root)
    .filter(({ verdict, endedAt }) => (verdict && !verdict.soak?.isRunning) || now - endedAt > WRITING_MS)
    .map(({ folder, verdict }) => ({ folder, result: verdict?.result ?? 'unjudged', bytes: bytesIn(folder) }))
  let bytes = runs.reduce((sum, run) => sum + run.bytes, 0)
  const remove = (run: (typeof runs)[number]): void => {
    if (run.folder === spared) return
    rmSync(run.folder, removalOptions)
    bytes -= run.bytes
  }
  const byResult = LEAST_WANTED_FIRST.map(result => runs.filter(run => run.result === result))
  for (const alike of byResult) alike.splice(kept.ofEachResult).forEach(remove)
  for (const run of byResult.flatMap(alike => alike.reverse())) if (bytes > kept.bytes) remove(run)
}

function bytesIn(folder: string): number {
  try {
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    return files.reduce((sum, file) => sum + statSync(join(folder, file)).size, 0)
  } catch {
    // Another process is deleting it.
    return 0
  }
}
