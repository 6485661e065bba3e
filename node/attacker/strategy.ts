// What a strategy can see and change. Without a hook the node behaves as usual.
import type { AttackOrder } from '../../api/attack.ts'
import type { NodeConfig } from '../../api/node-config.ts'
import type { Rng } from '../../foundation/random.ts'
import type { Holdings, Method, Topic } from '../port/stack.ts'

export type RosterPeer = NonNullable<NodeConfig['attacker']>['roster'][number]

/** Interval of `Strategy.requests`. */
export const ATTACK_TICK_MS = 100

export interface StrategyContext {
  readonly order: AttackOrder
  readonly victims: readonly RosterPeer[]
  readonly rng: Rng
  readonly holdings: Holdings
  /** The encoded status that the node sent last; undefined before its first peer. */
  readonly status: () => Uint8Array | undefined
  /** The victims that this identity is connected to. */
  readonly connected: () => readonly RosterPeer[]
  /** Counts one act against these victims, if there are any. */
  readonly acted: (against: readonly RosterPeer[]) => void
}

export interface HostileRequest {
  readonly method: Method
  readonly bytes: Uint8Array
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
  /** Whether requests of this method are answered. */
  serves?(method: Method): boolean
  /** What a victim gets instead of a frame of an answer, or of the node's status. */
  falsify?(method: Method, frame: Uint8Array): Uint8Array
  /** What to send to each connected victim in this tick, counted from 0. */
  requests?(tick: number): readonly HostileRequest[]
}
