// The four *network stacks* of the built-in node, which are the protocols by which nodes find peers and spread blocks,
// and the parameters that their specifications name.
import { z } from 'zod'
import { percent } from '../values/units.ts'

export const stacks = ['gossipsub', 'websocket', 'casper', 'kademlia'] as const
export type StackName = (typeof stacks)[number]

const saturation = percent({ max: '99%' })
  .default('80%')
  .describe('A node stops offering an item when this share of the peers that it contacted already had it.')

export const casper = z
  .strictObject({
    infectionTarget: z
      .int()
      .min(1)
      .max(32)
      .default(3)
      .describe(
        'A node stops offering an item when this many peers have taken it. The hub of a `star` offers it to all its peers.',
      ),
    saturation,
  })
  .describe('Parameters of the stack casper, which spreads items by infection gossip. Other stacks refuse them.')

export const kademlia = z
  .strictObject({
    bucketSize: z
      .int()
      .min(1)
      .max(64)
      .default(20)
      .describe("Number of peers in each bucket of the routing table: Kademlia's k."),
    relayFactor: z
      .int()
      .min(1)
      .max(32)
      .default(5)
      .describe(
        'Number of peers without an item to which a node tries to relay it. The hub of a `star` relays it to all its peers.',
      ),
    relaySaturation: saturation,
  })
  .describe(
    'Parameters of the stack kademlia, which relays items to peers at all distances of its routing table. Other stacks refuse them.',
  )

/**
 * From this size, gossipsub and websocket send a block as its header and short ids. A smaller one fits into TCP's first
 * window (RFC 6928), so a missing transaction would make it slower than the whole block.
 */
export const MIN_COMPACT_BLOCK_BYTES = 14_336
