// Opens the connections of an eclipse attack, after Heilman et al. 2015. The attacker has many identities (peer ids),
// and each is a *besieger*. A few of them are *baits*: they become recent entries of a victim's address book, and wait
// to be dialled when the victim restarts. The others take every inbound slot that is free.

import { sample } from '../../foundation/math/random.ts'
import { required } from '../../foundation/required.ts'
import type { PeerId, Stack } from '../port/stack.ts'
import type { RosterPeer } from './strategy.ts'

/** In one round each identity has one turn. */
const ROUND_MS = 100
const IDENTITIES_PER_BAIT = 4
/**
 * Baits connect in round 0 and again in this round, because a node only saves a peer whose address it knew when the
 * peer connected or left.
 */
const RECONNECT_ROUND = 10
/** Before this round, the free slots are left to the baits. */
const FIRST_FILLING_ROUND = 15
/**
 * A refusal by a running victim costs a handshake. So an identity dials one victim in this many rounds, and waits
 * `REDIAL_AFTER_MS` before it dials the same victim again.
 */
const ROUNDS_PER_DIAL = 5
const REDIAL_AFTER_MS = 5_000
/**
 * After a victim was last found down, baits wait for `BAIT_WAITS_MS`, and the other identities dial it in every round
 * for `RUSH_MS`.
 */
const BAIT_WAITS_MS = 3_000
const RUSH_MS = 3 * ROUND_MS
const DIAL_TIMEOUT_MS = 5_000

interface Besieger {
  readonly stack: Stack
  readonly isBait: boolean
  readonly dialling: Set<PeerId>
  readonly dialledAt: Map<PeerId, number>
}

const msSince = (at = Number.NEGATIVE_INFINITY): number => performance.now() - at

export class Siege {
  readonly #victims: readonly RosterPeer[]
  /** When each victim last refused a TCP connection, which means that it was down. */
  readonly #downAt = new Map<PeerId, number>()
  readonly #timer: NodeJS.Timeout

  /** @param stacks One stack for each identity of the process. */
  constructor(stacks: readonly Stack[], victims: readonly RosterPeer[]) {
    this.#victims = victims
    const besiegers = stacks.map((stack, index): Besieger => {
      const isBait = (index + 1) % IDENTITIES_PER_BAIT === 0
      return { stack, isBait, dialling: new Set(), dialledAt: new Map() }
    })
    let turn = 0
    this.#timer = setInterval(() => {
      const besieger = required(besiegers[turn % besiegers.length], 'the besieger of turn', turn)
      this.#takeTurn(besieger, Math.floor(turn / besiegers.length))
      turn++
    }, ROUND_MS / besiegers.length)
  }

  end(): void {
    clearInterval(this.#timer)
  }

  #takeTurn(besieger: Besieger, round: number): void {
    if (round >= FIRST_FILLING_ROUND) for (const victim of this.#due(besieger, round)) void this.#dial(besieger, victim)
    else if (besieger.isBait && (round === 0 || round === RECONNECT_ROUND))
      for (const victim of this.#victims) void this.#reconnect(besieger, victim)
  }

  /**
   * Returns the victims that this identity dials in this round: at most one that runs, and, unless the identity is a
   * bait, all that are restarting.
   */
  #due({ stack, isBait, dialling, dialledAt }: Besieger, round: number): RosterPeer[] {
    const busy = new Set([...stack.peers().map(({ id }) => id), ...dialling])
    const open = this.#victims.filter(({ peerId }) => !busy.has(peerId))
    const starting = open.filter(({ peerId }) => msSince(this.#downAt.get(peerId)) < (isBait ? BAIT_WAITS_MS : RUSH_MS))
    const running = open.filter(
      victim => !starting.includes(victim) && msSince(dialledAt.get(victim.peerId)) >= REDIAL_AFTER_MS,
    )
    return [...(isBait ? [] : starting), ...sample(running, round % ROUNDS_PER_DIAL === 0 ? 1 : 0, Math.random)]
  }

  async #reconnect(besieger: Besieger, victim: RosterPeer): Promise<void> {
    await besieger.stack.disconnect(victim.peerId, 'reconnecting').catch(() => undefined)
    await this.#dial(besieger, victim)
  }

  async #dial({ stack, dialling, dialledAt }: Besieger, { peerId: id, addresses }: RosterPeer): Promise<void> {
    dialling.add(id)
    dialledAt.set(id, performance.now())
    await stack.connect({ id, addresses }, { timeoutMs: DIAL_TIMEOUT_MS }).catch(error => {
      if (String(error).includes('ECONNREFUSED')) this.#downAt.set(id, performance.now())
    })
    dialling.delete(id)
  }
}
