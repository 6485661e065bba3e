// Stacks that offer a block first: casper (node/gossip/infection.ts) and kademlia (node/gossip/block-gossip.ts). A node runs `target`
// searches at once. Each asks one peer after the other until one takes the block, and all share a limit of offers.
import { wholeOf } from '../../api/shares.ts'
import type { Rng } from '../../foundation/random.ts'
import type { ModelNetwork } from './network.ts'
import { CONTROL_BYTES, type GossipRule } from './spread.ts'

export interface OfferOptions {
  /** Peers that are to take the block from each node. */
  readonly target: number
  /** 0 to below 1. */
  readonly saturation: number
  /**
   * As kademlia: each search has its own group of the peers that lacked the block at the start. Otherwise, as casper, all choose
   * from the same peers, and skip those that offer the block meanwhile.
   */
  readonly isGrouped: boolean
}

export function offerRule(
  network: ModelNetwork,
  bytes: number,
  { target, saturation, isGrouped }: OfferOptions,
  rng: Rng,
): GossipRule {
  const [control, block] = [network.travel(CONTROL_BYTES), network.travel(bytes)]
  const maxOffers = wholeOf(target, 1 - saturation)
  return (spread, producer) => {
    /** By node, the peers that it does not ask: they have offered it the block, or were asked. */
    const holders = network.peers.map((): number[] => [])
    const offers = network.peers.map(() => 0)
    const relay = (node: number): void => {
      const [peers, skipped] = [network.peers[node]!, holders[node]!]
      if (isGrouped)
        for (const group of groupsOf(
          peers.filter(peer => !skipped.includes(peer)),
          target,
        ))
          search(node, group, [])
      else for (let index = 0; index < target; index++) search(node, peers, skipped)
    }
    const search = (node: number, peers: readonly number[], skipped: number[]): void => {
      if (offers[node]! >= maxOffers || skipped.length >= peers.length) return
      const peer = drawExcept(peers, skipped, rng)
      skipped.push(peer)
      offers[node]!++
      spread.offers++
      spread.at(spread.now + control(node, peer), () => {
        const answeredAt = spread.now + control(peer, node)
        if (!holders[peer]!.includes(node)) holders[peer]!.push(node)
        if (Number.isFinite(spread.arrivals[peer])) spread.at(answeredAt, () => search(node, peers, skipped))
        else spread.sendCopy(peer, answeredAt + block(node, peer), () => relay(peer))
      })
    }
    relay(producer)
  }
}

/** Distances between node ids are random, as the order of the peers is. */
function groupsOf(peers: readonly number[], count: number): number[][] {
  const bound = (index: number): number => Math.floor((index * peers.length) / count)
  return Array.from({ length: count }, (_, index) => peers.slice(bound(index), bound(index + 1)))
}

/** `skipped` must be shorter than `peers`. */
function drawExcept(peers: readonly number[], skipped: readonly number[], rng: Rng): number {
  for (;;) {
    const peer = peers[Math.floor(rng() * peers.length)]!
    if (!skipped.includes(peer)) return peer
  }
}
