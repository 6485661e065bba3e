// Asks an execution client of Ethereum over its JSON-RPC port, and over the engine port, which only consensus clients
// may use.

import { createHmac } from 'node:crypto'
import { readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { apiTargetOf } from '../observer/api-target.ts'
import { callRpc, parseResult, RpcError } from '../observer/json-rpc.ts'
import type { ObservedNode } from '../observer/observed-node.ts'
import { prefixedHash } from './beacon-requests.ts'

export const ETHEREUM_ANSWER_WITHIN_MS = 3_000
const limits = { withinMs: ETHEREUM_ANSWER_WITHIN_MS, maxBytes: 16 * 1_024 * 1_024 }
/** geth makes this file at its first start, below `--datadir`. */
const SECRET_FILE = 'data/geth/jwtsecret'

export const ZERO_HASH = `0x${'0'.repeat(64)}`
/** A client writes zeros for a field of a block that it does not fill, such as the producer or the state root. */
export const ZEROS = /^(0x)?0*$/
export const ethereumNumber = z
  .string()
  .regex(/^0x[0-9a-f]{1,13}$/)
  .transform(Number)
/** This hash keeps its `0x`. */
export const ethereumHash = z.string().regex(/^0x[0-9a-f]{64}$/)
export const ethereumBlock = z.object({
  hash: prefixedHash,
  number: ethereumNumber,
  /** The time is in seconds since the epoch. */
  timestamp: ethereumNumber,
})

/**
 * These are the codes for a server error, a timeout and an internal error. On the engine port they say nothing about
 * the block, so they count as no answer there.
 */
const OWN_FAILURES = new Set([-32000, -32002, -32603])

/** The client answered with an error. */
export class EthereumError extends Error {}

/** Resolves with undefined if the client refuses the call, as it does when it lacks the method or the tag. */
export const unlessRefused = <T>(call: Promise<T>): Promise<T | undefined> =>
  call.catch(error => {
    if (!(error instanceof EthereumError)) throw error
    return undefined
  })

export class EthereumRpc {
  readonly #config: Pick<ObservedNode, 'client' | 'dataDir'>
  readonly #clientTime: () => number

  /** `clientTime` returns what the client's clock shows, because the client refuses tokens with another time. */
  constructor(config: Pick<ObservedNode, 'client' | 'dataDir'>, clientTime: () => number = Date.now) {
    this.#config = config
    this.#clientTime = clientTime
  }

  /**
   * Makes a call, on the engine port if the method needs that.
   * @throws EthereumError for an error that the client answers with, Error when it does not answer
   */
  async ask<S extends z.ZodType>(schema: S, method: string, ...params: readonly unknown[]): Promise<z.infer<S>> {
    const { client } = this.#config
    const isEngine = method.startsWith('engine_')
    const target = isEngine
      ? { url: `http://${client.host}:${client.ports?.engine}`, headers: { authorization: `Bearer ${this.#token()}` } }
      : apiTargetOf(client)
    try {
      return parseResult(schema, method, await callRpc(target, { jsonrpc: '2.0', method, params }, limits))
    } catch (error) {
      const isRefusal = error instanceof RpcError && !(isEngine && OWN_FAILURES.has(error.code))
      throw isRefusal ? new EthereumError(error.message) : error
    }
  }

  /**
   * Lets geth make a new secret if a power loss has emptied the file. geth never syncs that file, and would not start
   * with an empty one.
   */
  removeEmptySecret(): void {
    const file = join(this.#config.dataDir, SECRET_FILE)
    if (statSync(file, { throwIfNoEntry: false })?.size === 0) rmSync(file)
  }

  /** Returns a JSON Web Token that is valid for a minute (execution-apis, engine/authentication.md). */
  #token(): string {
    const secret = readFileSync(join(this.#config.dataDir, SECRET_FILE), 'utf8').trim().replace(/^0x/, '')
    const [head, claims] = [{ alg: 'HS256', typ: 'JWT' }, { iat: Math.floor(this.#clientTime() / 1_000) }].map(part =>
      Buffer.from(JSON.stringify(part)).toString('base64url'),
    )
    const signature = createHmac('sha256', Buffer.from(secret, 'hex')).update(`${head}.${claims}`).digest('base64url')
    return `${head}.${claims}.${signature}`
  }
}
