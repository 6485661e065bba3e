// Keeps the evidence of one run: it removes the secrets, collects the logs, and fills the run's folder.

import type { LogLine } from '../../api/log-line.ts'
import { seedOf } from '../../api/testnet.ts'
import type { Verdict } from '../../api/verdict.ts'
import type { Candidate } from '../../chaos/explore/candidate.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import type { Recording, RunRequest, StepListener } from '../driver.ts'
import { type RunEvidence, writeEvidence, writeRecording } from './files.ts'
import { withPaths } from './paths.ts'
import { keysOfTestnet, RunSecrets } from './secrets.ts'
import { createRunFolder, pruneRunFolders } from './store.ts'

export interface KeptEvidence extends RunEvidence {
  /** The absolute path of the run's folder; absent when it has none, or that could not be written. */
  readonly folder?: string | undefined
}

/** No method throws, because a full disk or a log that cannot be read must not cost the verdict. */
export class EvidenceKeeper {
  /** The record without secrets. */
  readonly record: RunRecord | undefined
  readonly #root: string
  readonly #request: RunRequest
  readonly #recording: Recording
  readonly #progress: StepListener
  /** Undefined for a simulation, which has neither tokens nor commands, and whose keys open nothing. */
  readonly #secrets: RunSecrets | undefined
  #folder: string | undefined
  #logs: Promise<readonly LogLine[]> | undefined

  constructor(root: string, request: RunRequest, recording: Recording, progress: StepListener) {
    this.#root = root
    this.#request = request
    this.#recording = recording
    this.#progress = progress
    const { record, reported, secrets = [] } = recording
    if ((record?.injector ?? reported?.fidelity) !== 'simulated')
      this.#secrets = new RunSecrets(documentsOf(request), [...secrets, ...keysOfTestnet(request.testnet)])
    this.record = record && (this.#secrets?.recorded(record) ?? record)
  }

  /** Creates the folder with the files that were run and the record, unless it exists. Returns its path. */
  begin(): string | undefined {
    if (this.#folder) return this.#folder
    this.#attempt('the folder of the run cannot be written', () => {
      const { experiment, repeatedBy } = this.#request
      const { record, testnetFolder } = this.#recording
      const documents = documentsOf(this.#request, record && repeatedBy?.(record))
      const safe = (this.#secrets ?? new RunSecrets(documents)).documents(documents)
      const folder = createRunFolder(this.#root, experiment.metadata.name, Date.now())
      const origins = testnetFolder && { testnet: testnetFolder, experiment: process.cwd() }
      this.#folder = folder
      writeRecording(folder, origins ? withPaths(safe, origins, path => path) : safe, this.record)
    })
    return this.#folder
  }

  /** Completes the folder, if the run has or needs one. A second call replaces the verdict. */
  async keep(judged: Verdict): Promise<KeptEvidence> {
    const { record } = this
    const verdict = this.#secrets?.recorded(judged) ?? judged
    const { needsFolder, keepsLogs } = this.#request
    if (needsFolder?.(verdict)) this.begin()
    if (needsFolder && !this.#folder) return { record, verdict }
    const logs = verdict.result !== 'passed' || keepsLogs ? await this.logs() : undefined
    const folder = this.#folder
    if (!folder) return { record, verdict, logs }
    this.#attempt(`${folder} is incomplete`, () => writeEvidence(folder, { record, verdict, logs }))
    this.#attempt('older runs cannot be deleted', () => pruneRunFolders(this.#root, folder, Date.now()))
    return { record, verdict, logs, folder }
  }

  /** Returns the lines of all nodes without secrets. They are read once. */
  logs(): Promise<readonly LogLine[]> {
    this.#logs ??= this.#readLogs()
    return this.#logs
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

  #attempt(what: string, write: () => void): void {
    try {
      write()
    } catch (error) {
      const { message, syscall } = error as NodeJS.ErrnoException
      const fix = syscall ? '; set TRELLIS_RUNS to a folder that can be written' : ''
      this.#progress.line(`${what}: ${message}${fix}`)
    }
  }
}

/** Returns the files that repeat a run. The seed of a simulation goes into them, as sim/experiment.ts applies it. */
function documentsOf(
  { testnet, seed = seedOf(testnet), ...request }: RunRequest,
  experiment = request.experiment,
): Candidate {
  if (seed === seedOf(testnet)) return { testnet, experiment }
  const { metadata, spec } = experiment
  return {
    testnet: { ...testnet, spec: { ...testnet.spec, seed } },
    experiment: { ...experiment, spec: { ...spec, seed: `${spec.seed ?? metadata.name}/${seed}` } },
  }
}
