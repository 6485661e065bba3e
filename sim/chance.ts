// Random numbers from one seed, with a sequence of its own for each process of the simulation.
import crypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'
import { fastRng, type Rng } from '../foundation/math/random.ts'
import { currentProcess } from './clock.ts'

let seed = ''
/** The random sequences, by process. */
const sequences = new Map<number, Rng>()

/** Begins all sequences again. */
export function setSeed(text: string): void {
  seed = text
  sequences.clear()
}

/** Returns the next number of the running process, which is at least 0 and below 1. */
function random(): number {
  const { id } = currentProcess()
  let sequence = sequences.get(id)
  if (!sequence) {
    sequence = fastRng(`${seed}/${id}`)
    sequences.set(id, sequence)
  }
  return sequence()
}

function fill<T extends ArrayBufferView>(array: T): T {
  const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength)
  for (let index = 0; index < bytes.length; index++) bytes[index] = random() * 256
  return array
}

type Done<T> = (error: Error | null, result: T) => void

/** Replaces `Math.random` and the random bytes of `crypto` with the seeded sequences. */
export function installChance(): void {
  Math.random = random
  Object.defineProperty(globalThis.crypto, 'getRandomValues', { value: fill, configurable: true })
  Object.assign(crypto, {
    // Only the library `ws` calls this, for a pool of masks that all nodes share. With equal masks it does not matter
    // which node takes which.
    randomFillSync: (bytes: Uint8Array) => bytes.fill(1),
    randomBytes: (size: number, done?: Done<Buffer>) => {
      const bytes = fill(Buffer.alloc(size))
      if (done === undefined) return bytes
      queueMicrotask(() => done(null, bytes))
      return undefined
    },
  })
  syncBuiltinESMExports()
}
