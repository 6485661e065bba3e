// The state of each node at a time of a recorded run. Pure.

import { shortHash } from '../../api/hash.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'

/** What a node answered last; null when it gave no answer. */
export interface RunMoment {
  readonly node: string
  /** The time of the last sample of the node; null before the first. Events may be newer. */
  readonly sampledAt: number | null
  readonly height: number | null
  /** First digits of the hash. */
  readonly head: string | null
  readonly finalized: number | null
  readonly peers: number | null
}

/** The last answer of each node up to that time. */
export function momentOf(record: RunRecord, until: number): RunMoment[] {
  return record.testnet.nodes.map(({ name }) => {
    const sample = record.samples.findLast(({ node, at }) => node === name && at <= until)
    const sampledAt = sample?.at ?? null
    if (!sample?.status) return { node: name, sampledAt, height: null, head: null, finalized: null, peers: null }
    const { head, finalized, peers = null } = sample.status
    return {
      node: name,
      sampledAt,
      height: head.height,
      head: shortHash(head.hash),
      finalized: finalized.height,
      peers,
    }
  })
}
