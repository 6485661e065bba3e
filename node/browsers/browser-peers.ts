// Serves the browsers that follow this node. They get the same handshake, notifications and answers as a light peer.
// This class can only read the chain and does not know the network stack, so a browser can neither bridge a partition
// nor count as a peer in a verdict (ADR 34).

import type { NodeConfig } from '../../api/configs/node-config.ts'
import { type BrowserTransport, browserTransports } from '../../api/testnet/browser-transports.ts'
import { required } from '../../foundation/required.ts'
import { steadyNow } from '../../runtime/clock.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import { type Method, type PeerId, RequestRefused } from '../port/stack.ts'
import { RequestLimits } from '../sync/limits.ts'
import { type ServeContext, type ServeReaders, serve } from '../sync/serve.ts'
import { Contacts } from '../syncer/contacts.ts'
import { lightMethods } from '../syncer/http-requests.ts'
import { exchangeStatus } from '../syncer/requests.ts'
import type { BrowserConnection, BrowserListener, ListeningEnd } from './connection.ts'

/** How often the head is compared with what the browsers know, while there are any. */
const TICK_MS = 100

export class BrowserPeers {
  readonly #config: NodeConfig
  readonly #context: ServeContext
  readonly #contacts: Contacts
  readonly #listeners = new Map<BrowserTransport, Promise<BrowserListener>>()
  /** The listeners limit the number of connections. */
  readonly #connections = new Map<PeerId, BrowserConnection>()
  #timer: NodeJS.Timeout | undefined

  constructor(config: NodeConfig, readers: ServeReaders) {
    const disconnect = (peer: PeerId): void => this.#connections.get(peer)?.close()
    this.#config = config
    this.#contacts = new Contacts({
      now: steadyNow,
      ownStatus: readers.status,
      exchange: (peer, ours) =>
        exchangeStatus(
          { request: (id, ...request) => required(this.#connections.get(id), 'browser', id).request(...request) },
          peer,
          ours,
        ),
      disconnect,
      // A busy tab may answer late. The transport notices one that is gone.
      onFailed: () => {},
      onStatus: () => {},
      onWrong: () => {},
    })
    this.#context = {
      readers,
      limits: new RequestLimits(),
      now: steadyNow,
      punish: disconnect,
      onStatus: (peer, status) => this.#contacts.learn(peer, status),
    }
  }

  /**
   * Returns the address of the listener for a transport. The first call opens the listener.
   * @throws HttpError
   */
  async listen(name: string): Promise<string> {
    const { stack } = this.#config.network
    const transport = browserTransports[stack].find(each => each === name)
    if (!transport) throw new HttpError('refused', `transport: the stack ${stack} accepts no browsers over ${name}`)
    const listener = this.#listeners.get(transport) ?? this.#open(transport)
    this.#listeners.set(transport, listener)
    try {
      return (await listener).address
    } catch (error) {
      this.#listeners.delete(transport)
      throw new HttpError('refused', `transport: cannot listen with ${transport}: ${(error as Error).message}`)
    }
  }

  async stop(): Promise<void> {
    for (const connection of this.#connections.values()) connection.close()
    await Promise.allSettled(this.#listeners.values().map(async listener => (await listener).close()))
  }

  async #open(transport: BrowserTransport): Promise<BrowserListener> {
    const { keys, genesis } = this.#config
    const end: ListeningEnd = {
      key: keys.network,
      genesisHash: this.#context.readers.status().genesisHash,
      maxBlockBytes: genesis.maxBlockBytes,
      onRequest: (method, bytes, from) => this.#answer(method, bytes, from),
      onConnection: connection => void this.#keep(connection),
    }
    return await (await import('./libp2p-listener.ts')).listenWithLibp2p(end, transport)
  }

  /** Registers a browser's connection until it closes. A second connection of the same peer is closed. */
  async #keep(connection: BrowserConnection): Promise<void> {
    const { id } = connection
    if (this.#connections.has(id)) return connection.close()
    if (this.#connections.size === 0) this.#timer = setInterval(() => this.#tick(), TICK_MS)
    this.#connections.set(id, connection)
    this.#contacts.connected({ id, direction: 'inbound' })
    await connection.closed
    this.#connections.delete(id)
    this.#contacts.disconnected(id)
    if (this.#connections.size === 0) clearInterval(this.#timer)
  }

  #tick(): void {
    this.#contacts.tick()
    this.#contacts.lead()
  }

  async *#answer(method: Method, bytes: Uint8Array, from: PeerId): AsyncGenerator<Uint8Array> {
    const served = lightMethods.find(each => each === method)
    if (!served) throw new RequestRefused('unknown', `${method} is not served to browsers`)
    yield* serve(this.#context, served, bytes, from)
  }
}
