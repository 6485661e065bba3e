// The network of the gossip model: who is connected to whom, and how long a message takes. Nodes are numbered from 0.
import { dropsEverything, type Link, openLink } from '../../api/link.ts'
import { type Testnet, topologyOf } from '../../api/testnet.ts'
import { type Rng, shuffled } from '../../foundation/random.ts'
import { MAX_RETRANSMISSIONS, normalDeviate, retransmissionMs, wireBytes } from '../../node/faults/shaper.ts'
import { expand } from '../../operator/testnet/expand.ts'
import type { NodeSpec } from '../../operator/testnet/spec.ts'
import { peerings } from '../../operator/testnet/topology.ts'
import { messageCostMs, WIRE_MS } from '../costs.ts'
import { SlowStart } from '../slow-start.ts'

/** Addresses that a node tries for each outbound connection; the others are connected already, or full. */
const TRIES_PER_DIAL = 8

export interface ModelNetwork {
  /** Nodes of the testnet, each of which may stand for many. */
  readonly nodes: readonly NodeSpec[]
  /** In random order. */
  readonly peers: readonly (readonly number[])[]
  /** Draws the milliseconds until a message of that size is read by its receiver; infinite when it never is. */
  travel(bytes: number): (from: number, to: number) => number
}

/** Repeats the testnet's nodes until there are `count`, so groups keep their shares. Light nodes relay nothing and are left out. */
export function modelNetwork(testnet: Testnet, count: number, rng: Rng): ModelNetwork {
  const { nodes: all, regions, links } = expand(testnet)
  const relaying = all.filter(({ role }) => role !== 'light')
  const nodes = Array.from({ length: count }, (_, node) => relaying[node % relaying.length]!)
  const regionOf = nodes.map(({ region }) => regions.indexOf(region))
  const between = regions.map(from =>
    regions.map(to => links.find(each => each.from === from && each.to === to)?.link ?? openLink),
  )
  return {
    nodes,
    peers: peersOf(testnet, nodes, rng).map(peers => shuffled(peers, rng)),
    travel: bytes => {
      const draws = between.map((row, from) => row.map((link, to) => travelOn(link, between[to]![from]!, bytes, rng)))
      return (from, to) => draws[regionOf[from]!]![regionOf[to]!]!()
    },
  }
}

function peersOf({ spec }: Testnet, nodes: readonly NodeSpec[], rng: Rng): number[][] {
  const { shape, degree = 2 } = topologyOf(spec)
  if (shape === 'discovered') return discovered(nodes, rng)
  return [...peerings(shape, Object.keys(nodes), degree, rng).values()].map(names => names.map(Number))
}

/** Every node dials random others, within the limits of both. */
function discovered(nodes: readonly NodeSpec[], rng: Rng): number[][] {
  const peers = nodes.map((): number[] => [])
  const room = nodes.map(({ network }) => network.limits.inbound)
  for (const [node, own] of peers.entries()) {
    const known = new Set([node, ...own])
    let wanted = nodes[node]!.network.limits.outbound
    for (let tries = TRIES_PER_DIAL * wanted; tries > 0 && wanted > 0; tries--) {
      const other = Math.floor(rng() * nodes.length)
      if (room[other] === 0 || known.has(other)) continue
      known.add(other)
      own.push(other)
      peers[other]!.push(node)
      room[other]!--
      wanted--
    }
  }
  return peers
}

/** As in a simulated run, on a connection that was idle. */
function travelOn(link: Link, back: Link, bytes: number, rng: Rng): () => number {
  if (dropsEverything(link) || dropsEverything(back)) return () => Number.POSITIVE_INFINITY
  const { delayMs = 0, jitterMs = 0, loss = 0, rate = Number.POSITIVE_INFINITY } = link
  const slowStart = new SlowStart(2 * WIRE_MS + delayMs + (back.delayMs ?? 0))
  slowStart.send(bytes, 0)
  const fixedMs = WIRE_MS + Math.max(slowStart.lastAt, (wireBytes(bytes) / rate) * 1_000) + messageCostMs(bytes)
  return () =>
    fixedMs +
    (jitterMs > 0 ? Math.max(0, delayMs + jitterMs * normalDeviate(rng)) : delayMs) +
    (loss > 0 ? retransmissionMs(bytes, loss, Array.from({ length: MAX_RETRANSMISSIONS }, rng)) : 0)
}
