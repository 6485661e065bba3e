// Keeps the evidence of one run. It removes the secrets, collects the logs and the scene of a failure (the nodes'
// stacks and data), and fills the run's folder.

import { appendFileSync, closeSync, openSync } from 'node:fs'
import { join } from 'node:path'
import type { LogLine } from '../../api/observing/log-line.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import { testnetsIn } from '../../api/testnet/several-testnets.ts'
import { seedOf } from '../../api/testnet/testnet.ts'
import { seedOfTargets } from '../../chaos/experiment/resolve.ts'
import type { Candidate } from '../../chaos/explore/candidate.ts'
import type { JournalEntry, JournalSink } from '../../chaos/journal/entries.ts'
import { journalInto } from '../../chaos/journal/lines.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import type { RunPaths } from '../../local/state/runs.ts'
import { shipsScripts } from '../../testnet/containers/images.ts'
import type { Recording, RunOrigin, RunRequest, StepListener } from '../driver.ts'
import { describeFailure } from '../failure.ts'
import { warn } from '../warn.ts'
import { referToFailureData } from './failure-notes.ts'
import {
  type FailureScene,
  type RunEvidence,
  readShortJournal,
  runFiles,
  writeEvidence,
  writeRecording,
} from './files.ts'
import { markFolder } from './mark.ts'
import { withPaths, wordFrom } from './paths.ts'
import { deleteFolder, pruneRunFolders } from './prune.ts'
import { keysOfTestnet, RunSecrets } from './secrets.ts'
import { createRunFolder } from './store.ts'

/** The rounds of a soak test have marks of their own. */
const MARKED_FILES = Object.values(runFiles).filter(name => name !== runFiles.rounds)

export interface KeptEvidence extends RunEvidence {
  /** This is the absolute path of the run's folder. It is absent if the run has none, or it could not be written. */
  readonly folder?: string | undefined
}

/**
 * Fills the folder of one run. No method throws, so that the verdict is shown even if the disk is full or a log cannot
 * be read.
 */
export class EvidenceKeeper {
  /** This is the record without secrets. */
  record: RunRecord | undefined
  readonly #root: string
  readonly #request: RunRequest
  readonly #progress: StepListener
  /** This is undefined for a simulation, which has no tokens or commands, and whose keys give access to nothing. */
  #secrets: RunSecrets | undefined
  #recording: Partial<Recording> = {}
  /** Whether the journal was written into the folder as the run went. */
  #hasLiveJournal = false
  #journalFile: number | undefined
  /** Whether the folder is to stay. */
  #isBegun = false
  #folder: string | undefined
  #logs: Promise<readonly LogLine[]> | undefined
  #scene: Promise<FailureScene> | undefined

  constructor(root: string, request: RunRequest, progress: StepListener) {
    this.#root = root
    this.#request = request
    this.#progress = progress
  }

  get folder(): string | undefined {
    return this.#folder
  }

  /** Creates the folder, and returns its journal. Each entry is written immediately, so it outlives this process. */
  openJournal(origin: RunOrigin, copy?: (line: string) => void): JournalSink & { paths: RunPaths | undefined } {
    this.#recording = origin
    const secrets = this.#learnSecrets()
    const append = this.openJournalFile()
    const write = (line: string): void => {
      copy?.(line)
      append(line)
    }
    const folder = this.#folder
    return {
      ...journalInto(write, entry => withoutSecrets(entry, secrets)),
      paths: folder ? { journal: join(folder, runFiles.journal), verdict: join(folder, runFiles.verdict) } : undefined,
    }
  }

  /** Creates the folder, and returns the function that appends text to its journal. */
  openJournalFile(): (text: string) => void {
    this.#hasLiveJournal = true
    this.#writeRecording()
    this.#attempt('the journal cannot be written', () => {
      if (this.#folder) this.#journalFile = openSync(join(this.#folder, runFiles.journal), 'ax')
    })
    return text => {
      const file = this.#journalFile
      // After a failed write the journal is closed, because a line after a torn one would make it unreadable.
      if (file !== undefined && !this.#attempt('the journal stops here', () => appendFileSync(file, text)))
        this.closeJournal()
    }
  }

  /** Takes the recording of the finished run, and removes the secrets from its record. */
  take(recording: Recording): void {
    const { record, reported } = recording
    this.closeJournal()
    this.#recording = { ...this.#recording, ...recording }
    this.#secrets?.learn(recording.secrets ?? [])
    const mayHaveSecrets = !this.#hasLiveJournal && (record?.injector ?? reported?.fidelity) !== 'simulated'
    const secrets = mayHaveSecrets ? this.#learnSecrets() : undefined
    this.record = record && (secrets?.recorded(record) ?? record)
  }

  /** Makes sure that the run has a folder with the files that were run and its journal. */
  begin(): void {
    if (!this.#isBegun) this.#writeRecording()
    this.#isBegun = true
  }

  /** Deletes the folder of a run that did not begin, or that needs none. */
  discard(): void {
    const folder = this.#folder
    this.closeJournal()
    this.#folder = undefined
    if (folder) this.#attempt(`${folder} cannot be deleted`, () => deleteFolder(folder))
  }

  closeJournal(): void {
    const file = this.#journalFile
    this.#journalFile = undefined
    if (file !== undefined) this.#attempt('the journal may be incomplete', () => closeSync(file))
  }

  #learnSecrets(): RunSecrets {
    const { secrets = [] } = this.#recording
    this.#secrets = new RunSecrets(documentsOf(this.#request), [
      ...secrets,
      ...testnetsIn(this.#request.testnet).flatMap(keysOfTestnet),
    ])
    return this.#secrets
  }

  /**
   * Writes the input files and the journal. A second call writes them again, because the faults of a script are known
   * only at its end.
   */
  #writeRecording(): void {
    this.#attempt('the folder of the run cannot be written', () => {
      const { testnet, experiment, repeatedBy } = this.#request
      const { record, journal, testnetFolder } = this.#recording
      const documents = documentsOf(this.#request, record && repeatedBy?.(record))
      const safe = (this.#secrets ?? new RunSecrets(documents)).repeating(documents)
      const recorded = this.#hasLiveJournal && this.#folder ? {} : { record: this.record, journal }
      const folder = this.#folder ?? this.#createFolder(experiment.metadata.name)
      // In a container an absolute path names a file of the image, and a relative one is among the Testnet's scripts.
      const shipsFiles = shipsScripts(testnet.spec)
      const origins = testnetFolder && {
        testnet: testnetFolder,
        experiment: shipsFiles ? testnetFolder : process.cwd(),
      }
      const write = (path: string): string => (shipsFiles ? wordFrom(folder, path) : path)
      writeRecording(folder, origins ? withPaths(safe, origins, write) : safe, recorded)
      this.#mark(folder, true)
    })
  }

  /** Creates the folder. Its mark comes first, so that nobody takes it for that of a killed run. */
  #createFolder(experiment: string): string {
    this.#folder = createRunFolder(this.#root, experiment, Date.now())
    this.#mark(this.#folder, true)
    return this.#folder
  }

  #mark(folder: string, isWriting: boolean): void {
    markFolder(folder, MARKED_FILES, isWriting ? { growing: runFiles.journal } : undefined)
  }

  /** Completes the folder, if the run has or needs one. A second call replaces the verdict. */
  async keep(judged: Verdict): Promise<KeptEvidence> {
    const { record } = this
    const verdict = this.#secrets?.recorded(judged) ?? judged
    const { needsFolder, keepsLogs, keepsOlderRuns, isTrial } = this.#request
    if (needsFolder?.(verdict)) this.begin()
    if (verdict.result === 'failed' && (this.#isBegun || isTrial)) this.#scene ??= this.#takeScene(judged)
    const scene = await this.#scene
    if (!this.#isBegun) {
      // A search keeps the journals of its finds itself.
      const journal = verdict.result === 'failed' ? this.#readJournal() : undefined
      this.discard()
      return { record, verdict, journal, ...scene }
    }
    const logs = verdict.result !== 'passed' || keepsLogs ? await this.logs() : undefined
    const folder = this.#folder
    if (!folder) return { record, verdict, logs, ...scene }
    const dataFile = scene?.dataFile
    if (dataFile) this.#attempt(`${folder} is incomplete`, () => referToFailureData(folder, dataFile))
    this.#attempt(`${folder} is incomplete`, () => {
      writeEvidence(folder, { record, verdict, logs, ...scene })
      this.#mark(folder, verdict.soak?.isRunning === true)
    })
    if (!keepsOlderRuns)
      this.#attempt('older runs cannot be deleted', () =>
        warn(this.#progress, pruneRunFolders(this.#root, folder, Date.now())),
      )
    return { record, verdict, logs, folder, ...scene }
  }

  /** Returns the lines of all nodes without secrets. They are read once. */
  logs(): Promise<readonly LogLine[]> {
    this.#logs ??= this.#readLogs()
    return this.#logs
  }

  /**
   * Collects the scene. The data comes first, because it keeps changing. The stacks come last, because a node may write
   * them to its log, and may be ended to get them.
   */
  async #takeScene(verdict: Verdict): Promise<FailureScene> {
    const { saveData, threads } = this.#recording
    const dataFile = await saveData?.().catch(error => {
      const why = error.syscall || error.name === 'AbortError' ? error.message : describeFailure(error).problems[0]
      this.#progress.line(`the data of the nodes were not saved: ${why}`)
    })
    if (threads) await this.logs()
    const dumps = (await threads?.(verdict)) ?? []
    const safe = dumps.map(({ node, text }) => ({ node, text: this.#secrets?.text(text) ?? text }))
    return { ...(dataFile && { dataFile }), ...(safe.length > 0 && { threads: safe }) }
  }

  #readJournal(): string | undefined {
    let { journal } = this.#recording
    this.#attempt('the journal cannot be read', () => {
      if (this.#folder) journal = readShortJournal(this.#folder)
    })
    return journal
  }

  async #readLogs(): Promise<readonly LogLine[]> {
    try {
      const lines = (await this.#recording.logs?.()) ?? []
      return this.#secrets?.logs(lines) ?? lines
    } catch (error) {
      this.#progress.line(`the logs of the nodes cannot be read: ${(error as Error).message}`)
      return []
    }
  }

  /** Calls `write`, and returns whether it succeeded. An error is printed after `what`, and not thrown. */
  #attempt(what: string, write: () => void): boolean {
    try {
      write()
      return true
    } catch (error) {
      const { message, syscall } = error as NodeJS.ErrnoException
      const fix = syscall ? '; set TRELLIS_RUNS to a folder that can be written' : ''
      this.#progress.line(`${what}: ${message}${fix}`)
      return false
    }
  }
}

function withoutSecrets(entry: JournalEntry, secrets: RunSecrets): JournalEntry {
  if (entry.kind === 'other') return { ...entry, entry: withoutSecrets(entry.entry, secrets) as typeof entry.entry }
  // A route stays as it is, because the judge compares the names of its testnets.
  if (entry.kind === 'route') return entry
  if (entry.kind === 'block-reading') return { ...entry, reading: secrets.reading(entry.reading) }
  if (entry.kind === 'run') return { ...entry, record: secrets.recorded(entry.record) }
  return entry.kind === 'facts' ? { ...entry, facts: secrets.recorded(entry.facts) } : secrets.recorded(entry)
}

/** Returns the documents that repeat a run. They include the seed of a simulation. */
function documentsOf(
  { testnet, seed = seedOf(testnet), ...request }: RunRequest,
  experiment = request.experiment,
): Candidate {
  if (seed === seedOf(testnet)) return { testnet, experiment }
  return {
    testnet: { ...testnet, spec: { ...testnet.spec, seed } },
    experiment: { ...experiment, spec: { ...experiment.spec, seed: seedOfTargets(experiment, seed) } },
  }
}
