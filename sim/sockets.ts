// Ports and connections, as the kernels of the hosts keep them. TCP and HTTP of the simulation are built on these.

import { crc32 } from 'node:zlib'
import { required } from '../foundation/required.ts'
import { currentProcess, handOver, type SimulatedProcess, schedule, virtualNow } from './clock.ts'
import { WIRE_MS } from './costs.ts'
import type { Segment } from './packet.ts'
import { SlowStart } from './slow-start.ts'
import { sendPacket } from './wire.ts'

/** Keeps apart the ids of sockets that different hosts dial. */
const SOCKETS_PER_HOST = 2 ** 32

export interface HostMap {
  /** The IP address of each host. */
  readonly addresses: readonly string[]
  /** Returns the standing delay of one direction. */
  readonly delayMs: (from: number, to: number) => number
}

interface Port {
  readonly process: SimulatedProcess
  readonly accept: (socket: SimulatedSocket) => void
}

interface HostSockets {
  readonly ports: Map<number, Port>
  readonly sockets: Map<number, SimulatedSocket>
  dialled: number
  checksum: number
}

let hostMap: HostMap
let hosts: readonly HostSockets[]

/** Creates the hosts. Call it before the first event. */
export function setHostMap(map: HostMap): void {
  hostMap = map
  hosts = map.addresses.map(() => ({ ports: new Map(), sockets: new Map(), dialled: 0, checksum: 0 }))
}

const socketsOf = (host: number): HostSockets => required(hosts[host], 'host', host)
const ownHost = (): HostSockets => socketsOf(currentProcess().host)

/** One end of a connection. The other end has the negated id. */
export class SimulatedSocket {
  readonly process: SimulatedProcess
  /** This handler runs in the socket's process. */
  onSegment: (segment: Segment) => void = () => {}
  readonly #id: number
  readonly #remote: number
  readonly #slowStart: SlowStart
  #isOpen = true

  constructor(id: number, process: SimulatedProcess, remote: number) {
    const { host } = process
    this.process = process
    this.#id = id
    this.#remote = remote
    this.#slowStart = new SlowStart(2 * WIRE_MS + hostMap.delayMs(host, remote) + hostMap.delayMs(remote, host))
    socketsOf(host).sockets.set(id, this)
  }

  get remoteAddress(): string {
    return required(hostMap.addresses[this.#remote], 'the address of host', this.#remote)
  }

  /** Sends bytes, which the receiver owns from now on. */
  write(bytes: Uint8Array): void {
    let sent = 0
    for (const flight of this.#slowStart.send(bytes.length, virtualNow())) {
      const part = flight.bytes === bytes.length ? bytes : bytes.subarray(sent, sent + flight.bytes)
      this.#send({ kind: 'data', bytes: part }, flight.at)
      sent += flight.bytes
    }
  }

  signal(kind: 'accepted' | 'full' | 'drained'): void {
    this.#send({ kind }, virtualNow())
  }

  /** Closes this end, which sends and receives nothing more. The other end learns of it after all written bytes. */
  close(kind: 'closed' | 'reset'): void {
    this.#send({ kind }, Math.max(virtualNow(), this.#slowStart.lastAt))
    this.#forget()
  }

  /** Hands a segment from the kernel to the socket's process. */
  receive(segment: Segment): void {
    handOver(this.process, () => {
      if (!this.#isOpen) return
      if (segment.kind === 'closed' || segment.kind === 'reset') this.#forget()
      this.onSegment(segment)
    })
  }

  #send(segment: Segment, leavesAt: number): void {
    if (this.#isOpen) sendPacket(this.#remote, { kind: 'segment', socket: -this.#id, segment }, leavesAt)
  }

  #forget(): void {
    this.#isOpen = false
    socketsOf(this.process.host).sockets.delete(this.#id)
  }
}

const FIRST_CHOSEN_PORT = 60_000

/** Chooses the port of a listener that asks for port 0. */
export function unusedPort(): number {
  let port = FIRST_CHOSEN_PORT
  while (ownHost().ports.has(port)) port++
  return port
}

/** Opens a port, and returns the function that closes it. `accept` runs in the calling process. */
export function openPort(port: number, accept: Port['accept']): () => void {
  const { ports } = ownHost()
  ports.set(port, { process: currentProcess(), accept })
  return () => void ports.delete(port)
}

/** Connects to a port. The socket can be written to immediately, and is reset if nothing listens at the address. */
export function connectSocket(address: string, port: number): SimulatedSocket {
  const process = currentProcess()
  const id = process.host * SOCKETS_PER_HOST + ++ownHost().dialled
  const remote = hostMap.addresses.indexOf(address)
  const socket = new SimulatedSocket(id, process, remote < 0 ? process.host : remote)
  if (remote < 0) schedule(process, WIRE_MS, () => socket.receive({ kind: 'reset' }))
  else sendPacket(remote, { kind: 'connect', socket: -id, port })
  return socket
}

/**
 * Handles a connection request from the host `from`. It is accepted if a process listens on the port, and else reset.
 */
export function receiveConnect(id: number, port: number, from: number): void {
  const { ports } = ownHost()
  const listening = ports.get(port)
  const socket = new SimulatedSocket(id, listening?.process ?? currentProcess(), from)
  // The process may close the port before it gets to this connection.
  handOver(socket.process, () => (listening && ports.has(port) ? listening.accept(socket) : socket.close('reset')))
}

/** Delivers a segment to its socket, and adds its data to the host's checksum. */
export function receiveSegment(id: number, segment: Segment): void {
  const host = ownHost()
  if (segment.kind === 'data') host.checksum = crc32(segment.bytes, (host.checksum ^ (virtualNow() * 1_000)) >>> 0)
  host.sockets.get(id)?.receive(segment)
}

/** Returns a checksum of all bytes that this host has received, and the microseconds at which they arrived. */
export const receivedChecksum = (): number => ownHost().checksum

/** Closes the ports and resets the connections of this host, whose process was killed. */
export function resetSockets(): void {
  const { ports, sockets } = ownHost()
  ports.clear()
  for (const socket of sockets.values()) socket.close('reset')
}
