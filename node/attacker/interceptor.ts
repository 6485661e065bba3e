// Sits between a normal node and its network stack, and applies the current attack's strategy to the traffic.
// The hooks of a strategy are described in strategy.ts.

import type { AttackOrder, AttackTally } from '../../api/control/attack.ts'
import { seededRng } from '../../foundation/math/random.ts'
import { required } from '../../foundation/required.ts'
import {
  type Method,
  type PeerId,
  RequestFailed,
  RequestRefused,
  type Stack,
  type StackEvents,
  type StackView,
  type Topic,
} from '../port/stack.ts'
import type { AnyStackOptions } from '../stacks/create.ts'
import { RunningAttack } from './running-attack.ts'
import type { RosterPeer, Strategy } from './strategy.ts'

export class Interceptor {
  /** The node uses this wrapper as its stack. */
  readonly stack: Stack
  readonly #inner: Stack
  readonly #options: AnyStackOptions
  readonly #isListed: (peer: PeerId) => boolean
  #stackView: StackView | undefined
  /** The encoded status that the node sent last. */
  #status: Uint8Array | undefined
  #attack: RunningAttack | undefined

  /**
   * @param isListed Tells whether a peer is in the roster. The node learns of no other peers.
   * @param accomplices Returns the address records of all identities of the process.
   */
  constructor(
    inner: Stack,
    options: AnyStackOptions,
    isListed: (peer: PeerId) => boolean,
    accomplices: Stack['records'],
  ) {
    this.#inner = inner
    this.#options = options
    this.#isListed = isListed
    this.stack = overriding(inner, {
      start: (events, stackView) => {
        this.#stackView = stackView
        return inner.start(this.#intercept(events), this.#withoutDropped(stackView))
      },
      publish: (topic, bytes) => this.#publish(topic, bytes),
      request: (...request) => this.#request(...request),
      records: () => {
        if (this.#strategy.besieges) return accomplices()
        return this.#strategy.freezesChain ? [] : inner.records()
      },
      connect: async (peer, options) => {
        if (this.#isBesieged(peer.id)) throw new RequestFailed('refused', 'only the siege dials victims')
        await inner.connect(peer, options)
      },
      disconnect: async (peer, reason) => {
        if (!this.#isBesieged(peer)) await inner.disconnect(peer, reason)
      },
    })
  }

  /** Begins an attack, and returns the function that ends it. The stack must have started. */
  begin(order: AttackOrder, victims: readonly RosterPeer[]): () => AttackTally {
    const rng = seededRng(`${this.#inner.id}/${order.id}`)
    const attack = new RunningAttack(this.#inner, {
      options: this.#options,
      order,
      victims,
      rng,
      stackView: required(this.#stackView, 'the view of the started stack'),
      status: () => this.#status,
    })
    this.#attack = attack
    return () => {
      this.#attack = undefined
      return attack.end()
    }
  }

  /** The unwrapped stack while the current attack is a siege (siege.ts), and otherwise undefined. */
  get besieger(): Stack | undefined {
    return this.#strategy.besieges && this.#inner
  }

  get #strategy(): Strategy {
    return this.#attack?.strategy ?? {}
  }

  /** Tells whether the peer is a victim of a siege, in which only siege.ts opens and closes its connections. */
  #isBesieged(peer: PeerId): boolean {
    return this.#attack?.strategy.besieges === true && this.#attack.isVictim(peer)
  }

  #relays(topic: Topic, bytes: Uint8Array): boolean {
    return this.#strategy.relays?.(topic, bytes) ?? true
  }

  /**
   * Publishes one of the node's own messages, unless the strategy withholds or drops it. Returns how many peers got it.
   */
  async #publish(topic: Topic, bytes: Uint8Array): Promise<number> {
    if (this.#attack?.withhold(topic, bytes) || !this.#relays(topic, bytes)) return 0
    const takers = await this.#inner.publish(topic, bytes)
    const twin = this.#strategy.twinOf?.(topic, bytes)
    if (twin) await this.#inner.publish(topic, twin)
    return takers
  }

  /** Hides the blocks that the strategy drops, because some stacks pass on blocks that they read from the chain. */
  #withoutDropped(stackView: StackView): StackView {
    return overriding(stackView, {
      block: async hash => {
        const bytes = await stackView.block(hash)
        return bytes && this.#relays('block', bytes) ? bytes : undefined
      },
    })
  }

  /** Wraps the node's event handlers, so that the strategy filters what the node receives and forwards. */
  #intercept(events: StackEvents): StackEvents {
    return overriding(events, {
      onGossip: async (topic, bytes, from) => {
        const result = this.#strategy.freezesChain ? 'accept' : await events.onGossip(topic, bytes, from)
        return result === 'accept' && !this.#relays(topic, bytes) ? 'ignore' : result
      },
      onFetchedBlock: async (bytes, from) =>
        this.#strategy.freezesChain ? 'ignore' : await events.onFetchedBlock(bytes, from),
      feignsNew: peer => this.#attack?.feignsNew(peer) ?? false,
      onRequest: (method, bytes, from) => this.#answer(events, method, bytes, from),
      onDiscovered: (peers, ...origin) =>
        events.onDiscovered(
          peers.filter(({ id }) => this.#isListed(id)),
          ...origin,
        ),
    })
  }

  async *#request(...[peer, method, bytes, options]: Parameters<Stack['request']>): AsyncGenerator<Uint8Array> {
    if (method === 'status')
      return yield* this.#inner.request(peer, method, this.#outgoing(peer, method, bytes), options)
    if (this.#strategy.freezesChain) throw new RequestFailed('refused', 'the chain is frozen during this attack')
    yield* this.#inner.request(peer, method, bytes, options)
  }

  async *#answer(events: StackEvents, method: Method, bytes: Uint8Array, from: PeerId): AsyncGenerator<Uint8Array> {
    if (this.#strategy.serves?.(method) === false) throw new RequestRefused('busy', 'too many requests in progress')
    for await (const frame of events.onRequest(method, bytes, from)) yield this.#outgoing(from, method, frame)
  }

  /** Returns the frame to send to the peer, which the attack may have falsified, and remembers a true status. */
  #outgoing(peer: PeerId, method: Method, frame: Uint8Array): Uint8Array {
    if (method === 'status') this.#status = frame
    return this.#attack?.falsify(peer, method, frame) ?? frame
  }
}

/** Returns `base` with some members replaced. Optional members stay absent, because the node tests for them. */
function overriding<T extends object>(base: T, replaced: NoInfer<Partial<T>>): T {
  return new Proxy(base, {
    get: (_, key) => {
      const member: unknown = Reflect.get(replaced, key) ?? Reflect.get(base, key)
      return typeof member === 'function' ? member.bind(base) : member
    },
  })
}
