// A runner copies its journal into ConfigMaps as the run goes, so that the run can be judged if the runner is lost. The
// experiment owns these ConfigMaps. The copy is not in the store of results, because a verdict must not depend on that
// store.

import { hash } from 'node:crypto'
import { gunzipSync, gzipSync } from 'node:zlib'
import pLimit from 'p-limit'
import { z } from 'zod'
import { MAX_RUN_BYTES } from '../../../chaos/journal/record.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { tryParseJson } from '../../../foundation/json/json.ts'
import { journalObject, runnerLabels } from '../../chaos/names.ts'
import { experiments, type StoredExperiment } from '../../chaos/stored-experiment.ts'
import type { Api } from '../../runtime/api.ts'
import { controlledBy } from '../../runtime/owner.ts'
import { type ConfigMap, resources } from '../../runtime/resource.ts'
import type { Intent, Writer } from '../../runtime/writer.ts'
import { dataOwnedBy, RunnerClaim } from '../claim.ts'
import { withRetry } from '../with-retry.ts'

const JOURNAL_KEY = 'journal.jsonl.gz'
const INDEX_KEY = 'index.json'
const FLUSH_EVERY_MS = 2_000
/** A runner that cannot write for this long may have been replaced. A restart of the API server takes less time. */
const FLUSH_WITHIN_MS = 30_000
/**
 * A runner may report its progress for this long after a write, so a successor waits as long before the final status.
 */
export const HELD_MS = 6_000
/**
 * The newest bytes, the *tail*, are in the main ConfigMap, which every flush writes again. A longer tail moves into
 * further ConfigMaps, the *pieces*.
 */
const MAX_TAIL_BYTES = 128 * 1_024
/** A piece has this many bytes, because a ConfigMap holds 1 MiB. */
const PIECE_BYTES = 1_000_000
/** One run may take this much of etcd. The copy of a longer journal stops here. */
const MAX_STORED_BYTES = 32 * 1_024 ** 2

const indexSchema = z.object({
  /** The names of the ConfigMaps with the older bytes, in order. */
  pieces: z.array(z.string()).default([]),
  /** How many runners have taken the run over. */
  successors: z.int().default(0),
  /** Whether the run went on after the last stored line. */
  isTruncated: z.boolean().default(false),
  /** Whether the final status is written and the store of results has the journal. */
  isOver: z.boolean().default(false),
})
export type EarlierJournal = z.infer<typeof indexSchema> & { readonly journal: string }
type Data = ConfigMap['binaryData']
const bytesIn = (data: Data, key = JOURNAL_KEY): Buffer => Buffer.from(data?.[key] ?? '', 'base64')
const indexIn = (data: Data) => indexSchema.parse(tryParseJson(bytesIn(data, INDEX_KEY).toString()) ?? {})

/**
 * Returns the journal that the experiment's ConfigMaps have; empty when they have none.
 * @throws ApiError, ConnectionError
 */
export async function readStoredJournal(api: Api, owner: StoredExperiment, signal: AbortSignal): Promise<string> {
  const packed = await readPackedJournal(api, owner, signal)
  return packed.length === 0 ? '' : gunzipSync(packed, { maxOutputLength: MAX_RUN_BYTES }).toString()
}

/** Returns the journal as it is stored, compressed with gzip. @throws ApiError, ConnectionError, RangeError */
export async function readPackedJournal(
  api: Api,
  { metadata }: StoredExperiment,
  signal: AbortSignal,
): Promise<Buffer> {
  const read = (name: string) => api.get(resources.configMaps, { namespace: metadata.namespace, name }, signal)
  const data = dataOwnedBy(metadata.uid, await read(journalObject(metadata.name)))
  const older: Buffer[] = []
  let bytes = 0
  for (const name of indexIn(data).pieces) {
    const piece = bytesIn((await read(name)).binaryData)
    older.push(piece)
    bytes += Math.max(MAX_TAIL_BYTES, piece.length)
    if (bytes > 2 * MAX_STORED_BYTES) throw new RangeError('the journal has more pieces than a runner stores')
  }
  return Buffer.concat([...older, bytesIn(data)])
}

/**
 * Stores the journal of one run. Its methods throw SupersededError if another runner has taken over, and otherwise the
 * last error of the API server.
 */
export class JournalStorage {
  readonly #api: Api
  readonly #writer: Writer
  readonly #holder: string
  readonly #owner: StoredExperiment
  readonly #claim: RunnerClaim
  readonly #inTurn = pLimit(1)
  #index = indexIn(undefined)
  #lines: string[] = []
  /** The newest bytes of the journal. Each flush appends one gzip member. */
  #tail: Buffer = Buffer.alloc(0)
  #storedBytes = 0
  #writtenAt = Number.NEGATIVE_INFINITY

  /** `holder` is the unique name of this runner. */
  constructor(api: Api, writer: Writer, owner: StoredExperiment, holder: string) {
    this.#api = api
    this.#writer = writer
    this.#holder = holder
    this.#owner = owner
    const { namespace, uid = '' } = owner.metadata
    const name = journalObject(owner.metadata.name)
    this.#claim = new RunnerClaim({
      api,
      writer,
      holder,
      owner: uid,
      object: this.#object(name),
      name: { namespace, name },
    })
  }

  /** Whether this runner has written so recently that no successor can have written a final status yet. */
  get isHeld(): boolean {
    return performance.now() - this.#writtenAt < HELD_MS
  }

  /** Makes this runner the only one that can write, and returns what earlier ones have left. */
  async takeOver(signal: AbortSignal): Promise<EarlierJournal> {
    const data = await withRetry(FLUSH_WITHIN_MS, signal, () => this.#claim.take(signal))
    this.#index = indexIn(data)
    this.#index.successors++
    this.#tail = bytesIn(data)
    await this.flush(signal)
    const read = () => readStoredJournal(this.#api, this.#owner, signal)
    return { ...this.#index, journal: await withRetry(FLUSH_WITHIN_MS, signal, read) }
  }

  /** Begins a new journal in place of the stored one. Returns the function that appends a line. */
  begin(): (line: string) => void {
    this.#index = indexIn(undefined)
    this.#tail = Buffer.alloc(0)
    this.#storedBytes = 0
    return line => {
      if (this.#storedBytes < MAX_STORED_BYTES) this.#lines.push(line)
      else this.#index.isTruncated = true
    }
  }

  /** Flushes at intervals until the signal aborts. That is also how a runner learns that it was replaced. */
  async keepFlushing(signal: AbortSignal): Promise<void> {
    for (await pause(FLUSH_EVERY_MS, signal); !signal.aborted; await pause(FLUSH_EVERY_MS, signal))
      await this.flush(signal)
  }

  /** Resolves when the lines so far are stored. */
  flush(signal: AbortSignal): Promise<void> {
    return this.#inTurn(() => withRetry(FLUSH_WITHIN_MS, signal, () => this.#write(signal)))
  }

  /** Empties the ConfigMaps of a run that is over. A runner may not delete them. */
  async clear(signal: AbortSignal): Promise<void> {
    const { pieces } = this.#index
    this.begin()
    this.#index.isOver = true
    await this.flush(signal)
    for (const name of pieces) await this.#writer.apply(resources.configMaps, this.#object(name), signal)
  }

  /** Writes new pieces first, and then the ConfigMap that names them. */
  async #write(signal: AbortSignal): Promise<void> {
    if (this.#lines.length > 0) {
      const member = gzipSync(this.#lines.splice(0).join(''))
      this.#tail = Buffer.concat([this.#tail, member])
      this.#storedBytes += member.length
    }
    while (this.#tail.length > MAX_TAIL_BYTES) {
      // A runner that was replaced must not overwrite the pieces of the next one.
      const own = hash('sha256', this.#holder).slice(0, 8)
      const name = `${journalObject(this.#owner.metadata.name)}-${own}-${this.#index.pieces.length + 1}`
      const binaryData = { [JOURNAL_KEY]: this.#tail.toString('base64', 0, PIECE_BYTES) }
      await this.#writer.apply(resources.configMaps, { ...this.#object(name), binaryData }, signal)
      this.#index.pieces.push(name)
      this.#tail = this.#tail.subarray(PIECE_BYTES)
    }
    const begunAt = performance.now()
    const index = Buffer.from(JSON.stringify(this.#index)).toString('base64')
    await this.#claim.write({ [JOURNAL_KEY]: this.#tail.toString('base64'), [INDEX_KEY]: index }, signal)
    this.#writtenAt = begunAt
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
