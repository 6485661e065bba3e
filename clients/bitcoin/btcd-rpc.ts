// Asks btcd over its WebSocket port, which also reports new blocks.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { WebSocket } from 'ws'
import { z } from 'zod'
import { RpcError, rpcAnswerSchema } from '../observer/json-rpc.ts'
import type { ObservedNode } from '../observer/observed-node.ts'
import { QUERY_WITHIN_MS } from '../observer/query-limit.ts'

/** The largest answer is a block of 4 MB, in hex. */
const MAX_ANSWER_BYTES = 16 * 1_024 * 1_024
/** btcd makes this self-signed certificate at its first start. */
const CERTIFICATE = 'rpc.cert'

/** A message is either an answer or a notification, which has no id. */
const messageSchema = rpcAnswerSchema.extend({ id: z.int().nullish() })

/** Makes calls over one WebSocket, which it opens at the first call and again after it has closed. */
export class BtcdRpc {
  readonly #config: Pick<ObservedNode, 'client' | 'dataDir'>
  readonly #pendingAnswers = new Map<number, PromiseWithResolvers<unknown>>()
  #socket: Promise<WebSocket> | undefined
  #lastId = 0
  /** This is called for each new block. */
  onBlock = (): void => {}

  constructor(config: Pick<ObservedNode, 'client' | 'dataDir'>) {
    this.#config = config
  }

  /**
   * Makes a call, and parses its result.
   * @throws RpcError for an error that the client answers with, Error when it does not answer
   */
  async ask<S extends z.ZodType>(schema: S, method: string, ...params: readonly unknown[]): Promise<z.infer<S>> {
    this.#socket ??= this.#connect()
    const socket = await this.#socket.catch(error => {
      this.#socket = undefined
      throw error
    })
    const onResult = this.#config.client.onCall?.({ method, params })
    const result = await this.#send(socket, method, params)
    onResult?.(result)
    return schema.parse(result)
  }

  close(): void {
    this.#socket?.then(
      socket => socket.terminate(),
      () => {},
    )
  }

  async #send(socket: WebSocket, method: string, params: readonly unknown[]): Promise<unknown> {
    const id = ++this.#lastId
    const answer = Promise.withResolvers<unknown>()
    const late = new Error(`no answer to ${method} within ${QUERY_WITHIN_MS / 1_000} s`)
    const timer = setTimeout(() => answer.reject(late), QUERY_WITHIN_MS)
    this.#pendingAnswers.set(id, answer)
    try {
      socket.send(JSON.stringify({ jsonrpc: '1.0', id, method, params }))
      return await answer.promise
    } finally {
      clearTimeout(timer)
      this.#pendingAnswers.delete(id)
    }
  }

  /** Opens the socket, and subscribes to new blocks. */
  async #connect(): Promise<WebSocket> {
    const { client, dataDir } = this.#config
    const socket = new WebSocket(`wss://${client.host}:${client.api}/ws`, {
      ca: readFileSync(join(dataDir, CERTIFICATE)),
      // The certificate names the machine, and not the address that is dialed.
      checkServerIdentity: () => undefined as never,
      auth: `trellis:${client.password}`,
      handshakeTimeout: QUERY_WITHIN_MS,
      maxPayload: MAX_ANSWER_BYTES,
    })
    const opened = Promise.withResolvers<void>()
    socket.on('open', opened.resolve)
    socket.on('error', opened.reject)
    socket.on('message', data => this.#handleMessage(String(data)))
    socket.on('close', () => this.#dropConnection(new Error('the client closed the connection')))
    await opened.promise
    await this.#send(socket, 'notifyblocks', [])
    return socket
  }

  #handleMessage(text: string): void {
    try {
      const { id, result, error } = messageSchema.parse(JSON.parse(text))
      if (typeof id !== 'number') this.onBlock()
      else if (error) this.#pendingAnswers.get(id)?.reject(new RpcError(error))
      else this.#pendingAnswers.get(id)?.resolve(result)
    } catch (error) {
      this.#dropConnection(error as Error)
    }
  }

  /** Closes the socket, and rejects all open calls with `reason`. The next call connects again. */
  #dropConnection(reason: Error): void {
    this.close()
    this.#socket = undefined
    for (const answer of this.#pendingAnswers.values()) answer.reject(reason)
  }
}
