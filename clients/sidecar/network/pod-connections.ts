// The connections of a client that connects directly in a pod. Unlike on one machine, the addresses of its peers
// change. The *gate* is a set of kernel rules that holds their traffic back while the client starts. It exists only
// while an experiment runs, and datagrams close and open it.
import { createSocket } from 'node:dgram'
import { reverse } from 'node:dns/promises'
import type { SidecarConfig } from '../../../api/configs/sidecar-config.ts'
import { GATE } from '../../../api/control/gate.ts'
import { RecentMap } from '../../../foundation/bounded-map.ts'
import type { NodeProcess } from '../../../runtime/node-process.ts'
import { DirectConnections } from './direct.ts'

/**
 * An answer of DNS is used for this time. The time is short for an unknown address, which may be that of a pod whose
 * record is about to come.
 */
const KNOWN_FOR_MS = { peer: 30_000, other: 3_000 }
const MAX_ADDRESSES = 4_096
const CLOSE_EVERY_MS = GATE.closedForMs / 5

/** Sends a datagram, and resolves with true if a gate is installed. A gate drops it, which the sender sees as EPERM. */
const sendToGate = (content: string): Promise<boolean> =>
  new Promise(resolve => {
    const socket = createSocket('udp4').on('error', () => resolve(false))
    socket.send(content, GATE.port, GATE.host, (error: NodeJS.ErrnoException | null) =>
      socket.close(() => resolve(error?.code === 'EPERM')),
    )
  })

export class PodConnections extends DirectConnections {
  readonly #name: string
  readonly #nodes: () => SidecarConfig['nodes']
  readonly #known = new RecentMap<string, { readonly peerId: string | undefined; until: number }>(MAX_ADDRESSES)
  #hasGate = false
  #closing: NodeJS.Timeout | undefined
  /** This resolves when the last datagram for the gate is sent. The datagrams must arrive in their order. */
  #sent: Promise<unknown> = Promise.resolve()

  /** `nodes` returns the nodes that the testnet has now. */
  constructor(
    config: ConstructorParameters<typeof DirectConnections>[0],
    node: NodeProcess,
    nodes: () => SidecarConfig['nodes'],
  ) {
    super(config, node)
    this.#name = config.name
    this.#nodes = nodes
    const { addresses = {} } = config.client.inPod ?? {}
    const until = performance.now() + KNOWN_FOR_MS.peer
    for (const { name, peerId } of config.nodes)
      if (name !== config.name && addresses[name]) this.#known.set(addresses[name], { peerId, until })
  }

  override async start(): Promise<void> {
    this.#hasGate = await sendToGate(GATE.close)
    if (this.#hasGate) this.#closing = setInterval(() => this.#send(GATE.close), CLOSE_EVERY_MS)
  }

  get cannotHold(): boolean {
    return !this.#hasGate
  }

  override open(): void {
    clearInterval(this.#closing)
    if (this.#hasGate) this.#send(GATE.open)
  }

  override get hasTraffic(): boolean {
    return this.#hasGate && super.hasTraffic
  }

  override async stop(): Promise<void> {
    clearInterval(this.#closing)
  }

  /** Returns the last known identity, and renews an old one in the background. */
  protected override peerWith(address: string): string | undefined {
    if (address === '' || /^(0|127)\.|^\[/.test(address)) return undefined
    const listed = this.#nodes().find(({ host }) => host === address)
    if (listed) return listed.name === this.#name ? undefined : listed.peerId
    const known = this.#known.get(address) ?? { peerId: undefined, until: 0 }
    if (performance.now() > known.until) {
      known.until = Number.POSITIVE_INFINITY
      this.#known.set(address, known)
      void this.#identify(address, known.peerId)
    }
    return known.peerId
  }

  /** Finds the peer at an address by reverse DNS, and caches it. `before` is kept if DNS gives no answer. */
  async #identify(address: string, before: string | undefined): Promise<void> {
    const peerId = await reverse(address).then(
      names =>
        this.#nodes().find(
          ({ name, host }) => name !== this.#name && names.some(each => `${each}.`.startsWith(`${host}.`)),
        )?.peerId,
      // A failed lookup does not show that the address belongs to another pod now.
      () => before,
    )
    this.#known.set(address, { peerId, until: performance.now() + KNOWN_FOR_MS[peerId ? 'peer' : 'other'] })
  }

  #send(content: string): void {
    this.#sent = this.#sent.then(() => sendToGate(content))
  }
}
