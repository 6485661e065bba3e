// In the place of @libp2p/tcp: connections in memory. What is written at one moment arrives together, a moment later.
import { type Connection, type Listener, type Transport, TypedEventEmitter, transportSymbol } from '@libp2p/interface'
import { AbstractMultiaddrConnection } from '@libp2p/utils'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import type { Uint8ArrayList } from 'uint8arraylist'
import { currentProcess, type SimulatedProcess, schedule, spend } from '../clock.ts'
import { costMs, messageCostMs } from '../costs.ts'

/** One way between processes of one machine. Links of the testnet add their delays on top, as in real nodes. */
const WAY_MS = 0.1
const FIRST_PORT = 30_000
/** Unread bytes of a connection from which its sender must wait, as for full socket buffers. */
const MAX_UNREAD_BYTES = 1_048_576

type Log = ConstructorParameters<typeof AbstractMultiaddrConnection>[0]['log']
type DialOptions = Parameters<Transport['dial']>[1]
type ListenOptions = Parameters<Transport['createListener']>[0]

/** Listeners by `host:port`. */
const listeners = new Map<string, MemoryListener>()
/** Connections by process, to end them with it. */
const connections = new Map<SimulatedProcess, Set<MemoryConnection>>()
const ports = new Map<string, number>()

/** What the kernel does for a process that was killed: it closes its ports and connections. */
export function closeAll(process: SimulatedProcess): void {
  for (const [address, listener] of listeners) if (listener.process === process) listeners.delete(address)
  for (const connection of connections.get(process) ?? []) connection.lose()
  connections.delete(process)
  for (const dial of dials) {
    if (dial.to !== process) continue
    dials.delete(dial)
    dial.refuse()
  }
}

/** Connections that the other end has not accepted yet. */
const dials = new Set<{ readonly to: SimulatedProcess; readonly refuse: () => void }>()

const addressOf = (address: Multiaddr): string => {
  const [, , host, , port] = address.toString().split('/')
  return `${host}:${port}`
}

class MemoryConnection extends AbstractMultiaddrConnection {
  readonly #process = currentProcess()
  other: MemoryConnection | undefined
  #written: Uint8Array[] = []
  #isNew = true
  #isPaused = false
  /** Not read yet, while it is paused. */
  #received: Uint8Array[] = []
  #unreadBytes = 0
  /** The other end closed the connection, after the unread bytes. */
  #isClosing = false
  /** The other end reads too slowly. */
  #mustWait = false

  constructor(remoteAddr: Multiaddr, direction: 'inbound' | 'outbound', log: Log) {
    super({ remoteAddr, direction, log })
    const all = connections.get(this.#process) ?? new Set()
    connections.set(this.#process, all.add(this))
  }

  /** Runs in the process of the other end, in the order of the calls. */
  #tell(act: (other: MemoryConnection) => void): void {
    const { other } = this
    if (other) schedule(other.#process, WAY_MS, () => act(other))
  }

  override sendData(data: Uint8ArrayList): { sentBytes: number; canSendMore: boolean } {
    if (this.#written.length === 0) schedule(this.#process, 0, () => this.#flush())
    this.#written.push(data.slice())
    return { sentBytes: data.byteLength, canSendMore: !this.#mustWait }
  }

  #flush(): void {
    const parts = this.#written
    if (parts.length === 0) return
    this.#written = []
    const bytes = parts.length === 1 ? parts[0]! : new Uint8Array(Buffer.concat(parts))
    spend(messageCostMs(bytes.byteLength))
    this.#tell(other => other.#take(bytes))
  }

  #take(bytes: Uint8Array): void {
    // Not before the first bytes: a dial that is refused or cut off has no handshakes.
    spend(messageCostMs(bytes.byteLength) + (this.#isNew ? costMs.connection : 0))
    this.#isNew = false
    if (!this.#isPaused) {
      this.onData(bytes)
      return
    }
    this.#received.push(bytes)
    const wasFull = this.#unreadBytes > MAX_UNREAD_BYTES
    this.#unreadBytes += bytes.byteLength
    if (!wasFull && this.#unreadBytes > MAX_UNREAD_BYTES)
      this.#tell(other => {
        other.#mustWait = true
      })
  }

  #ended(isReset: boolean): void {
    if (!isReset && this.#received.length > 0) {
      this.#isClosing = true
      return
    }
    connections.get(this.#process)?.delete(this)
    if (this.status !== 'open' && this.status !== 'closing') return
    if (isReset) this.onRemoteReset()
    else this.onTransportClosed()
  }

  override async sendClose(): Promise<void> {
    this.#flush()
    connections.get(this.#process)?.delete(this)
    this.#tell(other => other.#ended(false))
  }

  override sendReset(): void {
    this.#written = []
    connections.get(this.#process)?.delete(this)
    this.#tell(other => other.#ended(true))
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
    if (wasFull && this.#unreadBytes <= MAX_UNREAD_BYTES) this.#tell(other => other.#drain())
    if (this.#isClosing) this.#ended(false)
  }

  #drain(): void {
    this.#mustWait = false
    this.safeDispatchEvent('drain')
  }

  /** The process of this end is gone. */
  lose(): void {
    this.#tell(other => other.#ended(true))
  }
}

class MemoryListener extends TypedEventEmitter<never> {
  readonly process = currentProcess()
  readonly #options: ListenOptions
  readonly #log: Log
  readonly #open = new Set<MemoryConnection>()
  readonly #stopped = new AbortController()
  #address: Multiaddr | undefined

  constructor(options: ListenOptions, log: Log) {
    super()
    this.#options = options
    this.#log = log
  }

  async listen(address: Multiaddr): Promise<void> {
    this.#address = address
    listeners.set(addressOf(address), this)
    this.dispatchEvent(new Event('listening') as never)
  }

  /** Called in the process of the listener. */
  accept(remote: Multiaddr): MemoryConnection {
    const connection = new MemoryConnection(remote, 'inbound', this.#log)
    this.#open.add(connection)
    connection.addEventListener('close', () => this.#open.delete(connection))
    const { upgrader } = this.#options
    upgrader!
      .upgradeInbound(connection, { signal: this.#stopped.signal })
      .catch((error: Error) => connection.abort(error))
    return connection
  }

  getAddrs(): Multiaddr[] {
    return this.#address ? [this.#address] : []
  }

  updateAnnounceAddrs(): void {}

  async close(): Promise<void> {
    if (this.#address) listeners.delete(addressOf(this.#address))
    this.#stopped.abort()
    for (const connection of this.#open) connection.abort(new Error('the listener closed'))
    this.dispatchEvent(new Event('close') as never)
  }
}

/** `host`: where the connection comes from. */
async function dial(address: Multiaddr, host: string, options: DialOptions, log: Log): Promise<Connection> {
  options.signal.throwIfAborted()
  const dialler = currentProcess()
  const connected = Promise.withResolvers<MemoryConnection>()
  const own = new MemoryConnection(address, 'outbound', log)
  const to = addressOf(address)
  const listener = listeners.get(to)
  const refuse = (): void => connected.reject(new Error(`connect ECONNREFUSED ${to}`))
  if (listener === undefined) schedule(dialler, WAY_MS, refuse)
  else {
    const waiting = { to: listener.process, refuse: () => void schedule(dialler, WAY_MS, refuse) }
    dials.add(waiting)
    schedule(listener.process, WAY_MS, () => {
      dials.delete(waiting)
      if (listeners.get(to) !== listener) return void schedule(dialler, WAY_MS, refuse)
      const port = (ports.get(to) ?? FIRST_PORT) + 1
      ports.set(to, port)
      const other = listener.accept(multiaddr(`/ip4/${host}/tcp/${port}`))
      other.other = own
      own.other = other
      schedule(dialler, WAY_MS, () => connected.resolve(own))
    })
  }
  const onAbort = (): void => connected.reject(options.signal.reason)
  options.signal.addEventListener('abort', onAbort, { once: true })
  try {
    return await options.upgrader.upgradeOutbound(await connected.promise, options)
  } catch (error) {
    own.abort(error as Error)
    throw error
  } finally {
    options.signal.removeEventListener('abort', onAbort)
  }
}

interface Options {
  readonly dialOpts?: { readonly localAddress?: string }
}

interface Components {
  readonly logger: { forComponent(name: string): Log }
}

export const tcp =
  ({ dialOpts }: Options = {}) =>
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
      dial: (address, options) => dial(address, dialOpts?.localAddress ?? '127.0.0.1', options, log),
    }
  }
