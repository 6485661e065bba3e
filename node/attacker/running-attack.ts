// One attack by one identity. It stays connected to the victims, sends the strategy's requests, and counts its acts.
// An *act* is one hostile action that reached a victim, such as a false answer. The runner takes the count as evidence
// that the attack had an effect.

import { setTimeout as sleep } from 'node:timers/promises'
import type { AttackTally } from '../../api/control/attack.ts'
import { type Method, type PeerId, RequestFailed, type Stack, type Topic } from '../port/stack.ts'
import { SERVE_TIMEOUT_MS } from '../stacks/limits.ts'
import { strategyByName, strategyByTactic } from './strategies.ts'
import {
  ATTACK_TICK_MS,
  type HostileRequest,
  type RosterPeer,
  type Strategy,
  type StrategyContext,
} from './strategy.ts'

const DIAL_EVERY_TICKS = 10
const TIMEOUT_MS = 5_000
/** While this many requests are open, further requests are skipped. */
const MAX_OPEN_REQUESTS = 256
/** The most messages that are withheld. Later ones are dropped, and peers can fetch them after the attack. */
const MAX_WITHHELD = 64

export class RunningAttack {
  readonly strategy: Strategy
  readonly #stack: Stack
  readonly #victims: ReadonlyMap<PeerId, RosterPeer>
  readonly #timer: NodeJS.Timeout
  readonly #dialling = new Set<PeerId>()
  readonly #reached = new Set<string>()
  readonly #counts = { acts: 0, sentBytes: 0, servedBytes: 0 }
  readonly #withheld: [Topic, Uint8Array][] = []
  readonly #ended = new AbortController()
  #openRequests = 0

  constructor(stack: Stack, context: Omit<StrategyContext, 'stack' | 'connected' | 'acted'>) {
    this.#stack = stack
    this.#victims = new Map(context.victims.map(victim => [victim.peerId, victim]))
    const { strategy, tactic } = context.order
    this.strategy = (tactic ? strategyByTactic[tactic] : strategyByName[strategy])({
      ...context,
      stack,
      connected: () => this.#connected(),
      acted: (...act) => this.#acted(...act),
    })
    let tick = 0
    this.#timer = setInterval(() => this.#tick(tick++), ATTACK_TICK_MS)
  }

  /**
   * Returns the frame to send to the peer, which the strategy may have falsified for a victim. A false frame counts as
   * an act, because a victim may disconnect the liar before the liar sends its first request.
   */
  falsify(peer: PeerId, method: Method, frame: Uint8Array): Uint8Array {
    const victim = this.#victims.get(peer)
    const sent = (victim && this.strategy.falsify?.(method, frame)) ?? frame
    if (victim && sent !== frame) this.#acted([victim])
    return sent
  }

  isVictim(peer: PeerId): boolean {
    return this.#victims.has(peer)
  }

  /** Tells whether to claim that a block which this peer offers is new to us. Such a claim counts as an act. */
  feignsNew(peer: PeerId): boolean {
    const victim = this.strategy.feignsNew && this.#victims.get(peer)
    if (victim) this.#acted([victim])
    return victim !== undefined
  }

  /** Keeps the message until the attack ends, if the strategy says so, and returns whether it does. */
  withhold(topic: Topic, bytes: Uint8Array): boolean {
    if (!this.strategy.withholds?.(topic)) return false
    if (this.#withheld.length < MAX_WITHHELD) this.#withheld.push([topic, bytes])
    return true
  }

  /** Stops the attack, publishes the withheld messages, and returns the counts. */
  end(): AttackTally {
    clearInterval(this.#timer)
    this.#ended.abort()
    // The stack refuses them when the process is stopping.
    for (const message of this.#withheld) void this.#stack.publish(...message).catch(() => undefined)
    return { peerId: this.#stack.id, reached: [...this.#reached], ...this.#counts }
  }

  #connected(): RosterPeer[] {
    return this.#stack.peers().flatMap(({ id }) => this.#victims.get(id) ?? [])
  }

  /** Counts one act if `against` has any victim, and the bytes that were sent. */
  #acted(against: readonly RosterPeer[], sentBytes = 0): void {
    this.#counts.sentBytes += sentBytes
    if (against.length > 0) this.#counts.acts++
    for (const { name } of against) this.#reached.add(name)
  }

  #tick(tick: number): void {
    const connected = new Set(this.#connected())
    if (!this.strategy.besieges && tick % DIAL_EVERY_TICKS === 0)
      for (const victim of this.#victims.values()) if (!connected.has(victim)) void this.#dial(victim)
    this.strategy.onTick?.(tick, this.#ended.signal)
    for (const request of this.strategy.requests?.(tick) ?? [])
      for (const victim of connected) void this.#send(victim, request)
  }

  async #dial({ peerId: id, addresses }: RosterPeer): Promise<void> {
    if (this.#dialling.has(id)) return
    this.#dialling.add(id)
    // A victim that defends itself refuses.
    await this.#stack.connect({ id, addresses }, { timeoutMs: TIMEOUT_MS }).catch(() => undefined)
    this.#dialling.delete(id)
  }

  /** Sends a request and reads its answer. It counts as an act when an answer or a refusal proves that it arrived. */
  async #send(victim: RosterPeer, { method, bytes, pauseMs }: HostileRequest): Promise<void> {
    if (this.#openRequests >= MAX_OPEN_REQUESTS) return
    this.#openRequests++
    this.#counts.sentBytes += bytes.length
    try {
      let frames = 0
      for await (const frame of this.#stack.request(victim.peerId, method, bytes, { timeoutMs: SERVE_TIMEOUT_MS })) {
        if (frames++ === 0) this.#acted([victim])
        this.#counts.servedBytes += frame.length
        if (this.#ended.signal.aborted) break
        if (pauseMs) await sleep(pauseMs)
      }
    } catch (error) {
      if (error instanceof RequestFailed && error.code === 'refused') this.#acted([victim])
    } finally {
      this.#openRequests--
    }
  }
}
