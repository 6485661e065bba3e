// The interface of an attack strategy: what it can see and change. Where it has no hook, the node behaves as usual.

import type { NodeConfig } from '../../api/configs/node-config.ts'
import type { AttackOrder } from '../../api/control/attack.ts'
import type { Rng } from '../../foundation/math/random.ts'
import type { Method, Stack, StackView, Topic } from '../port/stack.ts'
import type { AnyStackOptions } from '../stacks/create.ts'

/** A node of the testnet, as the attacker's configuration lists it. */
export type RosterPeer = NonNullable<NodeConfig['attacker']>['roster'][number]

/** The interval at which `Strategy.requests` and `Strategy.onTick` are called. */
export const ATTACK_TICK_MS = 100
export const TICKS_PER_SECOND = 1_000 / ATTACK_TICK_MS

export interface StrategyContext {
  /** The real stack below the interceptor. `options` are those that it was created with. */
  readonly stack: Stack
  readonly options: AnyStackOptions
  readonly order: AttackOrder
  readonly victims: readonly RosterPeer[]
  readonly rng: Rng
  readonly stackView: StackView
  /** The encoded status that the node sent last; undefined before its first peer. */
  readonly status: () => Uint8Array | undefined
  /** The victims that this identity is connected to. */
  readonly connected: () => readonly RosterPeer[]
  /**
   * Counts one hostile action against these victims, if there are any, and the bytes that it sent. The runner takes the
   * count as evidence that the attack had an effect.
   */
  readonly acted: (against: readonly RosterPeer[], sentBytes?: number) => void
}

export interface HostileRequest {
  readonly method: Method
  readonly bytes: Uint8Array
  /** The attacker waits this long after each frame of the answer. */
  readonly pauseMs?: number
}

export interface Strategy {
  /** The node receives no blocks, so all its answers show an old chain. It reveals no honest peers either. */
  readonly freezesChain?: true
  /**
   * Only siege.ts dials the victims. The node disconnects none of them, and its peer exchange names only the other
   * identities of the attacker.
   */
  readonly besieges?: true
  /** Returns whether to forward a gossiped message. */
  relays?(topic: Topic, bytes: Uint8Array): boolean
  /** Returns whether to hold back the node's own messages of this topic until the attack ends. */
  withholds?(topic: Topic): boolean
  /** Returns a second message to publish after one of the node's own, or undefined. */
  twinOf?(topic: Topic, bytes: Uint8Array): Uint8Array | undefined
  /** When a victim offers a block, the node answers that the block is new to it, even if it has the block. */
  readonly feignsNew?: true
  /** Called in each tick, counted from 0. `ended` aborts with the attack. */
  onTick?(tick: number, ended: AbortSignal): void
  /** Returns whether to answer requests of this method. */
  serves?(method: Method): boolean
  /** Returns what a victim gets instead of a frame of an answer, or instead of the node's status. */
  falsify?(method: Method, frame: Uint8Array): Uint8Array
  /** Returns the requests to send to each connected victim in this tick, counted from 0. */
  requests?(tick: number): readonly HostileRequest[]
}
