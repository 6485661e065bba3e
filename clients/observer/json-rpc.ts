// Makes JSON-RPC calls to a client.

import { z } from 'zod'
import { required } from '../../foundation/required.ts'
import type { RpcCall } from './api-survey.ts'
import type { ApiTarget } from './api-target.ts'
import { ContractError } from './contract-error.ts'
import { type JsonRequestOptions, postJson, shownJson } from './json-request.ts'

export const METHOD_NOT_FOUND = -32601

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

/**
 * Makes a call and returns its result. A call without `jsonrpc` is of version 1.
 * @throws RpcError, or Error when the client does not answer
 */
export async function callRpc(
  target: ApiTarget,
  call: { readonly jsonrpc?: '2.0'; readonly method: string; readonly params: object },
  options: JsonRequestOptions,
): Promise<unknown> {
  const { result, error } = rpcAnswerSchema.parse(await postJson(target, { id: 1, ...call }, options))
  if (error?.code === METHOD_NOT_FOUND) throw new RpcError({ ...error, message: `${call.method}: ${error.message}` })
  if (error) throw new RpcError(error)
  return result
}

/**
 * Sends the calls in one batch, and singly those that its answer lacks. Returns a result for each, as `callRpc` does.
 */
export function callTogether(target: ApiTarget, calls: readonly RpcCall[], options: JsonRequestOptions) {
  const requests = calls.map((call, id) => ({ jsonrpc: '2.0' as const, id, ...call, params: call.params as object }))
  // A node or a proxy may refuse batches in any way.
  const batch = requests.length > 1 ? postJson(target, requests, options).catch(() => []) : []
  return requests.map(async request => {
    const answer = [await batch].flat().find(each => Object(each).id === request.id)
    if (!answer) return await callRpc(target, request, options)
    const { result, error } = rpcAnswerSchema.parse(answer)
    if (error) throw new RpcError(error)
    return result
  })
}

/** Returns the result of a method of a standard API. @throws ContractError when it has another form */
export function parseResult<S extends z.ZodType>(schema: S, method: string, result: unknown): z.infer<S> {
  const { success, data, error } = schema.safeParse(result)
  if (success) return data
  const field = required(error.issues[0], 'the first issue of an invalid result').path.join('.') || 'result'
  const message = `${method} gave a \`${field}\` that is not standard: ${shownJson(result)}; map this API in \`exec.api\``
  // A client that is loading may leave out fields.
  throw new ContractError(message, 'api', { mayPass: true })
}
