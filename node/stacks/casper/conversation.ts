// Dispatches the messages of one peer of the casper stack to the heartbeat, the gossip or the request server, and sends
// requests to that peer.
import { type Hash, MAX_TRANSACTION_BYTES, MAX_TRANSACTIONS_PER_BLOCK } from '../../chain/index.ts'
import { type Method, methods, type RequestOptions, type StackEvents } from '../../port/stack.ts'
import { type MethodLimits, strayCost } from '../limits.ts'
import type { Gossip } from './gossip.ts'
import type { Heartbeat } from './heartbeat.ts'
import { TRANSACTIONS_TIMEOUT_MS } from './limits.ts'
import type { Message, MessageOf } from './messages.ts'
import type { SymmetricPeer } from './peers.ts'
import { type Question, RequestClient } from './request-client.ts'
import { RequestServer } from './request-server.ts'
import { TRANSACTIONS_OF_BLOCK } from './traffic.ts'

/** Small messages that cause work on this node, and count against the rate `control`. */
const controlKinds: ReadonlySet<Message['kind']> = new Set([
  'Request',
  'GetTransactions',
  'GetItem',
  'Credit',
  'Cancel',
  'Pong',
])

export interface ConversationInit {
  readonly peer: SymmetricPeer
  readonly limits: Readonly<Record<Method, MethodLimits>>
  readonly events: StackEvents
  readonly gossip: Gossip
  readonly heartbeat: Heartbeat
}

export class Conversation {
  readonly #init: ConversationInit
  readonly #client: RequestClient
  readonly #server: RequestServer

  constructor(init: ConversationInit) {
    const { peer, events } = init
    this.#init = init
    this.#client = new RequestClient(peer.outgoing, () => events.onMisbehaviour(peer.id, 'oversized-frame'))
    this.#server = new RequestServer(peer.outgoing)
  }

  /** Sends a request, and yields the frames of the answer. @throws RequestFailed */
  ask(method: Method, content: Uint8Array, options: RequestOptions): AsyncGenerator<Uint8Array> {
    const request = { kind: 'Request', method: methods.indexOf(method), content } as const
    return this.#client.ask(request, this.#init.limits[method], options)
  }

  /** Requests the transactions at these indices of a block, and yields them encoded. */
  askTransactions(block: Hash, places: readonly number[]): AsyncGenerator<Uint8Array> {
    const question: Question = { kind: 'GetTransactions', block: Buffer.from(block, 'hex'), places: [...places] }
    const limits = { maxFrameBytes: MAX_TRANSACTION_BYTES, maxFrames: places.length }
    return this.#client.ask(question, limits, { timeoutMs: TRANSACTIONS_TIMEOUT_MS })
  }

  onMessage(message: Message): void {
    const { peer, events, gossip, heartbeat } = this.#init
    if (controlKinds.has(message.kind) && !gossip.rates.take('control', peer.id)) return
    switch (message.kind) {
      case 'Ping':
        if (!heartbeat.onPing(peer, message.nonce)) events.onMisbehaviour(peer.id, 'ping-flood')
        break
      case 'Pong':
        heartbeat.onPong(peer, message.nonce)
        break
      case 'Request':
        this.#answer(message)
        break
      case 'GetTransactions':
        void this.#server.answer(
          { request: message.request, method: TRANSACTIONS_OF_BLOCK },
          gossip.transactions.serve(peer.id, message),
          MAX_TRANSACTIONS_PER_BLOCK,
        )
        break
      case 'Answer':
        if (!this.#client.onAnswer(message)) gossip.rates.take('stray', peer.id, strayCost(message.content.length))
        break
      case 'Credit':
        this.#server.credit(message.request, message.bytes)
        break
      case 'Cancel':
        this.#server.cancel(message.request)
        break
      case 'Handshake':
        events.onMisbehaviour(peer.id, 'malformed-frame')
        break
      default:
        gossip.onMessage(peer.id, message)
    }
  }

  #answer({ request, method: code, content }: MessageOf<'Request'>): void {
    const { peer, limits, events } = this.#init
    const method = methods[code]
    if (method === undefined || content.length > limits[method].maxRequestBytes) {
      events.onMisbehaviour(peer.id, method === undefined ? 'malformed-frame' : 'oversized-frame')
      return
    }
    void this.#server.answer(
      { request, method: code },
      events.onRequest(method, content, peer.id),
      limits[method].maxFrames,
    )
  }
}
