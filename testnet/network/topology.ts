// Chooses the peers of each node for topologies without discovery.

import { MAX_STATIC_PEERS } from '../../api/testnet/testnet.ts'
import { type Rng, shuffled } from '../../foundation/math/random.ts'
import { required } from '../../foundation/required.ts'

export type StaticShape = 'full' | 'ring' | 'star' | 'random'

/**
 * Returns the peers of each node by its name. If A has B as a peer, B also has A. The hub of a star is the node that
 * starts first. `random` with degree d is the union of d/2 random rings, so that it is connected and an expander (Law
 * and Siu, INFOCOM 2003), with more edges until every node has at least d peers; d must be below the number of names.
 * `joinsAt` says when each node starts. At any time, the nodes that have started so far form a connected network.
 */
export function peerings(
  shape: StaticShape,
  names: readonly string[],
  degree: number,
  rng: Rng,
  joinsAt: (name: string) => number = () => 0,
): Map<string, string[]> {
  const peers = new Map(names.map(name => [name, new Set<string>()]))
  const join = (a: string, b: string) => {
    if (a === b) return
    peers.get(a)?.add(b)
    peers.get(b)?.add(a)
  }
  const joinRing = (ring: readonly string[]) => {
    for (const [index, name] of ring.entries())
      join(name, required(ring[(index + 1) % ring.length], 'the next node of the ring'))
  }
  const inTime = (list: readonly string[]): string[] => [...list].sort((a, b) => joinsAt(a) - joinsAt(b))
  const [hub] = inTime(names)
  switch (shape) {
    case 'full':
      for (const a of names) for (const b of names) join(a, b)
      break
    case 'ring':
      joinRing(inTime(names))
      break
    case 'star':
      for (const name of names) join(required(hub, 'the hub'), name)
      break
    case 'random': {
      for (let ring = 0; ring < Math.ceil(degree / 2); ring++) {
        const order = shuffled(names, rng)
        // One ring is in the order of joining, so that any first part of it is connected.
        joinRing(ring === 0 ? inTime(order) : order)
      }
      const countOf = (name: string) => peers.get(name)?.size ?? 0
      for (const name of names.filter(each => countOf(each) < degree)) {
        // Rings may share edges, so nodes may lack peers. The least connected are chosen first, so that no degree
        // becomes much larger.
        const strangers = shuffled(names, rng).filter(other => other !== name && !peers.get(name)?.has(other))
        strangers.sort((a, b) => countOf(a) - countOf(b))
        for (const stranger of strangers.slice(0, Math.max(0, degree - countOf(name)))) join(name, stranger)
      }
    }
  }
  // Each list of peers is sorted in the order of `names`.
  const order = new Map(names.map((name, index) => [name, index]))
  const inOrder = (a: string, b: string) => (order.get(a) ?? 0) - (order.get(b) ?? 0)
  return new Map(names.map(name => [name, [...(peers.get(name) ?? [])].sort(inOrder)]))
}

interface Listing {
  readonly name: string
  readonly group: { readonly name: string; readonly peers?: readonly string[] | undefined }
}

/** Returns the peers with those that groups list: all nodes of the listed groups, in both directions. */
export function withListedPeers(
  peers: ReadonlyMap<string, readonly string[]>,
  nodes: readonly Listing[],
): ReadonlyMap<string, readonly string[]> {
  if (!nodes.some(({ group }) => group.peers)) return peers
  const lists = (a: Listing, b: Listing) => a !== b && a.group.peers?.includes(b.group.name)
  const listed = (node: Listing) =>
    nodes.filter(other => lists(node, other) || lists(other, node)).map(({ name }) => name)
  return new Map(nodes.map(node => [node.name, [...(peers.get(node.name) ?? []), ...listed(node)]]))
}

/**
 * Returns the peers of each twin, which are the peers of its validator and their twins. Ordinary nodes do not dial
 * twins. `twins` maps the name of each validator to that of its twin.
 */
export const twinPeerings = (
  peers: ReadonlyMap<string, readonly string[]>,
  twins: ReadonlyMap<string, string>,
): Map<string, string[]> =>
  new Map(
    [...twins].map(([validator, twin]) => {
      const own = peers.get(validator) ?? []
      return [twin, [...own, ...own.flatMap(peer => twins.get(peer) ?? [])].slice(0, MAX_STATIC_PEERS)]
    }),
  )

/** Without discovery, each light node follows this many full nodes. */
const FOLLOWED = 2

/**
 * Returns the full nodes that each light node dials. They are assigned round-robin, and do not dial light
 * nodes themselves.
 */
export const followings = (light: readonly string[], full: readonly string[]): Map<string, string[]> =>
  new Map(
    light.map((name, index) => [
      name,
      Array.from({ length: Math.min(FOLLOWED, full.length) }, (_, next) =>
        required(full[(index * FOLLOWED + next) % full.length], 'a full node'),
      ),
    ]),
  )
