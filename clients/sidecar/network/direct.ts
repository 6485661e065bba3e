// The connections of a client that has a network namespace of its own. The sidecar does not carry them: it reads them
// from the kernel's tables of sockets.
import { createSocket } from 'node:dgram'
import type { SidecarConfig } from '../../../api/configs/sidecar-config.ts'
import { readSockets, type SocketEntry } from '../../../runtime/network/socket-table.ts'
import type { NodeProcess } from '../../../runtime/node-process.ts'
import type { ClientPeer } from '../../observer/chain-api.ts'
import { type ClientConnections, notListening } from './connections.ts'

/** A table is cached for this time, because the kernel walks through the sockets of all namespaces to write it. */
const READ_EVERY_MS = 500

export class DirectConnections implements ClientConnections {
  readonly #config
  readonly #node: NodeProcess
  readonly #peerIds: ReadonlyMap<string, string>
  readonly #read = new Map<string, { readonly at: number; readonly sockets: readonly SocketEntry[] }>()
  #leftovers: ReadonlySet<string> | undefined

  constructor(
    config: Pick<SidecarConfig, 'name' | 'client' | 'nodes'> & { listen: { p2p: number } },
    node: NodeProcess,
  ) {
    this.#node = node
    this.#config = config
    const others = config.nodes.filter(({ name }) => name !== config.name)
    this.#peerIds = new Map(others.map(({ host, peerId }) => [host, peerId]))
  }

  async start(): Promise<void> {}

  /**
   * Sends the datagram for which the rules of the namespace wait before they let peers through (`gateRules` in
   * local/network/plan.ts).
   */
  open(): void {
    const socket = createSocket('udp4')
    socket.send('', this.#config.listen.p2p, this.#config.client.host, () => socket.close())
  }

  /**
   * Returns whether a peer has begun to talk. The rules that hold peers back at a start also keep a connection from
   * opening or closing, so a socket in any state counts, unless the previous process left it.
   */
  get hasTraffic(): boolean {
    const withPeers = this.#sockets('tcp')
      .filter(({ remoteHost }) =>
        // With an `entrypoint` the port for peers is unknown, so those rules hold all traffic, and any remote IPv4
        // address outside of loopback counts.
        this.#config.client.entrypoint ? !/^(0|127)\.|^\[/.test(remoteHost) : this.peerWith(remoteHost) !== undefined,
      )
      .map(({ localPort, remoteHost, remotePort }) => `${localPort} ${remoteHost}:${remotePort}`)
    this.#leftovers ??= new Set(withPeers)
    return this.connections?.length !== 0 || !this.#leftovers.isSupersetOf(new Set(withPeers))
  }

  peerAt(address: string): string | undefined {
    return this.peerWith(/\d+(\.\d+){3}/.exec(address)?.[0] ?? '')
  }

  /**
   * Returns the connections over TCP. If there are none and the client has a UDP socket, it may still have peers, so
   * the result is undefined.
   */
  get connections(): readonly ClientPeer[] | undefined {
    const tcp = this.#sockets('tcp')
    const listening = new Set(tcp.flatMap(({ state, localPort }) => (state === 'listening' ? [localPort] : [])))
    const peers = new Map<string, ClientPeer>()
    for (const { state, localPort, remoteHost: address } of tcp) {
      const id = this.peerWith(address)
      if (id !== undefined && state === 'established')
        peers.set(id, { id, address, direction: listening.has(localPort) ? 'inbound' : 'outbound' })
    }
    return peers.size === 0 && this.#sockets('udp').length > 0 ? undefined : [...peers.values()]
  }

  get dialFailure(): string | undefined {
    const { host, p2p, entrypoint } = this.#config.client
    if (entrypoint) return undefined
    const listens = [...this.#sockets('tcp'), ...this.#sockets('udp')].some(({ localPort }) => localPort === p2p)
    return listens ? undefined : notListening({ host, p2p })
  }

  async stop(): Promise<void> {}

  /** Returns the identity of the peer that has this IP address. */
  protected peerWith(address: string): string | undefined {
    return this.#peerIds.get(address)
  }

  #sockets(protocol: 'tcp' | 'udp'): readonly SocketEntry[] {
    const at = performance.now()
    const last = this.#read.get(protocol)
    if (last && at - last.at < READ_EVERY_MS) return last.sockets
    const sockets = readSockets(this.#node, protocol)
    this.#read.set(protocol, { at, sockets })
    return sockets
  }
}
