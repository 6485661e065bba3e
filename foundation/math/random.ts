// Randomness that follows from a seed: the same experiment picks the same nodes on every machine.
import { sha256 } from '@noble/hashes/sha2.js'

/** A random number generator. Each call returns a uniformly distributed number in [0, 1). */
export type Rng = () => number

/** Returns a generator for this seed. Each number has 52 bits of the SHA-256 of the seed and a counter. */
export function seededRng(seed: string): Rng {
  let counter = 0
  return () => {
    const digest = sha256(new TextEncoder().encode(`${seed}\u0000${counter++}`))
    const view = new DataView(digest.buffer, digest.byteOffset)
    return (view.getUint32(0) * 2 ** 20 + (view.getUint32(4) >>> 12)) / 2 ** 52
  }
}

/**
 * Returns a faster generator for this seed. It is sfc32, a small generator with 128 bits of state (C. Doty-Humphrey,
 * PractRand). A simulation draws so many numbers that the hashes of `seededRng` are too slow for it.
 */
export function fastRng(seed: string): Rng {
  const start = seededRng(seed)
  let [a, b, c] = [start() * 2 ** 32, start() * 2 ** 32, start() * 2 ** 32].map(Math.trunc) as [number, number, number]
  let counter = 1
  return () => {
    const sum = (a + b + counter++) | 0
    a = b ^ (b >>> 9)
    b = (c + (c << 3)) | 0
    c = ((c << 21) | (c >>> 11)) + sum
    return (sum >>> 0) / 2 ** 32
  }
}

function swap(items: unknown[], first: number, second: number): void {
  const item = items[first]
  items[first] = items[second]
  items[second] = item
}

/** Returns a copy of the items in random order (the Fisher-Yates shuffle). */
export function shuffled<T>(items: readonly T[], rng: Rng): T[] {
  const result = [...items]
  for (let last = result.length - 1; last > 0; last--) swap(result, last, Math.floor(rng() * (last + 1)))
  return result
}

/** Returns `count` of the items, chosen at random, in their original order. */
export function sampleInOrder<T>(items: readonly T[], count: number, rng: Rng): T[] {
  if (count >= items.length) return [...items]
  const chosen = shuffled([...items.entries()], rng).slice(0, count)
  return chosen.sort(([a], [b]) => a - b).map(([, item]) => item)
}

/** Returns up to `count` of the items in random order. Each subset is equally likely. */
export function sample<T>(items: readonly T[], count: number, rng: Rng): T[] {
  const pool = [...items]
  const taken = Math.min(count, pool.length)
  for (let i = 0; i < taken; i++) swap(pool, i, i + Math.floor(rng() * (pool.length - i)))
  return pool.slice(0, taken)
}
