// Requests all that the observer reads about a new block in one JSON-RPC batch. An HTTP request costs both ends more CPU
// time than the calls in it.

import { z } from 'zod'
import type { ApiTarget } from '../observer/api-target.ts'
import { postJson } from '../observer/json-request.ts'
import { type CometbftMethod, limits } from './rpc.ts'

const answersSchema = z.array(z.object({ id: z.int(), result: z.unknown().optional() }))

export class BlockBatch {
  readonly #target: ApiTarget
  /** The results that have not been taken, by their calls as JSON. */
  readonly #results = new Map<string, unknown>()
  #isRefused = false

  constructor(target: ApiTarget) {
    this.#target = target
  }

  /** Replaces the results by those for this block, or by none. @throws Error when the client does not answer in time */
  async load(block: number | undefined): Promise<void> {
    this.#results.clear()
    if (block === undefined || this.#isRefused) return
    const height = String(block)
    const calls: [CometbftMethod, object][] = [
      ['status', {}],
      ['abci_info', {}],
      ['blockchain', { minHeight: height, maxHeight: height }],
      ['commit', { height }],
      ['num_unconfirmed_txs', {}],
    ]
    const batch = calls.map(([method, params], id) => ({ jsonrpc: '2.0', id, method, params }))
    try {
      for (const { id, result } of answersSchema.parse(await postJson(this.#target, batch, limits)))
        this.#results.set(JSON.stringify(calls[id]), result)
    } catch (error) {
      if ((error as Error).name === 'TimeoutError') throw error
      // A node or a proxy may limit batches. Single calls then show whether anything else is wrong.
      this.#isRefused = true
    }
  }

  /** Returns the result of a call once; undefined when it has failed or was not in the batch. */
  take(method: CometbftMethod, params: object = {}): unknown {
    const key = JSON.stringify([method, params])
    const result = this.#results.get(key)
    this.#results.delete(key)
    return result
  }
}
