// Announces each block (IHAVE) to all peers outside the gossipsub mesh, one hop after the mesh got it. The library
// announces only at its heartbeat and to a sample, so a node whose mesh falls silent would get blocks late until scores
// have replaced that mesh. Each peer hears of a block once instead of at three heartbeats, which offsets the traffic to
// the additional peers.
import { MIN_COMPACT_BLOCK_BYTES } from '../../../api/testnet/stacks.ts'
import { dropOldest } from '../../../foundation/bounded-map.ts'
import { announceDelayMs } from '../../gossip/announce-delay.ts'
import type { PeerId, PeerInfo } from '../../port/stack.ts'
import type { GossipSubRouter } from './library.ts'
import { scoreThresholds } from './scoring.ts'

/** The library announces a block for three heartbeats. A block that is forgotten earlier is only announced twice. */
const MAX_TRACKED_BLOCKS = 64
/** A small block is pushed. A compact block may need a request for its missing transactions. */
const hopRoundTrips = { small: 0.5, large: 1.5 }

export class BlockAnnouncer {
  readonly #router: GossipSubRouter
  readonly #topic: string
  readonly #peers: () => readonly PeerInfo[]
  /** Holds for each message id the peers that have the block or have heard of it from this node. */
  readonly #informed = new Map<string, Set<PeerId>>()

  constructor(router: GossipSubRouter, topic: string, peers: () => readonly PeerInfo[]) {
    this.#router = router
    this.#topic = topic
    this.#peers = peers
    const handleIHave = router.handleIHave.bind(router)
    router.handleIHave = (from, entries) => {
      for (const { topicID, messageIDs } of entries)
        if (topicID === topic) for (const id of messageIDs.slice(0, MAX_TRACKED_BLOCKS)) this.holds(from, id.toHex())
      return handleIHave(from, entries)
    }
    const pushGossip = router.pushGossip.bind(router)
    router.pushGossip = (to, entry) => {
      const messageIDs =
        entry.topicID === topic ? entry.messageIDs.filter(id => this.#inform(to, id)) : entry.messageIDs
      if (messageIDs.length > 0) pushGossip(to, { ...entry, messageIDs })
    }
  }

  /** Notes that the peer has the block with this message id, so that it gets no announcement. */
  holds(peer: PeerId, id: string): void {
    this.#informed.get(id)?.add(peer)
  }

  /** Notes that the router has sent a block of this size to `holders`, or received it from them. */
  relayed(id: string, bytes: number, holders: readonly PeerId[]): void {
    if (this.#informed.has(id)) return
    this.#informed.set(id, new Set(holders))
    dropOldest(this.#informed, MAX_TRACKED_BLOCKS)
    const delayMs = announceDelayMs(this.#peers(), hopRoundTrips[bytes < MIN_COMPACT_BLOCK_BYTES ? 'small' : 'large'])
    setTimeout(() => this.#announce(Uint8Array.fromHex(id)), delayMs).unref()
  }

  #announce(id: Uint8Array): void {
    const router = this.#router
    // An IWANT is answered from this cache, and peers penalize one that stays unanswered.
    if (router.mcache.get(id) === undefined) return
    const ihave = [{ topicID: this.#topic, messageIDs: [id] }]
    for (const peer of router.topics.get(this.#topic) ?? []) {
      if (!this.#inform(peer, id) || router.getScore(peer) < scoreThresholds.gossipThreshold) continue
      const control = { ihave, iwant: [], graft: [], prune: [], idontwant: [] }
      router.sendRpc(peer, { subscriptions: [], messages: [], control })
    }
  }

  /** Notes that the peer hears of the block now. Returns false if it already knows of it. */
  #inform(peer: PeerId, id: Uint8Array): boolean {
    const informed = this.#informed.get(id.toHex())
    if (informed?.has(peer)) return false
    informed?.add(peer)
    return true
  }
}
