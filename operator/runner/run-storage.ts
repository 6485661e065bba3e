// The ConfigMaps in which a runner leaves its resume state for a successor. They are owned by the experiment. They are not in the
// store of results, because a run must not depend on that.

import { hash } from 'node:crypto'
import { promisify } from 'node:util'
import { gunzip, gzip } from 'node:zlib'
import pLimit from 'p-limit'
import { experimentStatusSchema } from '../../api/status.ts'
import { MAX_RUN_BYTES } from '../../chaos/journal/record.ts'
import { type ResumeState, resumeStateSchema } from '../../chaos/runner/resume-state.ts'
import { resumeStateObject, runnerLabels } from '../chaos/names.ts'
import { experiments, type StoredExperiment } from '../chaos/stored-experiment.ts'
import type { Api } from '../runtime/api.ts'
import { controlledBy } from '../runtime/owner.ts'
import { type ConfigMap, resources } from '../runtime/resource.ts'
import type { Intent, Writer } from '../runtime/writer.ts'
import { ResumeStateClaim } from './claim.ts'
import type { RunnerStatus } from './outcome.ts'
import { persistently } from './persistently.ts'

const RESUME_STATE_KEY = 'resumeState.json.gz'
/** The names of the ConfigMaps in which a large resume state continues. */
const CONTINUED_KEY = 'continuedIn'
const OUTCOME_KEY = 'outcome.json'
/** A ConfigMap takes 1 MiB. */
const PIECE_BYTES = 1_000_000
/** How long a run waits for the API server to store a resume state. Without it the run may not continue. */
const RESUME_STATE_WITHIN_MS = 15_000
const NOTE_WITHIN_MS = 2_000
/** Notes are skipped so that they stay below this many bytes of JSON a second. They cost the time of the runner and of etcd. */
const NOTE_BYTES_PER_SECOND = 200_000

const pack = promisify(gzip)
const unpack = promisify<Buffer, { maxOutputLength: number }, Buffer>(gunzip)
const encoded = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64')
const decoded = (text: string): unknown => JSON.parse(Buffer.from(text, 'base64').toString('utf8'))

export class RunStorage {
  /** The final status of a predecessor that ended before it could write it. `takeOver` sets it. */
  earlierOutcome: RunnerStatus | undefined
  readonly #api: Api
  readonly #writer: Writer
  readonly #holder: string
  readonly #owner: StoredExperiment
  readonly #claim: ResumeStateClaim
  readonly #inTurn = pLimit(1)
  #noting = false
  #nextNoteAt = 0
  /** Further pieces never overwrite those that the stored state may name. So two sets alternate, and a failed write leaves both. */
  #failedWrites = 0
  #set = 0

  /** `holder`: the unique name of this runner. */
  constructor(api: Api, writer: Writer, owner: StoredExperiment, holder: string) {
    this.#api = api
    this.#writer = writer
    this.#holder = holder
    this.#owner = owner
    const { namespace, uid = '', name } = owner.metadata
    const object = this.#object(resumeStateObject(name))
    this.#claim = new ResumeStateClaim({
      api,
      writer,
      holder,
      owner: uid,
      object,
      name: { namespace, name: object.metadata.name },
    })
  }

  /**
   * Makes this runner the one that may act. Resolves with its predecessor's resume state; undefined when there was none.
   * @throws the last error of the API server, Error when the resume state cannot be read
   */
  async takeOver(signal: AbortSignal): Promise<ResumeState | undefined> {
    const data = await this.#claim.take(signal)
    const { [RESUME_STATE_KEY]: first, [CONTINUED_KEY]: continued, [OUTCOME_KEY]: outcome } = data ?? {}
    if (outcome !== undefined) this.earlierOutcome = experimentStatusSchema.parse(decoded(outcome))
    if (first === undefined) return undefined
    const pieces = [first]
    const { namespace } = this.#owner.metadata
    for (const name of continued === undefined ? [] : (decoded(continued) as string[]))
      pieces.push(
        (await this.#api.get(resources.configMaps, { namespace, name }, signal)).binaryData?.[RESUME_STATE_KEY] ?? '',
      )
    const packed = Buffer.concat(pieces.map(piece => Buffer.from(piece, 'base64')))
    const json = await unpack(packed, { maxOutputLength: MAX_RUN_BYTES })
    return resumeStateSchema.parse(JSON.parse(json.toString('utf8')))
  }

  /** Resolves when this runner may still act. @throws SupersededError, ApiError, ConnectionError */
  async check(signal: AbortSignal): Promise<void> {
    await this.#claim.check(signal)
  }

  /** Resolves when the resume state is stored. Calls are queued. @throws SupersededError, the last error of the API server */
  async saveResumeState(resumeState: ResumeState, signal: AbortSignal): Promise<void> {
    await this.#inTurn(() =>
      this.#write(resumeState, write => persistently(RESUME_STATE_WITHIN_MS, signal, () => write(signal))),
    )
  }

  /** Tries once to store the resume state, unless another one is being stored. */
  noteResumeState(resumeState: ResumeState, signal: AbortSignal): void {
    if (this.#noting || performance.now() < this.#nextNoteAt) return
    this.#noting = true
    this.#inTurn(() =>
      this.#write(resumeState, write => write(AbortSignal.any([signal, AbortSignal.timeout(NOTE_WITHIN_MS)]))),
    )
      // A newer resume state follows soon, and a replaced runner learns of that elsewhere.
      .catch(() => {})
      .finally(() => {
        this.#noting = false
      })
  }

  /** Replaces the resume state with the final status. @throws as `saveResumeState` */
  async saveOutcome(status: RunnerStatus, signal: AbortSignal): Promise<void> {
    const write = () => this.#claim.write({ [OUTCOME_KEY]: encoded(status) }, signal)
    await this.#inTurn(() => persistently(RESUME_STATE_WITHIN_MS, signal, write))
  }

  /** Writes the further pieces, and then the first, which names them. `attempt` carries out each write. */
  async #write(
    resumeState: ResumeState,
    attempt: (write: (signal: AbortSignal) => Promise<unknown>) => Promise<unknown>,
  ): Promise<void> {
    const json = JSON.stringify(resumeState)
    this.#nextNoteAt = performance.now() + (1_000 * json.length) / NOTE_BYTES_PER_SECOND
    const packed = await pack(json)
    const piece = (index: number) => ({
      [RESUME_STATE_KEY]: packed.toString('base64', index * PIECE_BYTES, (index + 1) * PIECE_BYTES),
    })
    const set = hash('sha256', `${this.#holder} ${this.#failedWrites} ${this.#set}`).slice(0, 8)
    const names = Array.from(
      { length: Math.ceil(packed.length / PIECE_BYTES) - 1 },
      (_, index) => `${resumeStateObject(this.#owner.metadata.name)}-${set}-${index + 1}`,
    )
    for (const [index, name] of names.entries()) {
      const map = { ...this.#object(name), binaryData: piece(index + 1) }
      await attempt(signal => this.#writer.apply(resources.configMaps, map, signal))
    }
    try {
      const data = { ...piece(0), ...(names.length > 0 && { [CONTINUED_KEY]: encoded(names) }) }
      await attempt(signal => this.#claim.write(data, signal))
      this.#set = 1 - this.#set
    } catch (error) {
      this.#failedWrites++
      throw error
    }
  }

  #object(name: string): Intent<ConfigMap> {
    const { metadata } = this.#owner
    const { apiVersion, kind } = experiments
    return {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: {
        name,
        namespace: metadata.namespace ?? '',
        labels: runnerLabels(metadata.name),
        ownerReferences: [controlledBy({ apiVersion, kind, metadata })],
      },
    }
  }
}
