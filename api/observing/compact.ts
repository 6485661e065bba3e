// The compact forms of a node's answers and of link rules, with which one runner can follow a thousand nodes (ADR 29).
// Each says exactly what the plain form says. If a request has the header `COMPACT_HEADER`, a node answers:
//
//   GET /status       packed (foundation/text/packed-text.ts). A long list of `validators.members` or
//                     `consensus.missing` is replaced by its digest, and GET /v1/lists/DIGEST returns it.
//   GET /v1/events    as packed lines, whose statuses name their lists in the same way.
//   /v1/faults        without the counters of links that had no traffic.
//
// PUT /v1/faults/:id also takes a `PackedRow`, and POST /v1/faults/:id/lease gives a row in force another end.
// A *row* is one node's share of a link rule, and its *classes* group the peers that get the same link properties.
import { z } from 'zod'
import type { LinkClass } from '../control/link.ts'

/** A request with this HTTP header asks for the compact forms. */
export const COMPACT_HEADER = 'trellis-compact'
/** A list with at most this many items is sent as it is. */
export const MAX_SHORT_LIST = 16

const endsAt = z.int().positive()
/** The body of POST /v1/faults/:id/lease. `endsAt` is in milliseconds since the epoch. */
export const rowLeaseSchema = z.strictObject({ endsAt })

export const packedRowSchema = z.strictObject({
  id: z.string(),
  endsAt,
  /** The JSON of `withoutPeerIds`, packed. */
  packed: z.string(),
  /**
   * The digest of `peerIdsText`. The node fills in the ids that it knows, and refuses the row unless they have this
   * digest.
   */
  peerIds: z.string(),
})
export type PackedRow = z.infer<typeof packedRowSchema>

const texts = z.array(z.string())
export const namedClassesSchema = z.array(z.looseObject({ names: texts, hosts: texts }))

/**
 * Returns whether the classes are long enough to be packed. A class that cuts off a process has a port, and is never
 * packed.
 */
export function isWorthPacking(classes: readonly LinkClass[]): boolean {
  const peers = classes.flatMap(each => each.peers)
  return peers.length > MAX_SHORT_LIST && peers.every(({ port }) => port === undefined)
}

/** Returns the classes with a list of names and one of hosts, which compress better than pairs. */
export const withoutPeerIds = (classes: readonly LinkClass[]): z.infer<typeof namedClassesSchema> =>
  classes.map(({ peers, ...rest }) => ({
    ...rest,
    names: peers.map(({ name }) => name),
    hosts: peers.map(({ host }) => host),
  }))

/** Returns the peer ids of the classes as one text, of which `PackedRow.peerIds` is the digest. */
export const peerIdsText = (classes: readonly { readonly peers: readonly { readonly peerId: string }[] }[]): string =>
  classes.map(({ peers }) => peers.map(({ peerId }) => peerId).join()).join(' ')
