// What a strategy can see and change. Without a hook the node behaves as usual.

import type { NodeConfig } from '../../api/configs/node-config.ts'
import type { AttackOrder } from '../../api/control/attack.ts'
import type { Rng } from '../../foundation/math/random.ts'
import type { Method, Stack, StackView, Topic } from '../port/stack.ts'
import type { AnyStackOptions } from '../stacks/create.ts'

export type RosterPeer = NonNullable<NodeConfig['attacker']>['roster'][number]

/** Interval of `Strategy.requests`. */
export const ATTACK_TICK_MS = 100
export const TICKS_PER_SECOND = 1_000 / ATTACK_TICK_MS

export interface StrategyContext {
  /** Below the interceptor, and what it was created with. */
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
  /** Counts one act against these victims, if there are any, and the payload that it sent. */
  readonly acted: (against: readonly RosterPeer[], sentBytes?: number) => void
}

export interface HostileRequest {
  readonly method: Method
  readonly bytes: Uint8Array
  /** Wait after each frame of the answer. */
  readonly pauseMs?: number
}

export interface Strategy {
  /** The node receives no blocks, so all its answers show an old chain. It reveals no honest peers either. */
  readonly freezesChain?: true
  /** siege.ts dials the victims. The node drops none of them, and its peer exchange names only its accomplices. */
  readonly besieges?: true
  /** Whether a gossiped message is forwarded. */
  relays?(topic: Topic, bytes: Uint8Array): boolean
  /** Whether a message of the node itself is published only at the end of the attack. */
  withholds?(topic: Topic): boolean
  /** A message to publish after one of the node itself. */
  twinOf?(topic: Topic, bytes: Uint8Array): Uint8Array | undefined
  /** Victims that offer a block hear that it is new. */
  readonly feignsNew?: true
  /** Called in each tick, counted from 0. `ended` aborts with the attack. */
  onTick?(tick: number, ended: AbortSignal): void
  /** Whether requests of this method are answered. */
  serves?(method: Method): boolean
  /** What a victim gets instead of a frame of an answer, or of the node's status. */
  falsify?(method: Method, frame: Uint8Array): Uint8Array
  /** What to send to each connected victim in this tick, counted from 0. */
  requests?(tick: number): readonly HostileRequest[]
}
