// ConfigMaps in which a runner stores its run. They are owned by the experiment. The checkpoint is for the runner's
// successor, the record for people and for `trellis chaos judge`.
import { promisify } from 'node:util'
import { gunzip, gzip } from 'node:zlib'
import type { RunRecord } from '../../api/run.ts'
import { checkpointSchema, type RunCheckpoint } from '../../chaos/runner/checkpoint.ts'
import { MAX_DATA_BYTES } from '../build/configuration.ts'
import { checkpointObject, recordObject, runnerLabels } from '../chaos/names.ts'
import { experiments, type StoredExperiment } from '../chaos/stored-experiment.ts'
import type { Api } from '../runtime/api.ts'
import { controlledBy } from '../runtime/owner.ts'
import { type ConfigMap, resources } from '../runtime/resource.ts'
import type { Intent, Writer } from '../runtime/writer.ts'
import { CheckpointClaim } from './claim.ts'
import { cutRecord } from './cut-record.ts'
import { persistently } from './persistently.ts'

const CHECKPOINT_KEY = 'checkpoint.json.gz'
export const RECORD_KEY = 'run.json.gz'
/** A checkpoint has some hundred bytes for each node, so one that is larger than this was not written by a runner. */
const MAX_CHECKPOINT_BYTES = 16 * 1024 * 1024
/** How long a run waits for the API server to store a checkpoint. Without it the run may not continue. */
const CHECKPOINT_WITHIN_MS = 15_000
const NOTE_WITHIN_MS = 2_000
const RECORD_WITHIN_MS = 30_000

const pack = promisify(gzip)
const checkpointData = async (checkpoint: RunCheckpoint): Promise<Record<string, string>> => ({
  [CHECKPOINT_KEY]: (await pack(JSON.stringify(checkpoint))).toString('base64'),
})
const unpack = promisify<Buffer, { maxOutputLength: number }, Buffer>(gunzip)

export class RunStorage {
  readonly #writer: Writer
  readonly #owner: StoredExperiment
  readonly #claim: CheckpointClaim
  #saving: Promise<void> = Promise.resolve()
  #noting = false

  /** `holder`: the unique name of this runner. */
  constructor(api: Api, writer: Writer, owner: StoredExperiment, holder: string) {
    this.#writer = writer
    this.#owner = owner
    const { namespace, uid = '', name } = owner.metadata
    const object = this.#object(checkpointObject(name))
    this.#claim = new CheckpointClaim({
      api,
      writer,
      holder,
      owner: uid,
      object,
      name: { namespace, name: object.metadata.name },
    })
  }

  /**
   * Makes this runner the one that may act. Resolves with its predecessor's checkpoint; undefined when there was none.
   * @throws the last error of the API server, Error when the checkpoint cannot be read
   */
  async takeOver(signal: AbortSignal): Promise<RunCheckpoint | undefined> {
    const data = await this.#claim.take(signal)
    const text = data?.[CHECKPOINT_KEY]
    if (text === undefined) return undefined
    const json = await unpack(Buffer.from(text, 'base64'), { maxOutputLength: MAX_CHECKPOINT_BYTES })
    return checkpointSchema.parse(JSON.parse(json.toString('utf8')))
  }

  /** Resolves when this runner may still act. @throws SupersededError, ApiError, ConnectionError */
  async check(signal: AbortSignal): Promise<void> {
    await this.#claim.check(signal)
  }

  /** Resolves when the checkpoint is stored. Calls are queued. @throws SupersededError, the last error of the API server */
  async saveCheckpoint(checkpoint: RunCheckpoint, signal: AbortSignal): Promise<void> {
    const saved = this.#saving.then(async () => {
      const data = await checkpointData(checkpoint)
      await persistently(CHECKPOINT_WITHIN_MS, signal, () => this.#claim.write(data, signal))
    })
    this.#saving = saved.catch(() => {})
    await saved
  }

  /** Tries once to store the checkpoint, unless another one is being stored. */
  noteCheckpoint(checkpoint: RunCheckpoint, signal: AbortSignal): void {
    if (this.#noting) return
    this.#noting = true
    this.#saving = this.#saving
      .then(async () => {
        const soon = AbortSignal.any([signal, AbortSignal.timeout(NOTE_WITHIN_MS)])
        await this.#claim.write(await checkpointData(checkpoint), soon)
      })
      // A newer checkpoint follows soon, and a replaced runner learns of that elsewhere.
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
