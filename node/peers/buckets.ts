// The buckets of the address book, after Bitcoin's address manager. One network group reaches only a few of them, and
// cannot tell which. They have no size of their own: a full table takes room from its fullest bucket (ADR 6).

import { RecentMap } from '../../foundation/bounded-map.ts'
import { groupOfPeer } from '../../foundation/net/address-host.ts'
import type { PeerAddress } from '../port/stack.ts'
import { secretHash } from './secret-hash.ts'

const BUCKETS = 64
/** Bitcoin's shares: 64 of 1,024 new buckets, and 8 of 256 tried ones. */
const NEW_BUCKETS_PER_SOURCE_GROUP = 4
const TRIED_BUCKETS_PER_GROUP = 2
/** The cache holds twice the entries of a full book. */
const MAX_CACHED = 4_096

export class Buckets {
  readonly #secret: string
  readonly #cache = new RecentMap<string, number>(MAX_CACHED)

  constructor(secret: string) {
    this.#secret = secret
  }

  /** Returns the bucket of a new address. `sourceGroup` is the network group of the peer that reported it. */
  ofNew(peer: PeerAddress, sourceGroup: string): number {
    return this.#bucket(`new ${sourceGroup}`, groupOfPeer(peer), NEW_BUCKETS_PER_SOURCE_GROUP)
  }

  ofTried(peer: PeerAddress): number {
    return this.#bucket(`tried ${groupOfPeer(peer)}`, peer.id, TRIED_BUCKETS_PER_GROUP)
  }

  /** Returns the bucket that the item selects among the `count` buckets of its owner, which is a network group. */
  #bucket(owner: string, item: string, count: number): number {
    const key = `${owner} ${item}`
    const cached = this.#cache.get(key)
    if (cached !== undefined) return cached
    const bucket = secretHash(this.#secret, owner, secretHash(this.#secret, key) % count) % BUCKETS
    this.#cache.set(key, bucket)
    return bucket
  }
}

/** Returns the entries of the fullest bucket, in their order. `entries` must not be empty. */
export const fullestBucket = <T>(entries: readonly T[], bucketOf: (entry: T) => number): T[] =>
  [...Map.groupBy(entries, bucketOf).values()].reduce((a, b) => (b.length > a.length ? b : a))
