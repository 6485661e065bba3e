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

/** 0 or more, below 1. */
function random(): number {
  const { id } = currentProcess()
  if (!sequences.has(id)) sequences.set(id, fastRng(`${seed}/${id}`))
  return sequences.get(id)!()
}

function fill<T extends ArrayBufferView>(array: T): T {
  const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength)
  for (let index = 0; index < bytes.length; index++) bytes[index] = random() * 256
  return array
}

type Done<T> = (error: Error | null, result: T) => void

export function installChance(): void {
  Math.random = random
  Object.defineProperty(globalThis.crypto, 'getRandomValues', { value: fill, configurable: true })
  Object.assign(crypto, {
    // Only ws calls it, for a pool of masks that all nodes share. With equal masks it does not matter who takes which.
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
