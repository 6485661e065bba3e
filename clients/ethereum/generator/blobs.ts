// Blobs with their KZG commitments and proofs (EIPs 4844 and 7594). Pure.
//
// Proving an arbitrary blob takes seconds, and tables of several megabytes. So the generator uses only blobs whose
// proofs are known in advance: blob number n is the polynomial n(1 + x). Its commitment is n(G + τG), where G is the
// curve's generator and τ is the secret of the KZG ceremony.
//
// A proof is the commitment of a quotient. For a point z the divisor is x - z and the quotient is n, so the proof is
// always nG. For a cell the divisor has the degree 64 and the quotient is 0, so the proof is always the point at
// infinity.

import { hash } from 'node:crypto'
import { rootsOfUnity } from '@noble/curves/abstract/fft.js'
import { bls12_381 } from '@noble/curves/bls12-381.js'
import { RLP } from 'micro-eth-signer/core/rlp.js'
import { hexOf } from './assembly.ts'

const { Fr } = bls12_381.fields
const G1 = bls12_381.G1.Point
/** This is the second point of `g1_monomial` in the result of Ethereum's KZG ceremony. */
const TAU_G = 'ad3eb50121139aa34db1d545093ac9374ab7bca2c0f3bf28e27c8dcd8fc7cb42d25926fc0c97b336e9f0fb35e5a04c81'
/**
 * This is a copy of the curve's generator, because the library builds large tables for the first multiple of the
 * original.
 */
const generator = G1.fromAffine(G1.BASE.toAffine())
const firstCommitment = generator.add(G1.fromHex(TAU_G))
/** A blob has the values of its polynomial at these 2^12 points. */
const domain = rootsOfUnity(Fr, 7n).brp(12)
const CELLS = 128

/**
 * With version 0, a sidecar has a proof for each blob. With version 1, which is the rule since Osaka, it has one for
 * each cell.
 */
export type SidecarVersion = 0 | 1

const commitmentOf = (blob: number): Uint8Array => firstCommitment.multiplyUnsafe(BigInt(blob)).toBytes()
const proofOf = (blob: number): Uint8Array => generator.multiplyUnsafe(BigInt(blob)).toBytes()
const valueAt = (blob: number, point: bigint): string => hexOf(Fr.create(BigInt(blob) * (1n + point)))

/** Returns the hash by which a transaction names the blob with this number. */
export const versionedHashOf = (blob: number): string => `0x01${hash('sha256', commitmentOf(blob)).slice(2)}`

/** Returns the input of the precompile that checks the value of this blob at a point, without `0x`. */
export function pointEvaluationOf(blob: number, point: bigint): string {
  const claim = versionedHashOf(blob).slice(2) + hexOf(point) + valueAt(blob, point)
  return claim + commitmentOf(blob).toHex() + proofOf(blob).toHex()
}

/** Returns a signed transaction with its blobs, as a node takes it. */
export function withSidecar(signed: Uint8Array, blobs: readonly number[], version: SidecarVersion): Uint8Array {
  const fields = RLP.decode(signed.subarray(1))
  const contents = blobs.map(blob => Uint8Array.fromHex(domain.map(point => valueAt(blob, point)).join('')))
  const commitments = blobs.map(commitmentOf)
  const cellProofs = Array<Uint8Array>(CELLS * blobs.length).fill(G1.ZERO.toBytes())
  const sidecar = version === 0 ? [contents, commitments, blobs.map(proofOf)] : [1, contents, commitments, cellProofs]
  return Buffer.concat([signed.subarray(0, 1), RLP.encode([fields, ...sidecar])])
}
