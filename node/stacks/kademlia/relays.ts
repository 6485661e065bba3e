// Announces blocks, deploys (transactions) and votes to neighbours, in the order that gossip/block-gossip.ts chooses.
// Each peer answers whether the item is new to it. This class also reports peers that call blocks new, but neither
// fetch nor relay them.

import type { Rng } from '../../../foundation/math/random.ts'
import { required } from '../../../foundation/required.ts'
import type { Hash } from '../../chain/index.ts'
import { blockGossip, type GossipEffect, type Relay, stepGossip } from '../../gossip/block-gossip.ts'
import { type Lie, Promises } from '../../gossip/promises.ts'
import type { PeerId } from '../../port/stack.ts'
import type { PeerLink } from './peer-links.ts'
import type { NewsResponse } from './protocol/services.ts'

/**
 * The most announcements in progress at one time. Others are skipped, and peers find those blocks when they request our
 * tips.
 */
const MAX_RUNNING = 1_024
/** Call options for announcements. */
export const newsOptions = { timeoutMs: 3_000, maxBytes: 64 }

export interface RelaysInit {
  readonly relay: Relay
  /** Returns the neighbours, the nearest first. */
  readonly neighbours: () => readonly PeerLink[]
  /**
   * Returns the wait until a block is announced to all remaining neighbours. If it is undefined, there is no such
   * sweep.
   */
  readonly sweepDelayMs?: (() => number) | undefined
  readonly rng: Rng
  readonly onLie: (peer: PeerId, lie: Lie) => void
}

export class Relays {
  readonly #init: RelaysInit
  readonly #promises = new Promises()
  #running = 0

  constructor(init: RelaysInit) {
    this.#init = init
  }

  /**
   * Announces an item to neighbours, except the holders, until enough of them called it new. Resolves to how many did.
   * `block`: the announced block, which peers that called it new must fetch; null for deploys and votes.
   */
  async spread(
    block: Hash | null,
    holders: readonly PeerId[],
    announce: (link: PeerLink) => Promise<NewsResponse>,
  ): Promise<number> {
    if (this.#running >= MAX_RUNNING) return 0
    const { neighbours, relay, rng, sweepDelayMs } = this.#init
    const links = new Map(neighbours().map(link => [link.contact.peer, link]))
    for (const holder of holders) links.delete(holder)
    const linkTo = (peer: PeerId): PeerLink => required(links.get(peer), 'the link to', peer)
    const state = blockGossip([...links.keys()], relay)
    const { promise, resolve } = Promise.withResolvers<number>()
    const run = (effects: readonly GossipEffect[]): void => {
      for (const effect of effects) {
        if (effect.kind === 'finished') resolve(effect.relayed)
        else
          void this.#announce(block, linkTo(effect.peer), announce).then(isNew =>
            run(stepGossip(state, { kind: 'answered', peer: effect.peer, isNew }, rng)),
          )
      }
    }
    // Peers that called the block new may have lied, and relay nothing.
    const sweep = (): void => {
      for (const peer of state.groups.flatMap(({ untold }) => untold.splice(0)))
        void this.#announce(block, linkTo(peer), announce)
    }
    if (block !== null && sweepDelayMs) setTimeout(sweep, sweepDelayMs()).unref()
    this.#running++
    run(stepGossip(state, { kind: 'start' }, rng))
    return await promise.finally(() => this.#running--)
  }

  /** Notes that the peer fetched a block from this node. */
  fetched(peer: PeerId, block: Hash): void {
    this.#report(peer, this.#promises.fetched(peer, block))
  }

  /** Notes that the peer announced something, which shows that it relays. */
  relayed(peer: PeerId): void {
    this.#promises.relayed(peer)
  }

  gone(peer: PeerId): void {
    this.#promises.gone(peer)
  }

  /** Announces to one peer. Resolves to whether it called the item new, and to false if it does not answer. */
  async #announce(
    block: Hash | null,
    link: PeerLink,
    announce: (link: PeerLink) => Promise<NewsResponse>,
  ): Promise<boolean> {
    const { peer } = link.contact
    try {
      const { isNew } = await announce(link)
      if (block !== null) this.#report(peer, this.#promises.answered(peer, block, isNew))
      return isNew
    } catch {
      return false
    }
  }

  #report(peer: PeerId, lie: Lie | undefined): void {
    if (lie !== undefined) this.#init.onLie(peer, lie)
  }
}
