// Uploads the folder of a run from the runner's pod to the cluster's store of results. Each file or subfolder is one
// *part* of the result. The pod's token is valid only for that result.

import { createReadStream, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { exponentialDelayMs } from '../../foundation/async/backoff.ts'
import { pause } from '../../foundation/async/pause.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { boundedText } from '../../foundation/net/bounded-text.ts'
import { truncated } from '../../foundation/text/truncated.ts'
import {
  type KeptResult,
  keptResultSchema,
  MAX_SUMMARY_MESSAGE_CHARS,
  RESULTS_TOKEN_FILE,
  ResultStoreError,
  type ResultSummary,
  resultSummarySchema,
  resultsPath,
  STORE_RESTART_MS,
  type StoreFacts,
  storeFactsSchema,
} from '../../operator/results/protocol.ts'
import { listParts, packPart } from '../run-folder/parts.ts'

const MAX_ANSWER_BYTES = 1024 * 1024
const backoff = { baseMs: 250, maxMs: 3_000 }
/** These statuses are retried, because the store or its back end may be back soon. */
const TRANSIENT_STATUSES = [502, 503]

export interface ResultPlace {
  /** This is the URL of the store. */
  readonly url: string
  readonly namespace: string
  readonly id: string
  readonly tokenFile?: string
  /** A request is repeated for this long while the store is not running. */
  readonly patienceMs?: number
}

/**
 * Writes one result. Its methods retry for `patienceMs` or until their signal aborts, and then throw the last
 * ResultStoreError.
 */
export class ResultWriter {
  readonly #place: ResultPlace
  readonly #stored = new Set<string>()

  constructor(place: ResultPlace) {
    this.#place = place
  }

  hasStored(part: string): boolean {
    return this.#stored.has(part)
  }

  /** Returns where and for how long the store keeps results. */
  async facts(signal: AbortSignal): Promise<StoreFacts> {
    return storeFactsSchema.parse(await this.#send('GET', '/v1/store', signal))
  }

  /** Creates the result, or replaces its summary. */
  async putSummary(summary: ResultSummary, signal: AbortSignal): Promise<KeptResult> {
    const short = (text: string | undefined) => text && truncated(text, MAX_SUMMARY_MESSAGE_CHARS - 10)
    const status = { ...summary.status, message: short(summary.status.message) }
    const body = JSON.stringify(resultSummarySchema.parse({ ...summary, values: short(summary.values), status }))
    return keptResultSchema.parse(await this.#send('PUT', this.#path(), signal, () => ({ body })))
  }

  /** Stores each part of the folder. The part `last` comes after the others, so that it marks a complete result. */
  async upload(folder: string, signal: AbortSignal, last?: string): Promise<void> {
    const parts = listParts(folder).sort((a, b) => Number(a === last) - Number(b === last))
    const archives = mkdtempSync(join(tmpdir(), 'trellis-parts-'))
    try {
      for (const part of parts) {
        const file = join(archives, part)
        packPart(folder, part, file)
        const headers = { 'content-length': String(statSync(file).size) }
        await this.#send('PUT', this.#path(part), signal, () => ({ body: createReadStream(file), headers }))
        this.#stored.add(part)
      }
    } finally {
      rmSync(archives, { recursive: true, force: true })
    }
  }

  #path(part?: string): string {
    return resultsPath(this.#place.namespace, this.#place.id, part)
  }

  async #send(
    method: string,
    path: string,
    signal: AbortSignal,
    content?: () => { readonly body: string | AsyncIterable<Uint8Array>; readonly headers?: object },
  ): Promise<unknown> {
    const { url, tokenFile = RESULTS_TOKEN_FILE, patienceMs = STORE_RESTART_MS } = this.#place
    const deadline = performance.now() + patienceMs
    let last: ResultStoreError | undefined
    for (let failures = 1; ; failures++) {
      try {
        const { body, headers } = content?.() ?? {}
        const answer = await fetch(url + path, {
          method,
          headers: { ...headers, authorization: `Bearer ${readFileSync(tokenFile, 'utf8').trim()}` },
          ...(body && { body, duplex: 'half' }),
          // To follow a redirect, fetch would keep the whole body in memory.
          redirect: 'error',
          signal,
        })
        if (answer.ok) return await jsonOf(answer)
        const { error = answer.status } = ((await jsonOf(answer)) ?? {}) as { error?: string }
        last = new ResultStoreError(answer.status, `the store of results answers: ${error}`)
      } catch (error) {
        const why = signal.aborted ? 'no answer in time' : (((error as Error).cause ?? error) as Error).message
        if (!last || !signal.aborted)
          last = new ResultStoreError(503, `the store of results at ${url} cannot be reached: ${why}`)
      }
      if (signal.aborted || performance.now() >= deadline || !TRANSIENT_STATUSES.includes(last.status)) throw last
      await pause(exponentialDelayMs(backoff, failures), signal)
    }
  }
}

const jsonOf = async (answer: Response): Promise<unknown> => tryParseJson(await boundedText(answer, MAX_ANSWER_BYTES))
