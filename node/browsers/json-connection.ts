// VERSION and the requests of the websocket stack, at both ends of a browser's connection. There is no TLS below them: a page
// can neither present a certificate nor accept a self-signed one.
import type { Method, PeerId, RequestOptions } from '../port/stack.ts'
import { methodLimits } from '../stacks/limits.ts'
import { INTRODUCTION_TIMEOUT_MS } from '../stacks/websocket/limits.ts'
import { decodeMessage, type Message } from '../stacks/websocket/messages.ts'
import { answerIn } from '../stacks/websocket/methods.ts'
import { RequestClient } from '../stacks/websocket/request-client.ts'
import { RequestServer } from '../stacks/websocket/request-server.ts'
import { negotiate, type Version, versionOf } from '../stacks/websocket/version.ts'
import type { BrowserConnection, ConnectionEnd } from './connection.ts'

/** An end that grants credit without reading is disconnected above this. */
const MAX_UNSENT_BYTES = 16 * 1024 * 1024

/** What the WebSockets of browsers and of `ws` have in common. */
interface TextSocket {
  readonly bufferedAmount: number
  send(text: string): void
  close(): void
  addEventListener(type: 'message', listener: (event: { data: unknown }) => void): void
  addEventListener(type: 'open' | 'close' | 'error', listener: () => void): void
}

export class JsonConnection implements BrowserConnection {
  readonly id: PeerId
  readonly #ended = Promise.withResolvers<void>()
  readonly closed = this.#ended.promise
  readonly #agreed = Promise.withResolvers<JsonConnection>()
  readonly #socket: TextSocket
  readonly #version: Version
  readonly #client: RequestClient
  readonly #server: RequestServer
  #state: 'introducing' | 'open' | 'closed' = 'introducing'

  /** Resolves after the exchange of VERSION. The light end dials, and passes its socket before that is open. */
  static open(socket: TextSocket, id: PeerId, role: 'light' | 'full', end: ConnectionEnd): Promise<JsonConnection> {
    const connection = new JsonConnection(socket, id, versionOf(role, end.genesisHash, null), end)
    const timer = setTimeout(() => connection.close('no VERSION in time'), INTRODUCTION_TIMEOUT_MS)
    return connection.#agreed.promise.finally(() => clearTimeout(timer))
  }

  private constructor(socket: TextSocket, id: PeerId, version: Version, end: ConnectionEnd) {
    const limits = methodLimits(end.maxBlockBytes)
    this.id = id
    this.#socket = socket
    this.#version = version
    this.#client = new RequestClient({ limits, send: message => this.#send(message) })
    this.#server = new RequestServer({ peer: id, limits, events: end, send: async message => this.#send(message) })
    socket.addEventListener('open', () => this.#send(version))
    socket.addEventListener('error', () => this.close('the connection failed'))
    socket.addEventListener('close', () => this.close())
    socket.addEventListener('message', ({ data }) => {
      this.#receive(String(data)).catch(error => this.close(error.message))
    })
  }

  request(method: Method, bytes: Uint8Array, options: RequestOptions): AsyncIterable<Uint8Array> {
    return this.#client.ask(method, bytes, options)
  }

  close(reason = 'disconnected'): void {
    this.#state = 'closed'
    this.#socket.close()
    this.#client.close(reason)
    this.#server.close(reason)
    this.#agreed.reject(new Error(reason))
    this.#ended.resolve()
  }

  #send(message: Message): void {
    if (this.#socket.bufferedAmount > MAX_UNSENT_BYTES) this.close('the other end does not read')
    if (this.#state !== 'closed') this.#socket.send(JSON.stringify(message))
  }

  /** Rejects for everything but the requests of a light node and their answers. */
  async #receive(text: string): Promise<void> {
    if (this.#state === 'closed') return
    const message = decodeMessage(Buffer.from(text))
    const answer = answerIn(message)
    if (this.#state === 'introducing') this.#agree(message)
    else if (answer) this.#client.onAnswer(answer)
    else if (message.type === 'SYNC_CREDIT') this.#server.credit(message.request, message.bytes)
    else if (message.type === 'SYNC_REQUEST' || message.type === 'BLOCK_REQUEST') await this.#server.answer(message)
    else throw new Error(`${message.type} on the connection of a browser`)
  }

  #agree(first: Message): void {
    if (first.type !== 'VERSION') throw new Error(`${first.type} before VERSION`)
    if (this.#version.node === 'full') this.#send(this.#version)
    const outcome = negotiate(this.#version, first)
    if (outcome.kind === 'refused') throw new Error(outcome.reason)
    this.#state = 'open'
    this.#agreed.resolve(this)
  }
}
