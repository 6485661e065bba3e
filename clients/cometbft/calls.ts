// Sends many calls to a CometBFT node in JSON-RPC batches. An HTTP request costs both ends more than the calls in it.

import { z } from 'zod'
import type { ApiTarget } from '../observer/api-target.ts'
import { postJson } from '../observer/json-request.ts'
import { RpcError, rpcAnswerSchema } from '../observer/json-rpc.ts'
import { type CometbftAnswer, type CometbftMethod, limits, parseCometbftAnswer } from './rpc.ts'

/** This is the default of `rpc.max_request_batch_size`. */
const USUAL_BATCH = 10
/**
 * The parameters of a batch take at most half the default of `rpc.max_body_bytes`. A node may close the connection of a
 * longer request without an answer.
 */
const MAX_PARAMS_CHARS = 500_000
/** With this code a node refuses a batch that has too many calls or bytes, before it runs any of them. */
const INVALID_REQUEST = -32600

const answersSchema = z.compile(z.array(rpcAnswerSchema.extend({ id: z.int().nullish() })))

/**
 * Returns the length of the parameters as JSON, without serializing them a second time. Their values are base64, hex,
 * numbers and paths, which need no escapes.
 */
function charsOf(params: object): number {
  let chars = '{}'.length
  for (const [name, value] of Object.entries(params)) chars += name.length + String(value).length + '"":"",'.length
  return chars
}

/** Returns the parameters of the first calls that fit into one request. The first call is taken even if it is too long. */
export function firstBatchOf(all: readonly object[], maxCalls: number): readonly object[] {
  const batch = all.slice(0, maxCalls)
  let chars = 0
  for (const [index, params] of batch.entries()) {
    chars += charsOf(params)
    if (chars > MAX_PARAMS_CHARS) return batch.slice(0, Math.max(1, index))
  }
  return batch
}

export class CometbftCalls {
  readonly target: ApiTarget
  /** One request has at most this many calls. The number shrinks to what the node allows. */
  batch: number

  constructor(target: ApiTarget, batch = USUAL_BATCH) {
    this.target = target
    this.batch = batch
  }

  /**
   * Calls a method once for each of the parameters, in order. Returns a result or an error for each, and never rejects.
   */
  async each<M extends CometbftMethod>(method: M, all: readonly object[]): Promise<(CometbftAnswer<M> | Error)[]> {
    const results: (CometbftAnswer<M> | Error)[] = []
    while (results.length < all.length) {
      const rest = all.slice(results.length)
      const chunk = firstBatchOf(rest, this.batch)
      // One error fails all remaining calls. Otherwise each would wait for a silent node, beyond the time limit of the
      // wallet's call.
      results.push(...(await this.#request(method, chunk).catch((error: Error) => rest.map(() => error))))
    }
    return results
  }

  /** Sends one batch. Returns no results if it was too large. */
  async #request<M extends CometbftMethod>(method: M, all: readonly object[]) {
    const calls = all.map((params, id) => ({ jsonrpc: '2.0', id, method, params }))
    const answers = answersSchema.parse([await postJson(this.target, calls[1] ? calls : calls[0], limits)].flat())
    // An answer that belongs to none of the calls is an error about the whole request.
    const refusal = answers.find(({ id }) => !calls[id ?? -1])?.error
    if (refusal?.code === INVALID_REQUEST && calls.length > 1) {
      this.batch = Math.floor(calls.length / 2)
      return []
    }
    const byId = new Map(answers.map(answer => [answer.id, answer]))
    return calls.map(({ id }) => {
      const { result, error = refusal } = byId.get(id) ?? {}
      return error ? new RpcError(error) : parseCometbftAnswer(method, result)
    })
  }
}
