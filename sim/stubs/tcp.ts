// Replaces @libp2p/tcp: connections in memory. What is written at one moment arrives together, a moment later.
import { type Connection, type Listener, type Transport, TypedEventEmitter, transportSymbol } from '@libp2p/interface'
import { AbstractMultiaddrConnection } from '@libp2p/utils'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import type { Uint8ArrayList } from 'uint8arraylist'
import { currentProcess, schedule } from '../clock.ts'
import { costMs, messageCostMs } from '../costs.ts'
import type { Segment } from '../packet.ts'
import { spend } from '../simulated-host.ts'
import { connectSocket, openPort, type SimulatedSocket, unusedPort } from '../sockets.ts'
import { concat } from './bytes.ts'

/** Accepted connections come from these ports in turn. */
const FIRST_PORT = 30_000
const PORTS = 30_000
/** With more unread bytes than this, the sender must wait, as it would for full socket buffers. */
const MAX_UNREAD_BYTES = 1_048_576

type Log = ConstructorParameters<typeof AbstractMultiaddrConnection>[0]['log']
type DialOptions = Parameters<Transport['dial']>[1]
type ListenOptions = Parameters<Transport['createListener']>[0]

function endpointOf(address: Multiaddr): { host: string; port: number } {
  const [, , host = '', , port] = address.toString().split('/')
  return { host, port: Number(port) }
}

class MemoryConnection extends AbstractMultiaddrConnection {
  readonly #socket: SimulatedSocket
  #written: Uint8Array[] = []
  #isNew = true
  #isPaused = false
  /** The bytes that have arrived while the connection is paused. */
  #received: Uint8Array[] = []
  #unreadBytes = 0
  /** The other end closed the connection, after the unread bytes. */
  #isClosing = false
  /** The other end reads too slowly. */
  #mustWait = false

  constructor(socket: SimulatedSocket, remoteAddr: Multiaddr, direction: 'inbound' | 'outbound', log: Log) {
    super({ remoteAddr, direction, log })
    this.#socket = socket
    socket.onSegment = segment => this.#onSegment(segment)
  }

  #onSegment(segment: Segment): void {
    switch (segment.kind) {
      case 'data':
        this.#take(segment.bytes)
        break
      case 'full':
        this.#mustWait = true
        break
      case 'drained':
        this.#mustWait = false
        this.safeDispatchEvent('drain')
        break
      case 'closed':
      case 'reset':
        this.#ended(segment.kind === 'reset')
        break
      case 'accepted':
    }
  }

  override sendData(data: Uint8ArrayList): { sentBytes: number; canSendMore: boolean } {
    if (this.#written.length === 0) schedule(currentProcess(), 0, () => this.#flush())
    this.#written.push(data.slice())
    return { sentBytes: data.byteLength, canSendMore: !this.#mustWait }
  }

  #flush(): void {
    const parts = this.#written
    if (parts.length === 0) return
    this.#written = []
    const only = parts.length === 1 ? parts[0] : undefined
    const bytes = only ?? concat(parts)
    spend(messageCostMs(bytes.byteLength))
    this.#socket.write(bytes)
  }

  #take(bytes: Uint8Array): void {
    // The handshakes are charged with the first bytes, because a dial that is refused or cut off has none.
    spend(messageCostMs(bytes.byteLength) + (this.#isNew ? costMs.connection : 0))
    this.#isNew = false
    if (!this.#isPaused) {
      this.onData(bytes)
      return
    }
    this.#received.push(bytes)
    const wasFull = this.#unreadBytes > MAX_UNREAD_BYTES
    this.#unreadBytes += bytes.byteLength
    if (!wasFull && this.#unreadBytes > MAX_UNREAD_BYTES) this.#socket.signal('full')
  }

  #ended(isReset: boolean): void {
    if (!isReset && this.#received.length > 0) {
      this.#isClosing = true
      return
    }
    if (this.status !== 'open' && this.status !== 'closing') return
    if (isReset) this.onRemoteReset()
    else this.onTransportClosed()
  }

  override async sendClose(): Promise<void> {
    this.#flush()
    this.#socket.close('closed')
  }

  override sendReset(): void {
    this.#written = []
    this.#socket.close('reset')
  }

  override sendPause(): void {
    this.#isPaused = true
  }

  override sendResume(): void {
    this.#isPaused = false
    const wasFull = this.#unreadBytes > MAX_UNREAD_BYTES
    for (let bytes = this.#received.shift(); bytes; bytes = this.#isPaused ? undefined : this.#received.shift()) {
      this.#unreadBytes -= bytes.byteLength
      this.onData(bytes)
    }
    if (wasFull && this.#unreadBytes <= MAX_UNREAD_BYTES) this.#socket.signal('drained')
    if (this.#isClosing) this.#ended(false)
  }
}

class MemoryListener extends TypedEventEmitter<never> {
  readonly #options: ListenOptions
  readonly #log: Log
  readonly #open = new Set<MemoryConnection>()
  readonly #stopped = new AbortController()
  #address: Multiaddr | undefined
  #closePort: (() => void) | undefined
  #accepted = 0

  constructor(options: ListenOptions, log: Log) {
    super()
    this.#options = options
    this.#log = log
  }

  async listen(wanted: Multiaddr): Promise<void> {
    const { host, port } = endpointOf(wanted)
    const address = port === 0 ? multiaddr(`/ip4/${host}/tcp/${unusedPort()}`) : wanted
    this.#address = address
    this.#closePort = openPort(endpointOf(address).port, socket => this.#accept(socket))
    this.dispatchEvent(new Event('listening') as never)
  }

  #accept(socket: SimulatedSocket): void {
    socket.signal('accepted')
    const remote = multiaddr(`/ip4/${socket.remoteAddress}/tcp/${FIRST_PORT + (this.#accepted++ % PORTS)}`)
    const connection = new MemoryConnection(socket, remote, 'inbound', this.#log)
    this.#open.add(connection)
    connection.addEventListener('close', () => this.#open.delete(connection))
    const { upgrader } = this.#options
    upgrader
      .upgradeInbound(connection, { signal: this.#stopped.signal })
      .catch((error: Error) => connection.abort(error))
  }

  getAddrs(): Multiaddr[] {
    return this.#address ? [this.#address] : []
  }

  updateAnnounceAddrs(): void {}

  async close(): Promise<void> {
    this.#closePort?.()
    this.#stopped.abort()
    for (const connection of this.#open) connection.abort(new Error('the listener closed'))
    this.dispatchEvent(new Event('close') as never)
  }
}

async function dial(address: Multiaddr, options: DialOptions, log: Log): Promise<Connection> {
  options.signal.throwIfAborted()
  const { host, port } = endpointOf(address)
  const socket = connectSocket(host, port)
  const connected = Promise.withResolvers<void>()
  socket.onSegment = ({ kind }) =>
    kind === 'accepted' ? connected.resolve() : connected.reject(new Error(`connect ECONNREFUSED ${host}:${port}`))
  let connection: MemoryConnection | undefined
  const onAbort = (): void => connected.reject(options.signal.reason)
  options.signal.addEventListener('abort', onAbort, { once: true })
  try {
    await connected.promise
    connection = new MemoryConnection(socket, address, 'outbound', log)
    return await options.upgrader.upgradeOutbound(connection, options)
  } catch (error) {
    connection?.abort(error as Error)
    socket.close('reset')
    throw error
  } finally {
    options.signal.removeEventListener('abort', onAbort)
  }
}

interface Components {
  readonly logger: { forComponent(name: string): Log }
}

export const tcp =
  () =>
  ({ logger }: Components): Transport => {
    const log = logger.forComponent('libp2p:memory')
    const isTcp = (address: Multiaddr): boolean =>
      /^\/(ip4|ip6|dns4|dns6|dns)\/[^/]+\/tcp\/\d+(\/p2p\/[^/]+)?$/.test(String(address))
    return {
      [transportSymbol]: true,
      [Symbol.toStringTag]: '@libp2p/tcp',
      listenFilter: addresses => addresses.filter(isTcp),
      dialFilter: addresses => addresses.filter(isTcp),
      createListener: options => new MemoryListener(options, log) as unknown as Listener,
      dial: (address, options) => dial(address, options, log),
    }
  }
