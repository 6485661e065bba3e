// Relays the TCP connections from a testnet's programs to other testnets, so that a run's link rules (*rows*) can delay
// or cut them.

import { type Duplex, pipeline } from 'node:stream'
import type { TestnetRelay } from '../../api/testnet/several-testnets.ts'
import { LinkRows } from '../links/link-rows.ts'
import { linkTransport } from '../links/transport.ts'
import { hostComponent } from './addresses.ts'
import { Wire } from './wire.ts'

const MAX_CONNECTIONS = 4_096
const OWN_HOST = '127.0.0.1'

export class TestnetRelays {
  /** A link rule names another testnet as a peer, with its name as the identity. */
  readonly rows = new LinkRows({ ownHost: OWN_HOST })
  readonly #transport = linkTransport(this.rows)
  readonly #wire = new Wire({
    // It never listens. With a loopback host it would dial from there, and reach no other machine.
    listen: { host: '0.0.0.0', p2p: 0 },
    wrapTransport: factory => this.#transport.wrap(factory),
    onIdentified: (connection, peer) => this.#transport.identify(connection, peer),
  })
  readonly #open = new Set<Duplex>()

  /** Connects a program to the destination of the relay, or closes its connection if that refuses. Never rejects. */
  async carry(inner: Duplex, { testnet, to }: TestnetRelay): Promise<void> {
    if (this.#open.size >= MAX_CONNECTIONS) return void inner.destroy()
    const closed = new AbortController()
    this.#open.add(inner.on('error', () => {}))
    inner.once('close', () => {
      this.#open.delete(inner)
      closed.abort()
    })
    try {
      const { stream, identify } = await this.#wire.dial(`${hostComponent(to.host)}/tcp/${to.port}`, closed.signal)
      identify(testnet)
      pipeline(inner, stream, inner, () => {
        inner.destroy()
        stream.destroy()
      })
    } catch {
      inner.destroy()
    }
  }

  /** Ends a link rule, and returns its counters, also if it has expired. */
  endRow(id: string) {
    return this.rows.remove(id) ?? this.rows.find(id)
  }

  async stop(): Promise<void> {
    for (const inner of this.#open) inner.destroy()
    this.#transport.stop()
    this.rows.stop()
    await this.#wire.close()
  }
}
