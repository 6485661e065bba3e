// Plain TCP connections for the built-in node's stacks other than libp2p. They use libp2p's TCP transport without its
// upgrader, so the node's link rules apply to them too (runtime/links/transport.ts wraps that transport).

import type { Duplex } from 'node:stream'
import type { Connection, Listener, MultiaddrConnection, Transport, Upgrader } from '@libp2p/interface'
import { defaultLogger } from '@libp2p/logger'
import { type TCPSocketOptions, tcp } from '@libp2p/tcp'
import { multiaddr } from '@multiformats/multiaddr'
import type { Libp2pInit } from 'libp2p'
import { withoutNatMark } from '../../api/configs/nat-address.ts'
import type { NodeConfig } from '../../api/configs/node-config.ts'
import { RateLimiter } from '../../foundation/async/rate-limiter.ts'
import { hostOf } from '../../foundation/net/address-host.ts'
import { required } from '../../foundation/required.ts'
import { hostComponent, isLoopback, withoutPeer } from './addresses.ts'
import { duplexOf } from './duplex.ts'
import { MAX_INBOUND_PER_HOST_PER_SECOND, PendingHandshakes } from './handshakes.ts'

/** The rate of new connections is remembered for at most this many hosts. */
const MAX_HOSTS = 4_096

/** A libp2p transport factory, as `tcp()` returns it. */
export type TransportFactory = NonNullable<Libp2pInit['transports']>[number]

export interface RawConnection {
  readonly stream: Duplex
  /** Address of the other end, such as `/ip4/10.0.0.1/tcp/4001`. */
  readonly address: string
  readonly host: string
  readonly direction: 'inbound' | 'outbound'
  /**
   * Call it once a handshake has proved the peer id: link rules that name the peer then apply, and the connection is
   * not pending any more.
   */
  identify(peer: string): void
}

export interface WireOptions {
  readonly listen: Pick<NodeConfig['listen'], 'host' | 'p2p'>
  readonly defences?: NodeConfig['defences']
  /** Puts the node's link rules below the connections. */
  readonly wrapTransport?: ((factory: TransportFactory) => TransportFactory) | undefined
  readonly onIdentified?: ((connection: MultiaddrConnection, peer: string) => void) | undefined
}

/** Listens and dials at the node's own address. */
export class Wire {
  readonly #transport: Transport
  readonly #options: WireOptions
  readonly #rates = new RateLimiter<string>(
    { perSecond: MAX_INBOUND_PER_HOST_PER_SECOND, burst: MAX_INBOUND_PER_HOST_PER_SECOND },
    MAX_HOSTS,
  )
  readonly #handshakes: PendingHandshakes
  #listener: Listener | undefined

  constructor(options: WireOptions) {
    const { wrapTransport = factory => factory, listen } = options
    const dialOpts: TCPSocketOptions & { localAddress?: string } = {
      noDelay: true,
      ...(isLoopback(listen.host) && { localAddress: listen.host }),
    }
    // The stacks have their own time-outs for silent peers.
    const factory = tcp({ dialOpts, inboundSocketInactivityTimeout: 0, outboundSocketInactivityTimeout: 0 })
    this.#options = options
    this.#handshakes = new PendingHandshakes(options.defences)
    this.#transport = wrapTransport(factory)({ logger: defaultLogger() } as Parameters<TransportFactory>[0])
  }

  /**
   * Accepts connections from now on; resolves to the port. Closes those of a host with too many new or
   * unidentified ones.
   */
  async listen(onConnection: (connection: RawConnection) => void): Promise<number> {
    const { host, p2p } = this.#options.listen
    this.#listener = this.#transport.createListener({
      upgrader: upgraderOf('upgradeInbound', async connection => {
        const raw = this.#raw(connection)
        if (
          this.#rates.take(raw.host, performance.now()) &&
          this.#handshakes.admit(connection, raw.host, performance.now())
        )
          onConnection(raw)
        else raw.stream.destroy()
      }),
    })
    await this.#listener.listen(multiaddr(`${hostComponent(host)}/tcp/${p2p}`))
    return Number(required(this.#listener.getAddrs()[0], 'the address of the listener').toString().split('/')[4])
  }

  /** Rejects when the address does not answer, or the signal aborts. */
  async dial(address: string, signal: AbortSignal): Promise<RawConnection> {
    let raw: RawConnection | undefined
    const upgrader = upgraderOf('upgradeOutbound', async connection => {
      raw = this.#raw(connection)
    })
    // A socket is destroyed when the signal it was dialled with aborts, even long after the dial. So it gets a separate
    // signal, which follows the caller's only during the dial.
    const dial = new AbortController()
    const onAbort = (): void => dial.abort(signal.reason)
    signal.addEventListener('abort', onAbort, { once: true })
    if (signal.aborted) onAbort()
    try {
      await this.#transport.dial(multiaddr(withoutNatMark(withoutPeer(address))), { signal: dial.signal, upgrader })
    } finally {
      signal.removeEventListener('abort', onAbort)
    }
    return required(raw, 'the connection to', address)
  }

  /** Closes the wire, and with it all inbound connections. */
  async close(): Promise<void> {
    await this.#listener?.close()
  }

  #raw(connection: MultiaddrConnection): RawConnection {
    const address = connection.remoteAddr.toString()
    return {
      stream: duplexOf(connection),
      address,
      host: hostOf(address),
      direction: connection.direction,
      identify: peer => {
        this.#handshakes.finish(connection)
        this.#options.onIdentified?.(connection, peer)
      },
    }
  }
}

/** A transport gives its raw connections to an upgrader; this one passes them on unchanged. */
function upgraderOf(
  method: 'upgradeInbound' | 'upgradeOutbound',
  take: (connection: MultiaddrConnection) => Promise<void>,
): Upgrader {
  return {
    [method]: take as unknown as (connection: MultiaddrConnection) => Promise<Connection>,
  } as unknown as Upgrader
}
