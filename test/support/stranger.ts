// A stranger is a peer that a test controls, and that may be dishonest. It runs the built-in node's network stack with
// another identity, and sends and answers what the test provides. The node that it connects to is the victim.
import { createHash } from 'node:crypto'
import { setImmediate } from 'node:timers/promises'
import type { Method, Stack, Topic } from '../../node/port/stack.ts'
import { createStack } from '../../node/stacks/create.ts'
import { encodeStatus, type Status, SYNC_PROTOCOL_VERSION } from '../../node/sync/messages.ts'
import { emptyView } from '../fixtures/node/stacks.ts'
import { type Network, until } from './network.ts'

export interface StrangerOptions {
  /** This number decides the stranger's identity and its address. */
  readonly number: number
  /** Changes the status it sends; by default it claims the victim's chain. */
  readonly status?: (honest: Status) => Status
  /** Answers the victim's requests. By default the stranger answers only `status`, which it always does. */
  readonly answer?: (method: Exclude<Method, 'status'>, bytes: Uint8Array) => AsyncIterable<Uint8Array>
  /** The stranger uses the protocols of the chain with this genesis. The default is the victim's. */
  readonly genesisHash?: string
}

const dial = { timeoutMs: 5_000 }
/** The addresses of strangers begin at this host number, above those of a testnet's nodes. */
const FIRST_HOST = 200

export class Stranger {
  readonly stack: Stack
  readonly victim: { readonly id: string; readonly addresses: readonly string[] }
  /** The last message of each topic that the victim sent. */
  readonly heard = new Map<Topic, Uint8Array>()
  readonly asked = new Map<Method, number>()
  /** The encoded status in the victim's last request for ours. */
  toldStatus: Uint8Array | undefined
  #status: Status
  #ended: string | undefined

  private constructor(stack: Stack, victim: Stranger['victim'], status: Status) {
    this.stack = stack
    this.victim = victim
    this.#status = status
  }

  /** Starts a stranger that knows the address of the victim, which is the node `name`. */
  static async start(network: Network, name: string, options: StrangerOptions): Promise<Stranger> {
    const { config, peer } = network.node(name)
    const { genesis, head, justified, finalized } = await network.status(name)
    const host = strangerHost(config.listen.host, options.number)
    const stack = await createStack({
      config: {
        role: 'full',
        keys: { network: createHash('sha256').update(`stranger ${options.number}`).digest('hex') },
        listen: { host, p2p: 0, http: 0, admin: 0 },
        network: { ...config.network, bootstrap: [], static: [], discovery: { dht: false, exchange: false } },
        // It may send larger frames than the victim takes.
        genesis: { ...config.genesis, maxBlockBytes: 4_194_304 },
      },
      genesisHash: options.genesisHash ?? genesis,
    })
    const honest: Status = {
      protocolVersion: SYNC_PROTOCOL_VERSION,
      genesisHash: genesis,
      chainId: config.genesis.chainId,
      head: { hash: head.hash, height: head.height, work: BigInt(head.work) },
      justified,
      finalized,
      name: `stranger-${options.number}`,
      capabilities: [],
    }
    const address = `/ip4/${config.listen.host}/tcp/${config.listen.p2p}`
    const stranger = new Stranger(stack, { id: peer.peerId, addresses: [address] }, options.status?.(honest) ?? honest)
    await stack.start(
      {
        onGossip: async (topic, bytes) => {
          stranger.heard.set(topic, bytes)
          return 'ignore'
        },
        onFetchedBlock: async () => 'ignore',
        onRequest: (method, bytes) => stranger.#answer(method, bytes, options.answer),
        onConnected: () => undefined,
        onDisconnected: (_, reason) => {
          stranger.#ended = reason
        },
        onDiscovered: () => undefined,
        onMesh: () => undefined,
        onMisbehaviour: () => undefined,
      },
      emptyView,
    )
    return stranger
  }

  /** Dials the victim and shakes hands. Returns the victim's answer, an encoded status. */
  async meet(): Promise<Uint8Array[]> {
    this.#ended = undefined
    await this.stack.connect(this.victim, dial)
    return this.ask('status', encodeStatus(this.#status))
  }

  async ask(method: Method, bytes: Uint8Array): Promise<Uint8Array[]> {
    const frames: Uint8Array[] = []
    for await (const frame of this.stack.request(this.victim.id, method, bytes, dial)) frames.push(frame)
    return frames
  }

  get connected(): boolean {
    return this.stack.peers().length > 0
  }

  /** Why the connection ended, as this side saw it. */
  get ended(): string | undefined {
    return this.#ended
  }

  /** Waits until gossip reaches the victim; false when it has ended the connection instead. */
  async meshed(topic: Topic): Promise<boolean> {
    await until(`a mesh for ${topic}`, 10_000, () => !this.connected || this.stack.mesh(topic).length > 0, 20)
    return this.connected
  }

  /**
   * Sends the messages one by one, until the victim ends the connection or none is left. Returns how many were sent.
   */
  async publishUntilDropped(topic: Topic, messages: Iterable<Uint8Array>): Promise<number> {
    let sent = 0
    await this.meshed(topic)
    for (const message of messages) {
      if (!this.connected) break
      sent += await this.stack.publish(topic, message)
      // Gives the event loop time to send and to receive.
      await setImmediate()
    }
    return sent
  }

  async *#answer(method: Method, bytes: Uint8Array, answer: StrangerOptions['answer']): AsyncGenerator<Uint8Array> {
    this.asked.set(method, (this.asked.get(method) ?? 0) + 1)
    if (method === 'status') this.toldStatus = bytes
    if (method === 'status') yield encodeStatus(this.#status)
    else if (answer !== undefined) yield* answer(method, bytes)
  }
}

/** Another address of the victim's network, where the system has more than one. */
function strangerHost(victim: string, number: number): string {
  if (victim === '127.0.0.1') return victim
  return `${victim.split('.').slice(0, 3).join('.')}.${FIRST_HOST + (number % 50)}`
}
