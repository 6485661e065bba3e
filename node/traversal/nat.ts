// The NAT in front of a node with `reachable: false`. It admits a connection only from a host that the node has just
// dialled: address-dependent filtering (RFC 5382, section 4.3). It translates no addresses.
// A *hole* is the permission for one host to connect, which a dial to that host opens.
import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import type { MultiaddrConnection, Transport, Upgrader } from '@libp2p/interface'
import type { NatCounters } from '../../api/observing/observation.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import { resetError } from '../../runtime/links/connection.ts'
import { normalHost } from '../../runtime/links/table.ts'
import { remoteOf } from '../../runtime/links/transport.ts'

/** How long a dial keeps a hole open. Stacks with a connection for each direction open the second within this. */
export const HOLE_MS = 10_000
/**
 * How long an unsolicited connection waits for a hole, as its SYN would be repeated. The two dials of a punch are never
 * exactly simultaneous.
 */
const HOLD_MS = 2_000
/** The most unsolicited connections that wait at one time. Further ones are reset. */
const MAX_HELD = 256
/** The limit exceeds the hosts that a node can dial in HOLE_MS. */
const MAX_HOLES = 4_096

interface WaitingDial {
  readonly host: string
  readonly settle: (isAdmitted: boolean) => void
}

export class Nat {
  readonly #now: () => number
  /** When each IP address was last dialled, the oldest first. */
  readonly #dialledAt = new Map<string, number>()
  readonly #held = new Set<WaitingDial>()
  readonly #counters = { admitted: 0, refused: 0 }

  /** @param now A clock in milliseconds that only runs forward. */
  constructor(now: () => number) {
    this.#now = now
  }

  get counters(): NatCounters {
    return { ...this.#counters }
  }

  /**
   * Puts a transport behind the NAT. Wrap the transport with the link rules (the injected network faults) first, so
   * that a connection that they hold back does not reach the NAT.
   */
  wrap<Components>(factory: (components: Components) => Transport): (components: Components) => Transport {
    return components => {
      const transport = factory(components)
      const dial = transport.dial.bind(transport)
      const createListener = transport.createListener.bind(transport)
      transport.dial = (address, options) => {
        void this.#dialled(remoteOf(address).host)
        return dial(address, options)
      }
      transport.createListener = options => createListener({ ...options, upgrader: this.#filtering(options.upgrader) })
      return transport
    }
  }

  /** Opens a hole for each IP address of the host, because pods are dialled by name and connect from their address. */
  async #dialled(host: string): Promise<void> {
    // The dial itself reports a name that does not resolve.
    const resolved = isIP(host) ? [{ address: host }] : await lookup(host, { all: true }).catch(() => [])
    for (const { address } of resolved) this.#open(normalHost(address))
  }

  #open(host: string): void {
    this.#dialledAt.delete(host)
    this.#dialledAt.set(host, this.#now())
    dropOldest(this.#dialledAt, MAX_HOLES)
    for (const held of this.#held) if (held.host === host) held.settle(true)
  }

  #filtering(upgrader: Upgrader): Upgrader {
    return {
      upgradeInbound: async (connection: MultiaddrConnection, options: Parameters<Upgrader['upgradeInbound']>[1]) => {
        const isAdmitted = await this.#admits(connection)
        this.#counters[isAdmitted ? 'admitted' : 'refused']++
        if (!isAdmitted) throw resetError('the node is behind NAT and has not dialled this host')
        await upgrader.upgradeInbound(connection, options)
      },
      upgradeOutbound: (connection: MultiaddrConnection, options: Parameters<Upgrader['upgradeOutbound']>[1]) =>
        upgrader.upgradeOutbound(connection, options),
      createInboundAbortSignal: signal => upgrader.createInboundAbortSignal(signal),
      getStreamMuxers: () => upgrader.getStreamMuxers(),
      getConnectionEncrypters: () => upgrader.getConnectionEncrypters(),
    }
  }

  /** Tells whether an inbound connection may pass. Without a hole for its host, it waits up to `HOLD_MS` for one. */
  async #admits(connection: MultiaddrConnection): Promise<boolean> {
    const host = normalHost(remoteOf(connection.remoteAddr).host)
    const dialledAt = this.#dialledAt.get(host)
    if (dialledAt !== undefined && this.#now() - dialledAt < HOLE_MS) return true
    if (this.#held.size >= MAX_HELD) return false
    const { promise, resolve: settle } = Promise.withResolvers<boolean>()
    const held = { host, settle }
    const timer = setTimeout(() => settle(false), HOLD_MS)
    connection.addEventListener('close', () => settle(false), { once: true })
    this.#held.add(held)
    const isAdmitted = await promise
    clearTimeout(timer)
    this.#held.delete(held)
    return isAdmitted
  }
}
