// Reads the results of a namespace from the store of results, a service in the cluster that keeps the folders of
// finished runs. Requests go through the API server's service proxy, and the role `view` is enough.

import { z } from 'zod'
import { pause } from '../../../foundation/async/pause.ts'
import { tryParseJson } from '../../../foundation/json/json.ts'
import {
  type KeptResult,
  keptResultSchema,
  RESULTS_ACCESS_OBJECT,
  RESULTS_KEY_HEADER,
  ResultStoreError,
  resultsPath,
} from '../../../operator/results/protocol.ts'
import { answerText } from '../../../operator/runtime/api.ts'
import { ApiError, ConnectionError, ifFound } from '../../../operator/runtime/api-error.ts'
import { resources } from '../../../operator/runtime/resource.ts'
import type { HttpAnswer } from '../../../operator/runtime/transport.ts'
import { unpackPart } from '../../run-folder/parts.ts'
import type { Cluster } from '../connect.ts'

const ANSWER_WITHIN_MS = 15_000
const DOWNLOAD_WITHIN_MS = 600_000
const RETRY_EVERY_MS = 1_000
const accessSchema = z.object({ service: z.string().regex(/^[a-z0-9-]+\/[a-z0-9-]+$/), key: z.string().regex(/^\w*$/) })
type StoreAccess = z.infer<typeof accessSchema>

/** Reads the store of results. Its methods throw a ResultStoreError, whose message gives the reason and the fix. */
export class ResultReader {
  readonly #cluster: Cluster
  readonly #patienceMs: number

  /** `patienceMs` is how long each request waits for a store that is not running. */
  constructor(cluster: Cluster, patienceMs = 0) {
    this.#cluster = cluster
    this.#patienceMs = patienceMs
  }

  /** Returns the results, the oldest first. */
  async list(signal: AbortSignal): Promise<KeptResult[]> {
    const all = await this.#get(resultsPath(this.#cluster.namespace), jsonOf, signal)
    // A newer store may have results that this version does not know.
    return Array.isArray(all) ? all.flatMap(each => keptResultSchema.safeParse(each).data ?? []) : []
  }

  async find(id: string, signal: AbortSignal): Promise<KeptResult> {
    const found = await this.#get(resultsPath(this.#cluster.namespace, id), jsonOf, signal)
    if (found === undefined)
      throw new ResultStoreError(
        404,
        `the ConfigMap ${RESULTS_ACCESS_OBJECT} is missing; the store of results writes it again within ten minutes`,
      )
    return keptResultSchema.parse(found)
  }

  /** Writes the parts of a result into the folder. */
  async download({ id, parts }: KeptResult, folder: string, signal: AbortSignal): Promise<void> {
    for (const part of parts)
      await this.#get(
        resultsPath(this.#cluster.namespace, id, part),
        ({ chunks }) => unpackPart(folder, part, chunks),
        signal,
      )
  }

  /** Reads the store's address and key from the namespace. Returns undefined if the store has not written them. */
  async #access(signal: AbortSignal): Promise<StoreAccess | undefined> {
    const { api, namespace } = this.#cluster
    try {
      const map = await ifFound(api.get(resources.configMaps, { namespace, name: RESULTS_ACCESS_OBJECT }, signal))
      return accessSchema.safeParse(map?.data).data
    } catch (error) {
      if (!(error instanceof ApiError)) throw error
      const needed = `reading results needs the permission to \`get\` configmaps in ${namespace}, which the role \`view\` has`
      throw new ResultStoreError(error.status, error.status === 403 ? needed : error.message)
    }
  }

  /**
   * Sends a GET request, and retries server errors for `patienceMs`. Returns undefined if the namespace does not have
   * the store's address.
   */
  async #get<T>(path: string, read: (answer: HttpAnswer) => Promise<T>, signal: AbortSignal): Promise<T | undefined> {
    const deadline = performance.now() + this.#patienceMs
    for (let attempt = 1; ; attempt++) {
      try {
        const access = await this.#access(signal)
        return access && (await this.#getOnce(access, path, read, signal))
      } catch (error) {
        signal.throwIfAborted()
        const failure =
          error instanceof ConnectionError
            ? new ResultStoreError(503, `the store of results cannot be reached: ${error.message}`)
            : error
        if (!(failure instanceof ResultStoreError)) throw failure
        // A store that has just started has replaced its key, so read the key once more.
        if (failure.status === 403 && attempt === 1) continue
        if (failure.status < 500 || performance.now() >= deadline) throw failure
        await pause(RETRY_EVERY_MS, signal)
      }
    }
  }

  #getOnce<T>(access: StoreAccess, path: string, read: (answer: HttpAnswer) => Promise<T>, signal: AbortSignal) {
    const [namespace, name] = access.service.split('/')
    const request = {
      method: 'GET' as const,
      path: `/api/v1/namespaces/${namespace}/services/${name}:api/proxy${path}`,
      headers: { [RESULTS_KEY_HEADER]: access.key },
      deadlineMs: read === jsonOf ? ANSWER_WITHIN_MS : DOWNLOAD_WITHIN_MS,
      signal,
    }
    return this.#cluster.transport.exchange(request, async answer => {
      const { status } = answer
      if (status === 200) return await read(answer)
      // The store answers with `error`, the API server with a Status.
      const { error, message = `code ${status}` } = ((await jsonOf(answer)) ?? {}) as Record<string, string>
      if (error) throw new ResultStoreError(status, `the store of results answers: ${error}`)
      const why = message.includes('no endpoints')
        ? `does not run; \`${this.#cluster.kubectl`-n ${String(namespace)} describe pod -l app.kubernetes.io/name=trellis-results`}\` says why`
        : `cannot be reached: ${message}`
      throw new ResultStoreError(status, `the store of results ${why}`)
    })
  }
}

const jsonOf = async (answer: HttpAnswer): Promise<unknown> => tryParseJson(await answerText(answer))
