// The rule for signatures of blocks, votes and transactions, checked for many at once by ed25519-zebra (ADR 7).
import type { SignatureJob } from '../../chain/types.ts'
import { isStrictPoint, POINT_BYTES } from './points.ts'
import built from './wasm.json' with { type: 'json' }

const SIGNATURE_BYTES = 64
const LENGTH_BYTES = 4

/** What lib.rs exports. */
export interface Zebra {
  /** Returns the memory that `verify` reads. It is valid until the next call. */
  input(length: number): Uint8Array
  verify(): number
}

/** The types of Node.js lack this global. */
declare const WebAssembly: {
  readonly Module: new (code: Uint8Array) => object
  readonly Instance: new (
    module: object,
  ) => { exports: { memory: { buffer: ArrayBuffer }; input(length: number): number; verify(): number } }
}

/** The WebAssembly is compiled when it is first needed, because a node at rest never verifies a batch. */
let portable: Zebra | undefined

/**
 * True when every signature satisfies the cofactored equation of ZIP 215. Stricter than ZIP 215, and as libsodium, it
 * refuses a key or an R of small order or not in its canonical encoding. The result for a signature does not depend on
 * the others.
 */
export function isValidBatch(jobs: readonly SignatureJob[], zebra?: Zebra): boolean {
  if (!jobs.every(isWellFormed)) return false
  zebra ??= inWebAssembly()
  const length = jobs.reduce(
    (sum, { message }) => sum + POINT_BYTES + SIGNATURE_BYTES + LENGTH_BYTES + message.length,
    0,
  )
  const bytes = zebra.input(length)
  const view = new DataView(bytes.buffer, bytes.byteOffset)
  let at = 0
  for (const { publicKey, signature, message } of jobs) {
    bytes.set(publicKey, at)
    bytes.set(signature, at + POINT_BYTES)
    at += POINT_BYTES + SIGNATURE_BYTES
    view.setUint32(at, message.length, true)
    bytes.set(message, at + LENGTH_BYTES)
    at += LENGTH_BYTES + message.length
  }
  return zebra.verify() === 1
}

/** Tells whether the lengths are right, and the rule allows both the key and R, the first half of the signature. */
export const isWellFormed = ({ publicKey, signature }: SignatureJob): boolean =>
  publicKey.length === POINT_BYTES &&
  signature.length === SIGNATURE_BYTES &&
  isStrictPoint(publicKey) &&
  isStrictPoint(signature)

function inWebAssembly(): Zebra {
  if (portable) return portable
  const module = new WebAssembly.Module(Buffer.from(built.base64, 'base64'))
  const { input, verify, memory } = new WebAssembly.Instance(module).exports
  // `input` may replace the buffer with a larger one, so it is called first.
  const viewAt = (at: number, length: number) => new Uint8Array(memory.buffer, at, length)
  portable = { input: length => viewAt(input(length), length), verify }
  return portable
}
