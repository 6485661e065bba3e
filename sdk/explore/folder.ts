// Manages the folder of a search. It holds the state from which the search can resume, and a subfolder for each
// failure.

import { hash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmdirSync, rmSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { newSearch, type SearchState } from '../../chaos/explore/state.ts'
import { joinState, searchFormat, splitState } from '../../chaos/explore/stored.ts'
import { findOf, type PlaceOfFailure } from '../../chaos/explore/summary.ts'
import type { TrialRun } from '../../chaos/explore/trial.ts'
import { testnetFor } from '../../chaos/faults/testnet-for.ts'
import { findSummary } from '../../chaos/report/terminal/search-text.ts'
import { NewerFormatError } from '../../foundation/stored-format.ts'
import { trellis } from '../../foundation/text/command-line.ts'
import { truncated } from '../../foundation/text/truncated.ts'
import { type LedgerNote, note } from '../../local/state/ledger.ts'
import { draftOf } from '../../local/state/temporary.ts'
import { secretSeedOf } from '../../testnet/secrets.ts'
import { UsageError } from '../errors.ts'
import { checkOutputs, replaceFile } from '../output-file.ts'
import { dropSpareFailureData, keepFailureData, releaseFailureData } from '../run-folder/failure-data.ts'
import { referToFailureData } from '../run-folder/failure-notes.ts'
import { runFiles, writeCoverage, writeEvidence, writeRecording } from '../run-folder/files.ts'
import { type Origins, withPaths, wordFrom } from '../run-folder/paths.ts'
import { RunSecrets } from '../run-folder/secrets.ts'
import { numberedSecrets } from './numbered-secrets.ts'
import type { CommonSettings } from './settings.ts'

const SEARCH_STATE_FILE = 'search.json'
const SUMMARY_FILE = 'summary.md'
/** The folder of a find has the run in which it was found in this subfolder. */
export const ORIGINAL_FOLDER = 'original'

/** Matches the names that a search gives to its files and folders. */
const OWN_NAME = /^(\d+-.+|unconfirmed|search\.json|coverage\.lcov)$/

/** Holds the values that must not change when a search is resumed. The keys are the words for them in an error. */
export type SearchSubject = Readonly<Record<string, unknown>>

interface StoredSearch {
  readonly subject: SearchSubject
  readonly state: SearchState
}

const hashOf = (value: unknown): string => hash('sha256', JSON.stringify(value))
const failuresIn = ({ finds, toConfirm, unconfirmed }: SearchState): string[] =>
  [...finds, ...toConfirm, ...unconfirmed].map(({ name }) => name)

export class SearchFolder {
  readonly #path: string
  readonly #subject: SearchSubject
  /** Hides the secrets in the stored state. A search that resumes restores them from its input files. */
  readonly #secrets: ReturnType<typeof numberedSecrets>
  readonly #settings: CommonSettings
  readonly #origins: Origins
  /** These are the names of the failures that have a folder. */
  #names: readonly string[] = []
  /** Holds the runs whose folders still lack their logs, by the name of the folder. */
  readonly #withoutLogs = new Map<string, TrialRun>()
  /**
   * These are the files with the node data of all failed trials. Only those that a folder refers to outlast the search.
   */
  readonly #dataFiles = new Map<string, LedgerNote>()
  readonly #dataOfFolders = new Map<string, string | undefined>()
  #writing: Promise<void> = Promise.resolve()

  constructor(path: string, subject: SearchSubject, settings: CommonSettings, origins: Origins) {
    this.#path = path
    this.#secrets = numberedSecrets(subject)
    this.#subject = {
      ...subject,
      '--simulated': settings.simulated === true,
      '--context': Boolean(settings.cluster),
      '--from': settings.from && resolve(settings.from),
    }
    this.#settings = settings
    this.#origins = origins
  }

  /**
   * Returns the state to continue from, or that of a new search.
   * @throws NewerFormatError, or UsageError if the search would overwrite files, or differs from the one that it resumes
   */
  open(seed: string): SearchState {
    const otherFolderFix = 'name another folder with --out'
    const stored = readStored(join(this.#path, SEARCH_STATE_FILE))
    if (!stored) {
      const other = readdirSync(this.#path).find(name => OWN_NAME.test(name))
      if (other === undefined) return newSearch(seed)
      throw new UsageError(`${join(this.#path, other)} is damaged, or no search of Trellis wrote it`, otherFolderFix)
    }
    checkOutputs([{ option: 'the search', kind: 'coverage', file: join(this.#path, runFiles.coverage) }])
    const { state, subject } = this.#secrets.restore(stored)
    if (!this.#settings.resume) {
      if (failuresIn(state).length === 0) return newSearch(seed)
      throw new UsageError(
        `${this.#path} has the failures of an earlier search`,
        `--resume continues it, or ${otherFolderFix}`,
      )
    }
    const before: SearchSubject = { ...subject, '--seed': state.seed }
    const changes = Object.entries({ ...this.#subject, '--seed': this.#settings.seed ?? state.seed }).flatMap(
      ([what, now]) => {
        const then = JSON.stringify(before[what] ?? null)
        return then === JSON.stringify(now ?? null)
          ? []
          : `${what} (then: ${then === 'null' ? 'none' : truncated(then, 80)})`
      },
    )
    if (changes.length > 0)
      throw new UsageError(
        `the search in ${this.#path} differs in ${changes.join(', ')}`,
        `resume it as it was, or ${otherFolderFix}`,
      )
    this.#names = failuresIn(state)
    return state
  }

  /** Writes the state atomically, and removes the folders of failures that the state no longer has. */
  save(state: SearchState): void {
    const inside: PlaceOfFailure = folder => ({ folder, command: this.#commandIn('.') })
    for (const find of state.finds)
      this.#write(join(find.name, SUMMARY_FILE), findSummary(findOf(find, state.finds, inside)))
    const hidden = this.#secrets.hide({ subject: this.#subject, state: splitState(state) })
    const stored = searchFormat.stamp({ checksum: hashOf(hidden.state), ...hidden })
    this.#write(SEARCH_STATE_FILE, JSON.stringify(stored))
    const names = failuresIn(state)
    for (const name of this.#names) if (!names.includes(name)) this.#removeFolder(name)
    this.#names = names
  }

  /** Writes the code coverage of the drawn runs, and replaces that of an earlier search. */
  saveCoverage({ coverage }: SearchState): void {
    this.#remove(runFiles.coverage)
    writeCoverage(this.#path, coverage)
  }

  /** Takes charge of the node data that a trial has saved, so that `close` deletes it if no folder refers to it. */
  adoptData({ dataFile }: TrialRun): void {
    if (dataFile) this.#dataFiles.set(dataFile, note({ kind: 'trial-data', file: dataFile }))
  }

  /**
   * Writes the folder of a run that failed. Its logs follow in the background, so that the search does not wait
   * for them.
   */
  saveRun(name: string, failedRun: TrialRun): void {
    const dataFile = failedRun.dataFile && keepFailureData(failedRun.dataFile) ? failedRun.dataFile : undefined
    const run = { ...failedRun, dataFile }
    const { testnet, experiment } = run.candidate
    // In a cluster the command of a find starts the testnet by itself, where the experiment cannot choose its defaults.
    const candidate = { testnet: this.#settings.cluster ? testnetFor(testnet, [experiment]) : testnet, experiment }
    const here = resolve(this.#path, name)
    const secrets = new RunSecrets(candidate, this.#settings.simulated ? [] : [secretSeedOf(candidate.testnet)])
    const safe = secrets.repeating(candidate, path => wordFrom(here, path))
    const documents = this.#settings.cluster ? safe : withPaths(safe, this.#origins, path => wordFrom(here, path))
    // The folder may have a larger form of the find, which must stay if this process is killed while it writes.
    using draft = draftOf(here)
    writeRecording(draft.path, documents, run)
    writeEvidence(draft.path, run)
    this.#moveRunFiles(draft.path, name)
    if (dataFile) referToFailureData(here, dataFile)
    this.#setData(name, dataFile)
    this.#withoutLogs.set(name, run)
    // Meanwhile a smaller form may have replaced this run, or the run may have turned out to repeat an earlier find.
    const isCurrent = (): boolean => this.#withoutLogs.get(name) === run && existsSync(here)
    this.#writing = this.#writing.then(async () => {
      const logs = isCurrent() ? await run.readLogs?.() : undefined
      if (logs?.length && isCurrent()) writeEvidence(here, { ...run, logs })
      if (this.#withoutLogs.get(name) === run) this.#withoutLogs.delete(name)
    })
    // `close` throws any error of these writes.
    this.#writing.catch(() => {})
  }

  /**
   * Deletes the node data that no folder refers to, and waits until all folders have their logs.
   * @throws the system's error
   */
  async close(): Promise<void> {
    for (const [file, { forget }] of this.#dataFiles) {
      dropSpareFailureData(file)
      forget()
    }
    await this.#writing
  }

  readonly placeOf: PlaceOfFailure = name => ({
    folder: join(this.#path, name),
    command: this.#commandIn(join(this.#path, name)),
  })

  /** Returns the shell command that repeats the failure in this folder. */
  #commandIn(folder: string): string {
    const testnet = join(folder, runFiles.testnet)
    const experiment = join(folder, runFiles.experiment)
    const { cluster, simulated, from } = this.#settings
    const fromFlags = from ? ['--from', resolve(from)] : []
    const start = simulated ? ['--simulated'] : fromFlags
    if (!cluster) return trellis`chaos run ${experiment} --on ${testnet} ${start}`
    const chosen = Object.entries(cluster).flatMap(([flag, value]) => (value ? [`--${flag}`, value] : []))
    const flags = chosen.length > 0 ? chosen : ['--context']
    return `${trellis`up ${testnet} ${flags}`} && ${trellis`chaos run ${experiment} ${flags}`}`
  }

  #write(name: string, text: string): void {
    const file = join(this.#path, name)
    mkdirSync(dirname(file), { recursive: true })
    replaceFile(file, [text])
  }

  /** Removes the files that the search has written. The folder stays if the user has added others. */
  #removeFolder(name: string): void {
    for (const folder of [join(name, ORIGINAL_FOLDER), name]) {
      this.#setData(folder, undefined)
      for (const file of [...Object.values(runFiles), SUMMARY_FILE]) this.#remove(join(folder, file))
      const path = join(this.#path, folder)
      if (existsSync(path) && readdirSync(path).length === 0) rmdirSync(path)
    }
  }

  /** Replaces the files of a run in the named folder with those in `from`. */
  #moveRunFiles(from: string, name: string): void {
    mkdirSync(join(this.#path, name), { recursive: true })
    for (const file of Object.values(runFiles)) {
      this.#remove(join(name, file))
      if (existsSync(join(from, file))) renameSync(join(from, file), join(this.#path, name, file))
    }
  }

  /** Notes which node data the folder refers to now. Its earlier data stay only if a folder still refers to them. */
  #setData(name: string, file: string | undefined): void {
    const earlier = this.#dataOfFolders.get(name)
    this.#dataOfFolders.set(name, file)
    if (earlier && !this.#dataOfFolders.values().some(other => other === earlier)) releaseFailureData(earlier)
  }

  #remove(name: string): void {
    rmSync(join(this.#path, name), { recursive: true, force: true })
  }
}

/** Reads the state file. Returns undefined if it is missing or damaged. @throws NewerFormatError */
function readStored(file: string): StoredSearch | undefined {
  try {
    const stored = JSON.parse(readFileSync(file, 'utf8'))
    const isWhole = stored.checksum === hashOf(stored.state ?? null)
    const opened = searchFormat.open(stored, file) as { subject: SearchSubject; state: unknown }
    const state = isWhole ? joinState(opened.state) : undefined
    return state && { subject: opened.subject, state }
  } catch (error) {
    if (error instanceof NewerFormatError) throw error
    return undefined
  }
}
