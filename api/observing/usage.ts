// What a node uses of its machine: the answer to GET /v1/usage.
import { z } from 'zod'

/** The most metrics in one answer, and the most that the limits of an experiment can name. */
export const MAX_METRICS = 512
export const MAX_NAMED_METRICS = 16
export const MAX_SELECTOR_CHARS = 200
/** The name of a metric, and optionally labels that its series must have. */
export const METRIC_SELECTOR = /^[a-zA-Z_:][\w:]*(\{\w+="[^"\\]*"(, ?\w+="[^"\\]*")*\})?$/

const count = z.number().min(0)

/** The usage of a node's process with its descendants, or of a client without its sidecar. */
export const usageSchema = z.object({
  memoryBytes: count,
  /** The CPU time since the start of the process. */
  cpuMs: count,
  /**
   * For how long its threads could run but waited for a CPU, summed over all of them, in milliseconds since the
   * start of the process. It never goes down. Absent where the kernel does not count it.
   */
  waitMs: count.optional(),
  diskBytes: count,
  threads: count.optional(),
  /**
   * All file descriptors, and the sockets among them. It is absent where the kernel does not show them to this user.
   */
  openFiles: count.optional(),
  sockets: count.optional(),
  /**
   * The metrics that were asked for, each as the sum of its series. It is absent if the endpoint has served nothing.
   */
  metrics: z
    .record(z.string().max(MAX_SELECTOR_CHARS), z.number())
    .refine(all => Object.keys(all).length <= MAX_METRICS)
    .optional(),
  /**
   * The client, or a part of it, is not among the measured processes, which are only a wrapper such as `docker run`.
   */
  isOutOfReach: z.literal(true).optional(),
})
export type NodeUsage = z.infer<typeof usageSchema>

export interface MetricsQuery {
  readonly selectors: readonly string[]
  /** With `true` the query also asks for every gauge, by its name. */
  readonly withGauges: boolean
}
