// Random numbers from one seed, with a sequence of its own for each process of the simulation.
import crypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'
import { currentProcess } from './clock.ts'

const BLOCK_BYTES = 4_096

let seed = ''
let sequences: ((bytes: Uint8Array) => void)[] = []

/** Begins all sequences again. */
export function setSeed(text: string): void {
  seed = text
  sequences = []
}

/** Fills arrays with the bytes of one endless sequence, which AES makes from the seed. */
function sequenceOf(seed: string): (bytes: Uint8Array) => void {
  const key = crypto.createHash('sha256').update(seed).digest()
  const cipher = crypto.createCipheriv('aes-128-ctr', key.subarray(0, 16), key.subarray(16))
  const zeros = Buffer.alloc(BLOCK_BYTES)
  let block = Buffer.alloc(0)
  return bytes => {
    for (let filled = 0; filled < bytes.length; ) {
      if (block.length === 0) block = cipher.update(zeros)
      const part = block.subarray(0, bytes.length - filled)
      bytes.set(part, filled)
      block = block.subarray(part.length)
      filled += part.length
    }
  }
}

function fill<T extends ArrayBufferView>(array: T): T {
  const { id } = currentProcess()
  sequences[id] ??= sequenceOf(`${seed}/${id}`)
  sequences[id](new Uint8Array(array.buffer, array.byteOffset, array.byteLength))
  return array
}

/** 0 or more, below 1. */
const random = (): number => fill(new Uint32Array(1))[0]! / 2 ** 32

type Done<T> = (error: Error | null, result: T) => void

export function installChance(): void {
  Math.random = random
  Object.defineProperty(globalThis.crypto, 'getRandomValues', { value: fill, configurable: true })
  Object.assign(crypto, {
    randomFillSync: (bytes: Uint8Array, offset = 0, size = bytes.length - offset) => {
      fill(bytes.subarray(offset, offset + size))
      return bytes
    },
    randomBytes: (size: number, done?: Done<Buffer>) => {
      const bytes = fill(Buffer.alloc(size))
      if (done === undefined) return bytes
      queueMicrotask(() => done(null, bytes))
      return undefined
    },
  })
  syncBuiltinESMExports()
}
