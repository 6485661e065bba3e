// Randomness that follows from a seed: the same experiment picks the same nodes on every machine.
import { sha256 } from '@noble/hashes/sha2.js'

/** Uniform in [0, 1). */
export type Rng = () => number

/** The sequence of `seed`: SHA-256 of the seed and a counter, 52 bits a draw. */
export function seededRng(seed: string): Rng {
  let counter = 0
  return () => {
    const digest = sha256(new TextEncoder().encode(`${seed}\u0000${counter++}`))
    const view = new DataView(digest.buffer, digest.byteOffset)
    return (view.getUint32(0) * 2 ** 20 + (view.getUint32(4) >>> 12)) / 2 ** 52
  }
}

/**
 * Returns the sequence of `seed` by sfc32, a small generator with 128 bits of state (C. Doty-Humphrey, PractRand). A simulation
 * draws so many numbers that the hashes of `seededRng` are too slow for it.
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

/** A new array in random order (Fisher and Yates). */
export function shuffled<T>(items: readonly T[], rng: Rng): T[] {
  const result = [...items]
  for (let last = result.length - 1; last > 0; last--) {
    const other = Math.floor(rng() * (last + 1))
    const item = result[last]!
    result[last] = result[other]!
    result[other] = item
  }
  return result
}

/** `count` of the items, chosen at random, in their original order. */
export function sampleInOrder<T>(items: readonly T[], count: number, rng: Rng): T[] {
  if (count >= items.length) return [...items]
  const chosen = shuffled([...items.keys()], rng).slice(0, count)
  return chosen.sort((a, b) => a - b).map(index => items[index]!)
}

/** Up to `count` of the items, each subset equally likely, in random order. */
export function sample<T>(items: readonly T[], count: number, rng: Rng): T[] {
  const pool = [...items]
  const taken = Math.min(count, pool.length)
  for (let i = 0; i < taken; i++) {
    const j = i + Math.floor(rng() * (pool.length - i))
    const picked = pool[j]!
    pool[j] = pool[i]!
    pool[i] = picked
  }
  return pool.slice(0, taken)
}
