// The table of Kademlia: `k` nodes for every length of prefix their id shares with ours, so many near ones and few
// far ones.
// Source: CasperLabs' specification, "Node Discovery".
// The order in a bucket: Maymounkov and Mazières, "Kademlia" (2002), section 2.2.
//
// Ids are lower-case hex digits, all of one length: prefixes and distances are read off the digits.

import type { Rng } from '../../foundation/math/random.ts'
import { required } from '../../foundation/required.ts'

export type NodeId = string

const BITS_PER_DIGIT = 4

/** A newcomer to a full bucket waits here until the oldest node of the bucket was pinged. */
export interface Challenge<Node> {
  readonly oldest: Node
  readonly newcomer: Node
}

export class KademliaTable<Node extends { readonly id: NodeId }> {
  readonly self: NodeId
  readonly #k: number
  /** The buckets, by length of the common prefix; in each the least recently seen node first. */
  readonly #buckets: Node[][]
  /** Each bucket has at most one challenge. */
  readonly #challenges = new Map<number, Challenge<Node>>()

  constructor(self: NodeId, k: number) {
    this.self = self
    this.#k = k
    this.#buckets = Array.from({ length: self.length * BITS_PER_DIGIT }, () => [])
  }

  get size(): number {
    return this.#buckets.reduce((sum, bucket) => sum + bucket.length, 0)
  }

  get(id: NodeId): Node | undefined {
    return this.#bucketOf(id)?.find(node => node.id === id)
  }

  /**
   * This node heard from the peer itself. When its bucket is full, returns the node to ping; `settle` must then be
   * called. Until then further newcomers to the bucket are ignored.
   */
  seen(node: Node): Challenge<Node> | undefined {
    const bucket = this.#bucketOf(node.id)
    if (bucket === undefined) return undefined
    const at = bucket.findIndex(({ id }) => id === node.id)
    if (at >= 0) bucket.splice(at, 1)
    if (bucket.length < this.#k) {
      bucket.push(node)
      return undefined
    }
    const index = commonPrefix(this.self, node.id)
    if (this.#challenges.has(index)) return undefined
    const challenge = { oldest: required(bucket[0], 'the oldest node of bucket', index), newcomer: node }
    this.#challenges.set(index, challenge)
    return challenge
  }

  /** Ends a challenge. The oldest node stays if it answered its ping, and otherwise makes room for the newcomer. */
  settle({ oldest, newcomer }: Challenge<Node>, alive: boolean): void {
    this.#challenges.delete(commonPrefix(this.self, newcomer.id))
    if (alive) {
      const known = this.get(oldest.id)
      if (known !== undefined) this.seen(known)
      return
    }
    this.remove(oldest.id)
    // Another node may have taken its place in the meantime.
    if (required(this.#bucketOf(newcomer.id), 'the bucket of', newcomer.id).length < this.#k) this.seen(newcomer)
  }

  remove(id: NodeId): void {
    const bucket = this.#bucketOf(id)
    const at = bucket?.findIndex(node => node.id === id) ?? -1
    if (bucket && at >= 0) bucket.splice(at, 1)
  }

  /** Returns at most `count` nodes, ordered by their distance to `id`, the nearest first. */
  closest(id: NodeId, count = Number.POSITIVE_INFINITY): Node[] {
    return this.#buckets
      .flat()
      .sort((a, b) => compareDistance(id, a.id, b.id))
      .slice(0, count)
  }

  /**
   * Returns a key to look up where the table has the fewest nodes. Of the prefixes that are longer than any in the
   * table, only the next one counts, because no node shares 200 bits with us.
   */
  sparseKey(rng: Rng): NodeId {
    const deepest = this.#buckets.findLastIndex(bucket => bucket.length > 0)
    const candidates = this.#buckets.slice(0, deepest + 2).map((bucket, prefix) => ({ prefix, count: bucket.length }))
    const fewest = Math.min(...candidates.map(({ count }) => count))
    const sparsest = candidates.filter(({ count }) => count === fewest)
    const { prefix } = required(sparsest[Math.floor(rng() * sparsest.length)], 'the sparsest bucket')
    return artificialKey(this.self, prefix, rng)
  }

  /** Returns the bucket for an id, or undefined for our own id. */
  #bucketOf(id: NodeId): Node[] | undefined {
    return this.#buckets[commonPrefix(this.self, id)]
  }
}

/** Returns the number of leading bits that both ids share. */
export function commonPrefix(a: NodeId, b: NodeId): number {
  for (let i = 0; i < a.length; i++) {
    const difference = digit(a, i) ^ digit(b, i)
    if (difference !== 0) return i * BITS_PER_DIGIT + Math.clz32(difference) - (32 - BITS_PER_DIGIT)
  }
  return a.length * BITS_PER_DIGIT
}

/** Compares two ids by their XOR distance to `target`. The result is negative if `a` is nearer. */
export function compareDistance(target: NodeId, a: NodeId, b: NodeId): number {
  for (let i = 0; i < target.length; i++) {
    const difference = (digit(a, i) ^ digit(target, i)) - (digit(b, i) ^ digit(target, i))
    if (difference !== 0) return difference
  }
  return 0
}

/** Returns a random id that shares exactly the first `prefix` bits with `self`. */
export function artificialKey(self: NodeId, prefix: number, rng: Rng): NodeId {
  const at = Math.floor(prefix / BITS_PER_DIGIT)
  const flipped = 1 << (BITS_PER_DIGIT - 1 - (prefix % BITS_PER_DIGIT))
  // The bits before the flipped one stay, those after it are random.
  const turning = digit(self, at) ^ flipped ^ Math.floor(rng() * flipped)
  const rest = Array.from({ length: self.length - at - 1 }, () => Math.floor(rng() * 16).toString(16))
  return self.slice(0, at) + turning.toString(16) + rest.join('')
}

const digit = (id: NodeId, index: number): number => Number.parseInt(id.charAt(index), 16)
