// Requests the calls of one poll or block in one JSON-RPC batch. An HTTP request costs both ends more CPU time than the
// calls in it.

import { z } from 'zod'
import type { ApiTarget } from '../observer/api-target.ts'
import { postJson } from '../observer/json-request.ts'
import { type CometbftMethod, limits } from './rpc.ts'

const answersSchema = z.compile(z.array(z.object({ id: z.int(), result: z.unknown().optional() })))

type Call = [CometbftMethod, object]

const blockCalls = (low: number, high: number): Call[] => [
  ['blockchain', { minHeight: String(low), maxHeight: String(high) }],
  ['commit', { height: String(high) }],
]

/** Fetches results ahead of their use. The caller gets each with `take`, and makes a single call if it is missing. */
export class BlockBatch {
  readonly #target: ApiTarget
  /** These results have not been taken yet. The key is the call as JSON. */
  readonly #results = new Map<string, unknown>()
  /** This is set once the server has refused a batch. No more batches are sent then. */
  #isRefused = false

  constructor(target: ApiTarget) {
    this.#target = target
  }

  /** Forgets the results that have not been taken. */
  clear(): void {
    this.#results.clear()
  }

  /**
   * Requests all that a poll reads, including the new block at height `block`.
   * @throws Error when the client does not answer in time
   */
  loadPoll(block: number | undefined): Promise<void> {
    const ofBlock: Call[] = block === undefined ? [] : [['abci_info', {}], ...blockCalls(block, block)]
    return this.#load([['status', {}], ...ofBlock, ['num_unconfirmed_txs', {}]])
  }

  /** Requests a range of blocks in one batch, unless the poll has already loaded it. */
  loadBlocks(low: number, high: number): Promise<void> {
    return this.#load(blockCalls(low, high))
  }

  async #load(calls: readonly Call[]): Promise<void> {
    if (this.#isRefused || this.#results.has(JSON.stringify(calls[0]))) return
    const batch = calls.map(([method, params], id) => ({ jsonrpc: '2.0', id, method, params }))
    try {
      for (const { id, result } of answersSchema.parse(await postJson(this.#target, batch, limits)))
        this.#results.set(JSON.stringify(calls[id]), result)
    } catch (error) {
      if ((error as Error).name === 'TimeoutError') throw error
      // An error without a system code, unlike ECONNREFUSED, is an answer from a node or proxy that may not allow
      // batches. In both cases the caller falls back to single calls, which show whether anything else is wrong.
      this.#isRefused = (error as NodeJS.ErrnoException).code === undefined
    }
  }

  /** Returns the result of a call, and forgets it. Returns undefined if the call has failed or was not in the batch. */
  take(method: CometbftMethod, params: object = {}): unknown {
    const key = JSON.stringify([method, params])
    const result = this.#results.get(key)
    this.#results.delete(key)
    return result
  }
}
