// The rule for signatures of blocks, votes and transactions, checked for many at once by ed25519-zebra in WebAssembly (ADR 20).
import type { SignatureJob } from '../../chain/types.ts'
import { isStrictPoint, POINT_BYTES } from './points.ts'
import built from './wasm.json' with { type: 'json' }

const SIGNATURE_BYTES = 64
const LENGTH_BYTES = 4

/** What lib.rs exports. */
interface Zebra {
  readonly memory: { readonly buffer: ArrayBuffer }
  input(length: number): number
  verify(): number
}

/** The types of Node.js lack this global. */
declare const WebAssembly: {
  readonly Module: new (code: Uint8Array) => object
  readonly Instance: new (module: object) => { readonly exports: Zebra }
}

/** Compiled when it is first needed: a node at rest never verifies a batch. */
let zebra: Zebra | undefined

/**
 * True when every signature satisfies the cofactored equation of ZIP 215. Stricter than ZIP 215, and as libsodium, it refuses a key
 * or an R of small order or not in its canonical encoding. The result for a signature does not depend on the others.
 */
export function isValidBatch(jobs: readonly SignatureJob[]): boolean {
  if (!jobs.every(isWellFormed)) return false
  zebra ??= instantiate()
  const length = jobs.reduce(
    (sum, { message }) => sum + POINT_BYTES + SIGNATURE_BYTES + LENGTH_BYTES + message.length,
    0,
  )
  let at = zebra.input(length)
  // Only now: `input` may have replaced the buffer with a larger one.
  const [bytes, view] = [new Uint8Array(zebra.memory.buffer), new DataView(zebra.memory.buffer)]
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

/** The lengths are right, and neither the key nor R, the first half of the signature, is a point that the rule refuses. */
export const isWellFormed = ({ publicKey, signature }: SignatureJob): boolean =>
  publicKey.length === POINT_BYTES &&
  signature.length === SIGNATURE_BYTES &&
  isStrictPoint(publicKey) &&
  isStrictPoint(signature)

const instantiate = (): Zebra =>
  new WebAssembly.Instance(new WebAssembly.Module(Buffer.from(built.base64, 'base64'))).exports
