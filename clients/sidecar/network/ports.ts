// Checks the ports of a client. Some clients silently keep running when they cannot listen. So the sidecar checks that
// the ports are free before the start, and that those of the endpoints are open after it.

import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { connect, createServer, type Server } from 'node:net'
import { networkInterfaces } from 'node:os'
import type { ChainParameters } from '../../../api/access.ts'
import { closedToPods } from '../../../api/client/methods.ts'
import { SUPERVISOR_PORT } from '../../../api/cluster/pod-supervisor.ts'
import type { ClientConfig, SidecarConfig } from '../../../api/configs/sidecar-config.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { forwardConnections } from '../../../foundation/net/forward-connections.ts'
import { required } from '../../../foundation/required.ts'
import { readSockets, type SocketEntry } from '../../../runtime/network/socket-table.ts'
import type { NodeProcess } from '../../../runtime/node-process.ts'
import { hasPort } from '../../presets/endpoints.ts'
import type { Listener } from '../silence.ts'

/** The processes of a killed client keep their ports for a moment. */
const FREED_WITHIN_MS = 5_000
/** A client opens its other ports about when it first answers. A node is ready without one that takes longer. */
const OPEN_WITHIN_MS = 5_000
/**
 * A client without endpoints counts as running after this time. Its status alone proves nothing, because it may come
 * from a file that the client wrote just before a crash.
 */
const RUNS_AFTER_MS = 2_000
const SOON_MS = 100
const LATER_MS = 2_000

/** Returns whether something accepts TCP connections at this address. */
export async function isListening(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port })
  return await once(socket, 'connect')
    .then(Boolean, () => false)
    .finally(() => socket.destroy())
}

async function isTaken(node: NodeProcess, host: string, port: number, isUdp: boolean): Promise<boolean> {
  // From outside of the node's namespace, the port cannot be tried.
  if (node.procFolder !== '/proc/self')
    return readSockets(node, isUdp ? 'udp' : 'tcp').some(
      ({ localPort, state }) => localPort === port && (isUdp || state === 'listening'),
    )
  const socket = isUdp ? createSocket('udp4').bind(port, host) : createServer().listen({ host, port })
  const error = await once(socket, 'listening').then(
    () => undefined,
    (error: NodeJS.ErrnoException) => error,
  )
  await new Promise<void>(resolve => socket.close(() => resolve()))
  return error?.code === 'EADDRINUSE'
}

/** Returns what is wrong, with the fix, when another program holds a port of the client. */
export async function whyPortIsTaken(
  { host, ports, udp }: Pick<ClientConfig, 'host' | 'ports' | 'udp'>,
  node: NodeProcess,
  signal: AbortSignal,
): Promise<string | undefined> {
  const deadline = Date.now() + FREED_WITHIN_MS
  for (const [name, port] of Object.entries(ports))
    while (!signal.aborted && (await isTaken(node, host, port, udp.includes(name)))) {
      if (Date.now() >= deadline)
        return `cannot have its port \`${name}\`: another program listens on ${host}:${port}; end that program, or choose another port in \`client.exec.ports\``
      await pause(SOON_MS, signal)
    }
  return undefined
}

/**
 * Returns the open TCP ports of a client. Where it shares the network of the machine, these are only the ones that it
 * was given.
 */
export function listenersOf(
  { client, listen }: Pick<SidecarConfig, 'client' | 'listen'>,
  node: NodeProcess,
): SocketEntry[] {
  const isOfClient = ({ localHost, localPort }: Listener): boolean =>
    client.direct
      ? ![listen.http, listen.admin, SUPERVISOR_PORT, ...Object.values(client.filterPorts ?? {})].includes(localPort)
      : Object.values(client.ports).includes(localPort) && [client.host, '127.0.0.1', '0.0.0.0'].includes(localHost)
  return readSockets(node, 'tcp').filter(socket => socket.state === 'listening' && isOfClient(socket))
}

/**
 * Tracks which ports of the endpoints are open. If a client in a pod listens on loopback, this opens them to other
 * pods. If it listens at the pod's address, this opens them on loopback, for `kubectl port-forward`.
 */
export class EndpointPorts {
  readonly #config: Pick<SidecarConfig, 'client' | 'listen' | 'dataDir'>
  readonly #closed: Set<string>
  readonly #parameters: () => ChainParameters | undefined
  readonly #hasPorts: boolean
  #waitsUntil = Number.POSITIVE_INFINITY

  /** `parameters` returns the chain parameters that the client has reported. */
  constructor(
    config: Pick<SidecarConfig, 'client' | 'listen' | 'dataDir'>,
    parameters: () => ChainParameters | undefined = () => undefined,
  ) {
    this.#config = config
    this.#parameters = parameters
    this.#closed = new Set(config.client.endpointPorts)
    this.#hasPorts = this.#closed.size > 0
  }

  get closed(): string[] {
    return [...this.#closed].filter(name => hasPort(this.#config.client, name, this.#parameters()))
  }

  /** Returns whether all ports are open, or the time for that has passed. */
  get isSettled(): boolean {
    return (this.#hasPorts && this.closed.length === 0) || Date.now() >= this.#waitsUntil
  }

  /**
   * Resolves when all ports are open, or the signal aborts. The time for the ports begins when `hasAnswered` returns
   * true.
   * @throws Error when closed methods cannot be kept from other pods
   */
  async watch(hasAnswered: () => boolean, signal: AbortSignal): Promise<void> {
    const { host, ports, filterPorts } = this.#config.client
    while (!hasAnswered() && !signal.aborted) await pause(SOON_MS / 2, signal)
    this.#waitsUntil = Date.now() + (this.#hasPorts ? OPEN_WITHIN_MS : RUNS_AFTER_MS)
    while (this.closed.length > 0 && !signal.aborted) {
      for (const name of this.closed) {
        if (!(await isListening(host, filterPorts?.[name] ?? required(ports[name], 'the port', name)))) continue
        await this.#share(name, signal)
        this.#closed.delete(name)
      }
      await pause(this.isSettled ? LATER_MS : SOON_MS, signal)
    }
  }

  /** Forwards an open port of a client in a pod from the pod's addresses, or from loopback, whichever it lacks. */
  async #share(name: string, signal: AbortSignal): Promise<void> {
    const { client, listen } = this.#config
    if (listen.host !== '0.0.0.0' || (client.host !== '127.0.0.1' && !client.inPod)) return
    const port = required(client.ports[name], 'the port', name)
    // In a container on one machine, the filter has its own ports.
    const filter = !client.filterPorts && client.filter?.ports.includes(name) ? client.filter : undefined
    const addresses = Object.values(networkInterfaces()).flatMap((all = []) => all.filter(({ internal }) => !internal))
    for (const { address } of client.host === '127.0.0.1' ? addresses : [{ address: '127.0.0.1' }]) {
      const server = await this.#createProxy(name, port, filter !== undefined)
      server.on('error', () => {}).listen({ host: address, port, signal })
      // Listening fails where the client itself listens on all addresses.
      await once(server, 'listening').catch((error: NodeJS.ErrnoException) => {
        if (error.code !== 'EADDRINUSE' || closedToPods(filter ?? {}).length === 0) return
        throw new Error(
          `listens on all addresses at its port \`${name}\`, where other pods could call its closed methods; make it listen on {host}, or open them all with \`client.exec.openMethods: ['*']\``,
        )
      })
    }
  }

  /** Returns a server that forwards to the client's port, and may refuse the closed methods. */
  async #createProxy(name: string, port: number, isFiltered: boolean): Promise<Server> {
    if (isFiltered) {
      const { createMethodFilter, filteredPort } = await import('./method-filter.ts')
      return createMethodFilter(filteredPort(this.#config, name))
    }
    const server = createServer()
    forwardConnections(server, { host: this.#config.client.host, port })
    return server
  }
}
