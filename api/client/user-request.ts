// An HTTP request that the user writes for a check or a service. clients/checks/user-requests.ts sends it.
import { z } from 'zod'
import { requestFields } from './client-api.ts'

const text = z.string().min(1).max(4_096)

export const userRequestSchema = z.strictObject({
  ...requestFields,
  rpc: requestFields.rpc.describe('The JSON-RPC method to call. The answer is its `result`.'),
  headers: z
    .record(z.string().regex(/^[\w-]{1,128}$/, 'expected the name of an HTTP header'), text)
    .optional()
    .describe('HTTP headers of the request.'),
  value: text
    .optional()
    .describe(
      'A JSONata expression whose result takes the place of the answer. It can send further requests with `$get`, `$post` and `$rpc`, for example for all pages of a list. Default: the whole answer.',
    ),
})
export type ValueRequest = z.infer<typeof userRequestSchema>
