// Joins the JSON-RPC calls of one turn of the event loop into batches, as far as the client takes them.

import { z } from 'zod'
import { required } from '../../../foundation/required.ts'
import type { ApiTarget } from '../../observer/api-target.ts'
import { onSendConnections, onWalletConnections, postJson, shownJson } from '../../observer/json-request.ts'
import { parseResult } from '../../observer/json-rpc.ts'
import { EthereumError } from '../rpc.ts'

const MAX_BATCH = 64
/** The time limit is long, because a client that mines a block for each transaction answers only after that. */
const limits = { withinMs: 5_000, maxBytes: 64 * 1_024 * 1_024 }

const answerSchema = z.object({
  id: z.unknown().optional(),
  result: z.unknown().optional(),
  error: z.object({ message: z.string() }).nullish(),
})
const answersSchema = z.array(answerSchema).catch([])

/** A whole number of up to 256 bits. Some clients write an empty slot as `0x`. */
export const ethereumAmount = z
  .string()
  .regex(/^0x[0-9a-f]{0,80}$/i)
  .transform(text => BigInt(text === '0x' ? 0 : text))

interface Call extends PromiseWithResolvers<z.infer<typeof answerSchema>> {
  readonly method: string
  readonly params: readonly unknown[]
}

const isWrite = ({ method }: Call): boolean => method.startsWith('eth_send')

export class BatchingRpc {
  readonly #target: ApiTarget
  readonly #due: Call[] = []
  /** A batch of reads has at most this many calls. The limit falls when the client refuses a batch. */
  #readLimit = MAX_BATCH
  /**
   * This is the largest batch that the client has answered. Writes never try a larger one, because a transaction must
   * not be sent twice.
   */
  #writeLimit = 1

  constructor(target: ApiTarget) {
    this.#target = target
  }

  /**
   * Makes a call. The calls of a batch may run in any order.
   * @throws EthereumError for the client's error, Error without an answer
   */
  async ask<S extends z.ZodType>(schema: S, method: string, ...params: readonly unknown[]): Promise<z.infer<S>> {
    const call: Call = { method, params, ...Promise.withResolvers() }
    if (this.#due.push(call) === 1) setImmediate(() => this.#flush(this.#due.splice(0)))
    const { result, error } = await call.promise
    if (error) throw new EthereumError(error.message)
    return parseResult(schema, method, result)
  }

  /** Splits the calls into batches of reads and batches of writes, and sends them all. */
  #flush(calls: readonly Call[]): void {
    for (const [writes, group] of Map.groupBy(calls, isWrite))
      while (group.length > 0) {
        const batch = group.splice(0, writes ? this.#writeLimit : this.#readLimit)
        // Reads and writes have separate pools of connections. A batch joins the calls of several callers, so it
        // chooses the pool by its own kind.
        const onConnections = writes ? onSendConnections : onWalletConnections
        onConnections(() => this.#post(batch)).catch(error => {
          for (const { reject } of batch) reject(error)
        })
      }
  }

  /**
   * Sends one batch, and resolves its calls. A batch that is larger than any answered so far is a trial. If the client
   * refuses a trial, its calls are sent again in smaller batches.
   */
  async #post(calls: readonly Call[]): Promise<void> {
    const requests = calls.map(({ method, params }, index) => ({ jsonrpc: '2.0', id: index + 1, method, params }))
    const [first] = calls
    if (first && calls.length === 1)
      return first.resolve(answerSchema.parse(await postJson(this.#target, requests[0], limits)))
    const isTrial = calls.length > this.#writeLimit
    const json = await postJson(this.#target, requests, limits).catch(error => {
      // A client may refuse a large batch with an HTTP error. Only a timeout or a closed port is no such refusal.
      if (!isTrial || error.name === 'TimeoutError' || error.code === 'ECONNREFUSED') throw error
    })
    const answers = new Map(answersSchema.parse(json).map(answer => [answer.id, answer]))
    if (requests.every(({ id }) => answers.has(id) && !/batch/i.test(answers.get(id)?.error?.message ?? ''))) {
      this.#writeLimit = Math.max(this.#writeLimit, calls.length)
      for (const [index, { resolve }] of calls.entries())
        resolve(required(answers.get(index + 1), 'the answer to call', index + 1))
    } else if (isTrial) {
      this.#readLimit = Math.min(this.#readLimit, Math.ceil(calls.length / 2))
      this.#flush(calls)
    } else throw new Error(`it answered a batch with ${shownJson(json)}`)
  }
}
