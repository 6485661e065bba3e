// Manages the folders of runs on this machine. It names them and lists them.

import { existsSync, mkdirSync, readdirSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { Verdict } from '../../api/results/verdict.ts'
import { rootOfStateFolders } from '../../local/state/state-folder.ts'
import { readRunVerdict, runFiles } from './files.ts'
import { isBeingWritten } from './mark.ts'

/** A folder's name is its time of creation in UTC and its experiment, such as `20260131-120041-halves`. */
const RUN_NAME = /^(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d)-[a-z0-9-]+$/

export interface PastRun {
  readonly name: string
  readonly folder: string
  /** This is the time of the journal's last entry, or of a soak test's last round, in epoch milliseconds. */
  readonly endedAt: number
  /** This is undefined while the folder is being written, and if its process was killed before the end. */
  readonly verdict: Verdict | undefined
  /** Whether its process has ended before the last verdict. */
  readonly isKilled: boolean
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
    .map(name => {
      const folder = join(root, name)
      const endedAt =
        statSync(join(folder, runFiles.journal), { throwIfNoEntry: false })?.mtimeMs ??
        statSync(join(folder, runFiles.rounds), { throwIfNoEntry: false })?.mtimeMs ??
        Date.parse(name.replace(RUN_NAME, '$1-$2-$3T$4:$5:$6Z'))
      const verdict = readRunVerdict(folder)
      return { name, folder, endedAt, verdict, isKilled: wasKilled(folder, verdict) }
    })
}

/** Tells whether the process of a run has ended before its last verdict. `verdict` is the one in its folder. */
export function wasKilled(folder: string, verdict: Verdict | undefined): boolean {
  if (verdict && !verdict.soak?.isRunning) return false
  // The files are read again, because the process may have finished the folder meanwhile.
  if (isBeingWritten(folder)) return false
  return !existsSync(join(folder, runFiles.verdict)) || readRunVerdict(folder)?.soak?.isRunning === true
}

/** Returns the name of the run's experiment. Without a verdict, only the name of its folder says it. */
export const experimentOf = ({ name, verdict }: PastRun): string => verdict?.experiment ?? name.replace(/^\d+-\d+-/, '')

export const isRunOf = (experiment: string, run: PastRun): boolean => experimentOf(run) === experiment
