// The names, paths and schemas that the store of results and its clients share (README.md). The store keeps the record,
// the report and the logs of each run in a cluster. Together they are one *result*. Pure.

import { z } from 'zod'
import { experimentStatusSchema } from '../../api/cluster/status.ts'

/**
 * The store writes a ConfigMap with this name into each namespace that has results. Whoever may read the ConfigMap may
 * read the results.
 */
export const RESULTS_ACCESS_OBJECT = 'trellis--results'
/** The header in which a reader sends the key of that ConfigMap. The API server's proxy removes `Authorization`. */
export const RESULTS_KEY_HEADER = 'trellis-results-key'
/** Where a pod that writes a result has its token, and its scratch folder. */
export const resultsMounts = { token: '/var/run/trellis-results', scratch: '/tmp' } as const
export const RESULTS_TOKEN_FILE = `${resultsMounts.token}/token`

/** About the time in which Kubernetes replaces the store's pod. */
export const STORE_RESTART_MS = 30_000

/** The id of a result is the name of a run's folder: the time of creation, the name, and six digits of the uid. */
export const RESULT_ID = /^\d{8}-\d{6}-[a-z0-9-]{1,63}-[0-9a-f]{6}$/
/** A part is the archive of one file or folder at the top of a result's folder. */
export const RESULT_PART = /^[a-z0-9][a-z0-9._-]{0,127}$/
export const RESULT_NAMESPACE = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/
/** Summaries are limited in size, because the store keeps those of all results in memory. */
export const MAX_RESULT_SUMMARY_BYTES = 4_096
/** A message is cut to this length, so that the summary fits its limit in any alphabet. */
export const MAX_SUMMARY_MESSAGE_CHARS = 500

/**
 * Returns the id of a result, such as `20260131-120041-halves-3fa9c1`. `uid` may be any text that begins with six
 * hexadecimal digits.
 */
export function resultIdOf(name: string, createdAt: string, uid: string): string {
  const time = createdAt.slice(0, 19).replace(/[-:]/g, '').replace('T', '-')
  return `${time}-${name.replaceAll('.', '-').slice(0, 63)}-${uid.slice(0, 6)}`
}

/** Returns the audience of the token that allows writing this result and no other. */
export const resultAudience = (id: string): string => `results.trellis.dev/${id}`

export const resultsPath = (namespace: string, id?: string, part?: string): string =>
  `/v1/namespaces/${namespace}/results${id ? `/${id}` : ''}${part ? `/parts/${part}` : ''}`

const objectText = z.string().max(253)
export const resultSummarySchema = z.object({
  /** The name of the experiment. */
  name: objectText,
  uid: objectText,
  testnet: objectText,
  /** The schedule, repeats or matrix that made the run, and its values in a matrix. */
  series: objectText.optional(),
  values: z.string().max(MAX_SUMMARY_MESSAGE_CHARS).optional(),
  createdAt: z.iso.datetime(),
  /** The status has no `endedAt` while the result is being written. */
  status: z.object(experimentStatusSchema.shape).pick({
    phase: true,
    reason: true,
    message: true,
    startedAt: true,
    endedAt: true,
    healTime: true,
    deepestReorg: true,
    cause: true,
    fidelity: true,
  }),
})
export type ResultSummary = z.infer<typeof resultSummarySchema>

export const keptResultSchema = z.object({
  id: z.string().regex(RESULT_ID),
  summary: resultSummarySchema,
  parts: z.array(z.string().regex(RESULT_PART)),
})
export type KeptResult = z.infer<typeof keptResultSchema>

/** What any user of the cluster may know about the store. */
export const storeFactsSchema = z.object({
  /** `pod` means that the results are lost with the store's pod. */
  keptIn: z.enum(['bucket', 'volume', 'pod']),
  retentionDays: z.number().positive(),
})
export type StoreFacts = z.infer<typeof storeFactsSchema>

/** Returns a warning with its fix if the results can be lost, or undefined if they last. */
export const whyNotLasting = ({ keptIn }: Pick<StoreFacts, 'keptIn'>): string | undefined =>
  keptIn === 'pod'
    ? 'records, reports and logs are lost when the pod of the store of results is replaced, because it has neither a volume nor a bucket; set results.volume.className or results.bucket in the chart'
    : undefined

/** A request to the store has failed. */
export class ResultStoreError extends Error {
  override readonly name = 'ResultStoreError'
  /** The code of the HTTP answer; 503 when there was none. */
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}
