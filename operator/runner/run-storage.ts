// ConfigMaps in which a runner stores its run. They are owned by the experiment. The resume state is for the runner's
// successor, the record for people and for `trellis chaos judge`.

import { promisify } from 'node:util'
import { gunzip, gzip } from 'node:zlib'
import pLimit from 'p-limit'
import type { RunRecord } from '../../chaos/record.ts'
import { type ResumeState, resumeStateSchema } from '../../chaos/runner/resume-state.ts'
import { MAX_DATA_BYTES } from '../build/configuration.ts'
import { recordObject, resumeStateObject, runnerLabels } from '../chaos/names.ts'
import { experiments, type StoredExperiment } from '../chaos/stored-experiment.ts'
import type { Api } from '../runtime/api.ts'
import { controlledBy } from '../runtime/owner.ts'
import { type ConfigMap, resources } from '../runtime/resource.ts'
import type { Intent, Writer } from '../runtime/writer.ts'
import { ResumeStateClaim } from './claim.ts'
import { cutRecord } from './cut-record.ts'
import { persistently } from './persistently.ts'

const RESUME_STATE_KEY = 'resumeState.json.gz'
export const RECORD_KEY = 'run.json.gz'
/** A resume state has some hundred bytes for each node, so one that is larger than this was not written by a runner. */
const MAX_RESUME_STATE_BYTES = 16 * 1024 * 1024
/** How long a run waits for the API server to store a resume state. Without it the run may not continue. */
const RESUME_STATE_WITHIN_MS = 15_000
const NOTE_WITHIN_MS = 2_000
const RECORD_WITHIN_MS = 30_000

const pack = promisify(gzip)
const resumeStateData = async (resumeState: ResumeState): Promise<Record<string, string>> => ({
  [RESUME_STATE_KEY]: (await pack(JSON.stringify(resumeState))).toString('base64'),
})
const unpack = promisify<Buffer, { maxOutputLength: number }, Buffer>(gunzip)

export class RunStorage {
  readonly #writer: Writer
  readonly #owner: StoredExperiment
  readonly #claim: ResumeStateClaim
  readonly #inTurn = pLimit(1)
  #noting = false

  /** `holder`: the unique name of this runner. */
  constructor(api: Api, writer: Writer, owner: StoredExperiment, holder: string) {
    this.#writer = writer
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
    const text = data?.[RESUME_STATE_KEY]
    if (text === undefined) return undefined
    const json = await unpack(Buffer.from(text, 'base64'), { maxOutputLength: MAX_RESUME_STATE_BYTES })
    return resumeStateSchema.parse(JSON.parse(json.toString('utf8')))
  }

  /** Resolves when this runner may still act. @throws SupersededError, ApiError, ConnectionError */
  async check(signal: AbortSignal): Promise<void> {
    await this.#claim.check(signal)
  }

  /** Resolves when the resume state is stored. Calls are queued. @throws SupersededError, the last error of the API server */
  async saveResumeState(resumeState: ResumeState, signal: AbortSignal): Promise<void> {
    await this.#inTurn(async () => {
      const data = await resumeStateData(resumeState)
      await persistently(RESUME_STATE_WITHIN_MS, signal, () => this.#claim.write(data, signal))
    })
  }

  /** Tries once to store the resume state, unless another one is being stored. */
  noteResumeState(resumeState: ResumeState, signal: AbortSignal): void {
    if (this.#noting) return
    this.#noting = true
    this.#inTurn(async () => {
      const soon = AbortSignal.any([signal, AbortSignal.timeout(NOTE_WITHIN_MS)])
      await this.#claim.write(await resumeStateData(resumeState), soon)
    })
      // A newer resume state follows soon, and a replaced runner learns of that elsewhere.
      .catch(() => {})
      .finally(() => {
        this.#noting = false
      })
  }

  /** Stores the record, without its middle if it is too large, and resolves with the ConfigMap's name. @throws as above */
  async saveRecord(record: RunRecord, signal: AbortSignal): Promise<string> {
    const name = recordObject(this.#owner.metadata.name)
    const bytes = await cutRecord(record, MAX_DATA_BYTES, async cut => await pack(JSON.stringify(cut)))
    const map = { ...this.#object(name), binaryData: { [RECORD_KEY]: bytes.toString('base64') } }
    await persistently(RECORD_WITHIN_MS, signal, () => this.#writer.apply(resources.configMaps, map, signal))
    return name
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
