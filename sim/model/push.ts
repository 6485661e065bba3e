// Stacks that send a block without asking: websocket to all peers (node/gossip/flood.ts), gossipsub to those of its mesh.
import type { NetworkOf } from '../../api/node-config.ts'
import { MIN_COMPACT_BLOCK_BYTES } from '../../api/stacks.ts'
import { type Rng, sample, shuffled } from '../../foundation/random.ts'
import { messageCostMs } from '../costs.ts'
import type { ModelNetwork } from './network.ts'
import { CONTROL_BYTES, type GossipRule, type Spread } from './spread.ts'

/** Heartbeats at which a message is offered, and the least share of peers that get the offer. Source: gossipsub v1.1. */
const GOSSIP_HEARTBEATS = 3
const GOSSIP_FACTOR = 0.25
/** Heartbeats after which meshes hardly change any more. */
const SETTLING_HEARTBEATS = 5

type Degrees = NetworkOf<'gossipsub'>['gossipsub']

/** A node that received the block from `source` sends it to its other `targets`, which do the same; then `onRelayed` is called. */
function pusher(
  network: ModelNetwork,
  bytes: number,
  targets: ModelNetwork['peers'],
  onRelayed?: (spread: Spread, node: number) => void,
) {
  const travel = network.travel(bytes)
  const push = (spread: Spread, node: number, source?: number): void => {
    let sentAt = spread.now
    // A producer sends a small block to all its peers.
    const isFlooded = source === undefined && bytes < MIN_COMPACT_BLOCK_BYTES
    for (const peer of (isFlooded ? network.peers : targets)[node]!) {
      if (peer === source) continue
      sentAt += messageCostMs(bytes)
      spread.sendCopy(peer, sentAt + travel(node, peer), () => push(spread, peer, node))
    }
    onRelayed?.(spread, node)
  }
  return push
}

export const floodRule = (network: ModelNetwork, bytes: number): GossipRule => pusher(network, bytes, network.peers)

/** `degrees`: of each node. Peers outside the mesh get offers (IHAVE), and request the block (IWANT) if they lack it. */
export function meshRule(network: ModelNetwork, bytes: number, degrees: readonly Degrees[], rng: Rng): GossipRule {
  const meshes = meshesOf(network, degrees, rng)
  const others = network.peers.map((peers, node) => peers.filter(peer => !meshes[node]!.includes(peer)))
  const [control, block] = [network.travel(CONTROL_BYTES), network.travel(bytes)]
  const offer = (spread: Spread, node: number, peer: number, sentAt: number): void => {
    spread.offers++
    // Nearly all offers come too late, and need no event.
    if (spread.arrivals[peer]! <= sentAt) return
    spread.at(sentAt + control(node, peer), () => {
      if (spread.arrivals[peer]! > spread.now)
        spread.sendCopy(peer, spread.now + control(peer, node) + block(node, peer), () => push(spread, peer, node))
    })
  }
  const push = pusher(network, bytes, meshes, (spread, node) => {
    const { dLazy, heartbeatMs } = degrees[node]!
    const count = Math.max(dLazy, Math.floor(GOSSIP_FACTOR * others[node]!.length))
    const firstAt = spread.now + rng() * heartbeatMs
    for (let beat = 0; beat < GOSSIP_HEARTBEATS; beat++)
      for (const peer of sample(others[node]!, count, rng)) offer(spread, node, peer, firstAt + beat * heartbeatMs)
  })
  return push
}

/** A node with fewer than `dLow` mesh peers grafts up to `d`, and one with more than `dHigh` prunes down to `d`. */
function meshesOf({ peers }: ModelNetwork, degrees: readonly Degrees[], rng: Rng): number[][] {
  const meshes = peers.map(() => new Set<number>())
  const heartbeat = (node: number): void => {
    const [mesh, { d, dLow, dHigh }] = [meshes[node]!, degrees[node]!]
    if (mesh.size < dLow) {
      const strangers = peers[node]!.filter(peer => !mesh.has(peer))
      for (const peer of sample(strangers, d - mesh.size, rng)) {
        mesh.add(peer)
        meshes[peer]!.add(node)
      }
    }
    if (mesh.size > dHigh)
      for (const peer of sample([...mesh], mesh.size - d, rng)) {
        mesh.delete(peer)
        meshes[peer]!.delete(node)
      }
  }
  for (let beat = 0; beat < SETTLING_HEARTBEATS; beat++) shuffled([...peers.keys()], rng).forEach(heartbeat)
  return meshes.map(mesh => [...mesh])
}
