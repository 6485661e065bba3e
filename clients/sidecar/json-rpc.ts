// JSON-RPC calls to a client.
import { z } from 'zod'
import { type JsonRequestOptions, postJson } from './json-request.ts'

/** Bitcoin's clients send null for the member that does not apply. */
export const rpcAnswerSchema = z.object({
  result: z.unknown().optional(),
  error: z.object({ code: z.int(), message: z.string(), data: z.unknown().optional() }).nullish(),
})

/** The client answered with an error. The message includes `data` if that is text: CometBFT gives its reason there. */
export class RpcError extends Error {
  readonly code: number

  constructor({ code, message, data }: { readonly code: number; readonly message: string; readonly data?: unknown }) {
    super(typeof data === 'string' ? `${message}: ${data}` : message)
    this.code = code
  }
}

/** Returns the result. Without `jsonrpc`, the call is one of version 1. @throws RpcError, or Error when the client does not answer */
export async function callRpc(
  url: string,
  call: { readonly jsonrpc?: '2.0'; readonly method: string; readonly params: object },
  options: JsonRequestOptions,
): Promise<unknown> {
  const { result, error } = rpcAnswerSchema.parse(await postJson(url, { id: 1, ...call }, options))
  if (error) throw new RpcError(error)
  return result
}
