// The configuration of the store of results, which the chart writes.
import { z } from 'zod'
import { memory } from '../../api/values/quantity.ts'
import { storeFactsSchema } from './protocol.ts'

export const resultStoreConfigSchema = storeFactsSchema.extend({
  /** The store's Service, as `NAMESPACE/NAME`. */
  service: z.string(),
  host: z.string().default('0.0.0.0'),
  port: z.int().min(0).max(65_535),
  /** The namespaces that may have results; all when empty. */
  namespaces: z.array(z.string()).default([]),
  size: memory({ min: '1Mi', max: '16Ti' }),
  /** The folder of the results, unless there is a bucket. */
  folder: z.string(),
  /** The credentials for the bucket are in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. */
  bucket: z.strictObject({ url: z.url(), prefix: z.string(), region: z.string() }).optional(),
})
export type ResultStoreConfig = z.infer<typeof resultStoreConfigSchema>
