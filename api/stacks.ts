// The four networks a testnet can run on, and the parameters that their specifications name.
import { z } from 'zod'
import { percent } from './units.ts'

export const stacks = ['gossipsub', 'websocket', 'casper', 'kademlia'] as const
export type StackName = (typeof stacks)[number]

/** Infection gossip: a node offers an item until enough new peers accepted it, or most of the contacted peers had it already. */
export const casper = z.strictObject({
  /** New peers that a node wants to infect with an item. */
  infectionTarget: z.int().min(1).max(32).default(3),
  /** Share of the contacted peers that have the item already at which a node stops offering it. */
  saturation: percent({ max: '99%' }).default('80%'),
})

/** Relaying along distances in a Kademlia table. */
export const kademlia = z.strictObject({
  /** Peers kept for each length of common prefix, the specification's k. */
  bucketSize: z.int().min(1).max(64).default(20),
  /** New peers to which a node wants to relay an item. */
  relayFactor: z.int().min(1).max(32).default(5),
  /** Share of the contacted peers that have the item already at which a node stops offering it. */
  relaySaturation: percent({ max: '99%' }).default('80%'),
})

/**
 * From this size, gossipsub and websocket send a block as its header and short ids. A smaller one fits into TCP's first window
 * (RFC 6928), so a missing transaction would make it slower than the whole block.
 */
export const MIN_COMPACT_BLOCK_BYTES = 14_336
