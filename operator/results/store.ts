// Keeps the results of all namespaces: their blobs in a back end, and an index in memory. A *result* is what one run
// has left: a summary, and *parts*, which are the archives of its files. Only one process may use a back end.

import { Readable } from 'node:stream'
import pLimit from 'p-limit'
import { unlessAborted } from '../../foundation/async/unless-aborted.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { boundedText } from '../../foundation/net/bounded-text.ts'
import { NewerFormatError, StoredFormat } from '../../foundation/stored-format.ts'
import type { ResultBackend } from './backend.ts'
import {
  type KeptResult,
  MAX_RESULT_SUMMARY_BYTES,
  RESULT_ID,
  RESULT_NAMESPACE,
  RESULT_PART,
  ResultStoreError,
  type ResultSummary,
  resultSummarySchema,
} from './protocol.ts'
import { type Retention, resultsToDelete } from './retention.ts'

const SUMMARY = 'summary.json'
const ARCHIVE = '.tar.gz'
/** A result may have this many parts. The folder of a run has about ten. */
const MAX_PARTS = 128
/** A part may have this many bytes. The largest record has 512 MiB before it is compressed. */
const MAX_PART_BYTES = 1024 ** 3
const READS_AT_START = 16

const summaryFormat = new StoredFormat({ name: 'result summary' })

interface Entry {
  readonly namespace: string
  readonly id: string
  summary: ResultSummary | undefined
  /** Present if a newer release has stored the result. This store then lists it, and neither changes nor deletes it. */
  refusal?: string
  /** The size of each blob, by the last name of its key. */
  readonly blobs: Map<string, number>
  writtenAt: number
  /** The uploads to this result that are in progress. */
  readonly uploads: Set<Upload>
}

interface Upload {
  /** The number of bytes that the upload has reserved. */
  readonly bytes: number
  readonly cancel: () => void
}

export class ResultStore {
  readonly #backend: ResultBackend
  readonly #retention: Retention
  readonly #now: () => number
  readonly #entries = new Map<string, Entry>()
  readonly #inTurn = pLimit(1)

  private constructor(backend: ResultBackend, retention: Retention, now: () => number) {
    this.#backend = backend
    this.#retention = retention
    this.#now = now
  }

  /**
   * Reads the index. It ignores blobs with other keys than ours, and never deletes them.
   * @throws the back end's error
   */
  static async open(backend: ResultBackend, retention: Retention, now = Date.now): Promise<ResultStore> {
    const store = new ResultStore(backend, retention, now)
    for await (const { key, bytes, writtenAt } of backend.list()) {
      const [namespace = '', id = '', name = '', ...rest] = key.split('/')
      const isOurs = name === SUMMARY || (name.endsWith(ARCHIVE) && RESULT_PART.test(partOf(name)))
      if (!isOurs || rest.length > 0 || !RESULT_NAMESPACE.test(namespace) || !RESULT_ID.test(id)) continue
      const entry = store.#entry(namespace, id)
      entry.blobs.set(name, bytes)
      entry.writtenAt = Math.max(entry.writtenAt, writtenAt)
    }
    await pLimit(READS_AT_START).map([...store.#entries.values()], async entry => {
      if ((entry.blobs.get(SUMMARY) ?? Infinity) > MAX_RESULT_SUMMARY_BYTES) return
      const text = await boundedText(
        { body: (await backend.get(keyOf(entry, SUMMARY))) ?? null },
        MAX_RESULT_SUMMARY_BYTES,
      )
      Object.assign(entry, openSummary(entry, text))
    })
    return store
  }

  namespaces(): string[] {
    return [...new Set(this.#entries.values().map(({ namespace }) => namespace))]
  }

  /** Returns the results of a namespace, the oldest first. */
  list(namespace: string): KeptResult[] {
    return [...this.#entries.values()]
      .flatMap(entry => (entry.namespace === namespace && toKeptResult(entry)) || [])
      .sort((a, b) => (a.id < b.id ? -1 : 1))
  }

  find(namespace: string, id: string): KeptResult | undefined {
    const entry = this.#entries.get(`${namespace}/${id}`)
    return entry && toKeptResult(entry)
  }

  /** Creates the result, or replaces its summary. @throws ResultStoreError, the back end's error */
  async putSummary(namespace: string, id: string, summary: ResultSummary): Promise<void> {
    const bytes = Buffer.from(JSON.stringify(summaryFormat.stamp(summary)))
    const entry = this.#entry(namespace, id)
    if (entry.refusal) throw new ResultStoreError(409, entry.refusal)
    await this.#put(entry, SUMMARY, Readable.from([bytes]), bytes.length)
    entry.summary = summary
  }

  /** Stores one part of an existing result. @throws ResultStoreError, or the back end's error. */
  async putPart(namespace: string, id: string, part: string, body: AsyncIterable<Uint8Array>, bytes: number) {
    const entry = this.#existing(namespace, id)
    if (!entry.blobs.has(part + ARCHIVE) && entry.blobs.size + entry.uploads.size > MAX_PARTS)
      throw new ResultStoreError(413, `a result can have at most ${MAX_PARTS} parts`)
    if (bytes > MAX_PART_BYTES)
      throw new ResultStoreError(413, `${part} has ${bytes} bytes, and the limit is ${MAX_PART_BYTES}`)
    await this.#put(entry, part + ARCHIVE, body, bytes)
  }

  /** Returns the archive of one part. @throws ResultStoreError 404, or the back end's error. */
  async getPart(namespace: string, id: string, part: string): Promise<AsyncIterable<Uint8Array>> {
    const body = await this.#backend.get(keyOf(this.#existing(namespace, id), part + ARCHIVE))
    if (!body) throw new ResultStoreError(404, `${id} has no ${part}`)
    return body
  }

  /** Deletes the results that are beyond the retention, and resolves with whether the others are within it. */
  prune(): Promise<boolean> {
    return this.#inTurn(async () => {
      const all = [...this.#entries.values()].map(entry => ({
        entry,
        namespace: entry.namespace,
        id: entry.id,
        phase: entry.summary?.status.phase,
        bytes: sizeOf(entry),
        writtenAt: entry.writtenAt,
        isBusy: entry.uploads.size > 0 || entry.refusal !== undefined,
      }))
      for (const { entry } of resultsToDelete(all, this.#retention, this.#now())) {
        if (entry.uploads.size > 0) continue
        entry.summary = undefined
        // The summary goes first, so that no process lists half a result.
        for (const name of new Set([SUMMARY, ...entry.blobs.keys()])) await this.#delete(entry, name)
        if (entry.uploads.size === 0) this.#entries.delete(`${entry.namespace}/${entry.id}`)
      }
      const bytes = totalSizeOf([...this.#entries.values()])
      return bytes <= this.#retention.maxBytes && this.#entries.size <= this.#retention.maxResults
    })
  }

  /** Writes one blob, after making room for it. @throws ResultStoreError 507 if there is no room. */
  async #put(entry: Entry, name: string, body: AsyncIterable<Uint8Array>, bytes: number): Promise<void> {
    const full = (): Error =>
      new ResultStoreError(507, `there is no room for ${bytes} more bytes; raise results.size in the chart`)
    const cancelled = new AbortController()
    const upload = { bytes, cancel: () => cancelled.abort(full()) }
    entry.uploads.add(upload)
    try {
      // An upload that can never fit is refused first, so that no other results are deleted for it.
      if (sizeOf(entry) > this.#retention.maxBytes) throw full()
      while (!(await this.prune())) if (cancelled.signal.aborted || !this.#cancelUploadFor(entry)) throw full()
      await this.#backend.put(keyOf(entry, name), untilAborted(body, cancelled.signal), bytes)
      entry.blobs.set(name, bytes)
      entry.writtenAt = this.#now()
    } catch (error) {
      throw cancelled.signal.reason ?? error
    } finally {
      entry.uploads.delete(upload)
    }
  }

  /**
   * Makes room for this entry by cancelling the largest upload of the namespace that uses the most, unless that is the
   * entry's own namespace. Returns whether it cancelled one.
   */
  #cancelUploadFor({ namespace }: Entry): boolean {
    const [largest = []] = [...Map.groupBy(this.#entries.values(), entry => entry.namespace).values()].sort(
      (a, b) => totalSizeOf(b) - totalSizeOf(a),
    )
    const [found] = largest
      .flatMap(entry => (entry.namespace === namespace ? [] : [...entry.uploads].map(upload => ({ entry, upload }))))
      .sort((a, b) => b.upload.bytes - a.upload.bytes)
    found?.entry.uploads.delete(found.upload)
    found?.upload.cancel()
    return found !== undefined
  }

  async #delete(entry: Entry, name: string): Promise<void> {
    await this.#backend.delete(keyOf(entry, name))
    entry.blobs.delete(name)
  }

  /** Returns the index entry of a result, and creates an empty one if there is none. */
  #entry(namespace: string, id: string): Entry {
    const empty = { namespace, id, summary: undefined, blobs: new Map(), writtenAt: 0, uploads: new Set<Upload>() }
    return this.#entries.getOrInsert(`${namespace}/${id}`, empty)
  }

  #existing(namespace: string, id: string): Entry {
    const entry = this.#entries.get(`${namespace}/${id}`)
    if (!entry?.summary) throw resultIsGone(id)
    if (entry.refusal) throw new ResultStoreError(409, entry.refusal)
    return entry
  }
}

/** Parses a stored summary. That of a newer release is replaced with one whose message says so. */
function openSummary({ id, writtenAt }: Entry, text: string | undefined): Pick<Entry, 'summary' | 'refusal'> {
  try {
    return { summary: resultSummarySchema.safeParse(summaryFormat.open(tryParseJson(text), id)).data }
  } catch (error) {
    if (!(error instanceof NewerFormatError)) return { summary: undefined }
    const createdAt = new Date(writtenAt).toISOString()
    const status = { message: error.message }
    return { summary: { name: id, uid: '', testnet: '', createdAt, status }, refusal: error.message }
  }
}

export const resultIsGone = (id: string): ResultStoreError =>
  new ResultStoreError(404, `it does not have ${id}; the retention has ended, or a store without a volume was replaced`)

const keyOf = ({ namespace, id }: Entry, name: string): string => `${namespace}/${id}/${name}`
const partOf = (name: string): string => name.slice(0, -ARCHIVE.length)
const sizeOf = ({ blobs, uploads }: Entry): number =>
  [...blobs.values(), ...uploads.values().map(({ bytes }) => bytes)].reduce((a, b) => a + b, 0)
const totalSizeOf = (entries: readonly Entry[]): number => entries.reduce((sum, entry) => sum + sizeOf(entry), 0)
const toKeptResult = ({ id, summary, blobs }: Entry): KeptResult | undefined =>
  summary && { id, summary, parts: [...blobs.keys()].filter(name => name !== SUMMARY).map(partOf) }

/** Yields the chunks, and throws when the signal aborts, also while the sender is silent. */
async function* untilAborted(body: AsyncIterable<Uint8Array>, signal: AbortSignal): AsyncIterable<Uint8Array> {
  const chunks = body[Symbol.asyncIterator]()
  for (;;) {
    const { done, value } = await unlessAborted(chunks.next(), signal)
    if (done) return
    yield value
  }
}
