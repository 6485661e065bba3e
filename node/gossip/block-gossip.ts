// Announces an item to peers until `relayFactor` of them took it as new, or until so many already knew it that the
// network must be saturated. Source: CasperLabs' specification, "Picking Nodes for Gossip".
// The peers are ordered by distance and divided into `relayFactor` groups, and one peer of each group has to take the
// item. A node knows few far peers and many near ones, so distant nodes receive an item as early as near ones. The
// specification goes through the groups one after the other. This code does so in parallel, which asks no more peers
// and takes one round trip instead of `relayFactor`.

import { wholeOf } from '../../api/values/shares.ts'
import type { Rng } from '../../foundation/math/random.ts'
import { required } from '../../foundation/required.ts'
import type { PeerId } from '../port/stack.ts'

export interface Relay {
  /** The number of peers that should take an item as new. The node has to serve the item to each of them. */
  readonly factor: number
  /** Share of the network, 0 to below 1, that must know the item before the search for new peers ends. */
  readonly saturation: number
}

export type GossipEvent =
  | { readonly kind: 'start' }
  /** `isNew`: the peer did not know the item and will relay it. False also for a peer that did not answer. */
  | { readonly kind: 'answered'; readonly peer: PeerId; readonly isNew: boolean }

export type GossipEffect =
  | { readonly kind: 'tell'; readonly peer: PeerId }
  /** relayed: enough took it. saturated: enough were asked. exhausted: no peer is left to ask. */
  | { readonly kind: 'finished'; readonly reason: 'relayed' | 'saturated' | 'exhausted'; readonly relayed: number }

interface Group {
  readonly untold: PeerId[]
  asking: PeerId | null
  relayed: boolean
}

export interface BlockGossip {
  readonly relay: Relay
  readonly groups: readonly Group[]
  tried: number
  relayed: number
  finished: boolean
}

/** Returns the most peers that are asked about one item: 25 for a factor of 5 and a saturation of 80 %. */
export const maxTries = ({ factor, saturation }: Relay): number => wholeOf(factor, 1 - saturation)

/** Starts the gossip of one item. `peers` go from near to far, and exclude those that are known to have the item. */
export function blockGossip(peers: readonly PeerId[], relay: Relay): BlockGossip {
  const count = Math.min(relay.factor, peers.length)
  const bound = (index: number) => Math.floor((index * peers.length) / count)
  const groups = Array.from({ length: count }, (_, index) => ({
    untold: peers.slice(bound(index), bound(index + 1)),
    asking: null,
    relayed: false,
  }))
  return { relay, groups, tried: 0, relayed: 0, finished: false }
}

/** Applies an event and returns what to do next. Answers of peers that were not asked change nothing. */
export function stepGossip(state: BlockGossip, event: GossipEvent, rng: Rng): GossipEffect[] {
  if (state.finished) return []
  if (event.kind !== 'start') {
    const group = state.groups.find(({ asking }) => asking === event.peer)
    if (group === undefined) return []
    group.asking = null
    if (event.isNew) {
      group.relayed = true
      state.relayed++
    }
  }
  const effects: GossipEffect[] = []
  // Far groups go first, because far nodes have fewer other sources when the tries run short.
  for (const group of state.groups.toReversed()) {
    if (group.relayed || group.asking !== null || group.untold.length === 0) continue
    if (state.tried >= maxTries(state.relay)) break
    const [picked] = group.untold.splice(Math.floor(rng() * group.untold.length), 1)
    const peer = required(picked, 'the peer to ask')
    group.asking = peer
    state.tried++
    effects.push({ kind: 'tell', peer })
  }
  if (effects.length === 0 && state.groups.every(({ asking }) => asking === null)) {
    state.finished = true
    effects.push({ kind: 'finished', reason: reasonOf(state), relayed: state.relayed })
  }
  return effects
}

function reasonOf({ relay, relayed, tried }: BlockGossip): 'relayed' | 'saturated' | 'exhausted' {
  if (relayed >= relay.factor) return 'relayed'
  return tried >= maxTries(relay) ? 'saturated' : 'exhausted'
}
