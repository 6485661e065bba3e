// The precompiled contracts of Ethereum up to Osaka, and inputs for them. Pure.

import { bls12_381 } from '@noble/curves/bls12-381.js'
import { bn254 } from '@noble/curves/bn254.js'
import { p256 } from '@noble/curves/nist.js'
import { secp256k1 } from '@noble/curves/secp256k1.js'
import type { Chance } from '../../../foundation/math/chance.ts'
import { hexOf } from './assembly.ts'
import { pointEvaluationOf } from './blobs.ts'
import { randomHex, several, sizeBetween } from './random-values.ts'

export interface Precompile {
  readonly name: string
  readonly address: string
  /** Returns an input in hex, without `0x`, for which the precompile returns something. */
  readonly validInput: (chance: Chance) => string
}

interface CurvePoint<Coordinate> {
  add(other: this): this
  negate(): this
  toAffine(): Record<'x' | 'y', Coordinate>
}

/** The multiples are small, so that sums often double a point or cancel it. */
const MAX_MULTIPLE = 4

/** Returns a function that encodes a multiple of the generator. It encodes 0 as the point at infinity. */
function multiplesOf<Coordinate>(generator: CurvePoint<Coordinate>, encode: (coordinate: Coordinate) => string) {
  return (factor: number): string => {
    let point = generator
    for (let done = 1; done < Math.abs(factor); done++) point = point.add(generator)
    const { x, y } = (factor < 0 ? point.negate() : point).toAffine()
    const encoded = encode(x) + encode(y)
    return factor === 0 ? '0'.repeat(encoded.length) : encoded
  }
}

type Group = ReturnType<typeof multiplesOf>
type Pair = Record<'c0' | 'c1', bigint>

const bnG1 = multiplesOf<bigint>(bn254.G1.Point.BASE, value => hexOf(value))
const bnG2 = multiplesOf<Pair>(bn254.G2.Point.BASE, ({ c0, c1 }) => hexOf(c1) + hexOf(c0))
const blsG1 = multiplesOf<bigint>(bls12_381.G1.Point.BASE, value => hexOf(value, 64))
const blsG2 = multiplesOf<Pair>(bls12_381.G2.Point.BASE, ({ c0, c1 }) => hexOf(c0, 64) + hexOf(c1, 64))

const factorOf = (chance: Chance): number => chance.whole(-MAX_MULTIPLE, MAX_MULTIPLE)
/** Returns a maker of inputs for an addition in this group: two points. */
const sumIn = (group: Group) => (chance: Chance) => group(factorOf(chance)) + group(factorOf(chance))
/** Returns a maker of inputs for a multiplication in this group: up to `most` pairs of a point and a scalar. */
const productsIn = (group: Group, most: number) => (chance: Chance) =>
  several(chance, 1, most, () => group(factorOf(chance)) + numberOf(chance, 32)).join('')

/** Returns a maker of inputs for a pairing check of two pairs. Their product is 1 in about half of the cases. */
const pairingsOf = (first: Group, second: Group) => (chance: Chance) => {
  const a = factorOf(chance)
  const b = factorOf(chance)
  return first(a) + second(b) + first(chance.is(0.5) ? -b : b) + second(a)
}

/** Returns a random number of this many bytes, in hex. It often has leading zeros. */
const numberOf = (chance: Chance, bytes: number): string =>
  randomHex(chance, chance.is(0.6) ? bytes : chance.whole(0, Math.min(2, bytes))).padStart(2 * bytes, '0')

const anyBytes = (chance: Chance): string => randomHex(chance, sizeBetween(chance, 1, 300))
const blsFieldElement = (chance: Chance): string => numberOf(chance, 47).padStart(128, '0')
const keyOf = (chance: Chance): Uint8Array => Uint8Array.fromHex(`01${randomHex(chance, 31)}`)

function recoverableSignature(chance: Chance): string {
  const digest = randomHex(chance, 32)
  const options = { prehash: false, format: 'recovered' } as const
  const signature = secp256k1.sign(Uint8Array.fromHex(digest), keyOf(chance), options).toHex()
  return digest + hexOf(27 + Number(signature.slice(0, 2))) + signature.slice(2)
}

function p256Signature(chance: Chance): string {
  const digest = randomHex(chance, 32)
  const key = keyOf(chance)
  const signature = p256.sign(Uint8Array.fromHex(digest), key, { prehash: false })
  return digest + signature.toHex() + p256.getPublicKey(key, false).subarray(1).toHex()
}

function modularPower(chance: Chance): string {
  const lengths = [chance.pick([0, 1, 32, 33, 96]), chance.pick([0, 1, 32, 40]), chance.pick([1, 32, 33, 96])]
  return [...lengths.map(length => hexOf(length)), ...lengths.map(length => numberOf(chance, length))].join('')
}

const at = (number: number, name: string, validInput: Precompile['validInput']): Precompile => ({
  name: `precompile.${name}`,
  address: `0x${hexOf(number, 20)}`,
  validInput,
})

export const precompiles: readonly Precompile[] = [
  at(0x01, 'ecrecover', recoverableSignature),
  at(0x02, 'sha256', anyBytes),
  at(0x03, 'ripemd160', anyBytes),
  at(0x04, 'identity', anyBytes),
  at(0x05, 'modexp', modularPower),
  at(0x06, 'bn254-add', sumIn(bnG1)),
  at(0x07, 'bn254-mul', productsIn(bnG1, 1)),
  at(0x08, 'bn254-pairing', pairingsOf(bnG1, bnG2)),
  at(0x09, 'blake2f', chance => hexOf(chance.whole(0, 24), 4) + randomHex(chance, 208) + hexOf(chance.whole(0, 1), 1)),
  at(0x0a, 'point-evaluation', chance =>
    pointEvaluationOf(chance.whole(0, 1_000), BigInt(`0x${numberOf(chance, 31)}`)),
  ),
  at(0x0b, 'bls12-g1-add', sumIn(blsG1)),
  at(0x0c, 'bls12-g1-msm', productsIn(blsG1, 3)),
  at(0x0d, 'bls12-g2-add', sumIn(blsG2)),
  at(0x0e, 'bls12-g2-msm', productsIn(blsG2, 3)),
  at(0x0f, 'bls12-pairing', pairingsOf(blsG1, blsG2)),
  at(0x10, 'bls12-map-to-g1', blsFieldElement),
  at(0x11, 'bls12-map-to-g2', chance => blsFieldElement(chance) + blsFieldElement(chance)),
  at(0x100, 'p256-verify', p256Signature),
]

/** Returns the input with one thing changed, which usually makes it invalid. */
export function withDamage(input: string, chance: Chance): string {
  const place = 2 * chance.whole(0, input.length / 2 - 1)
  const wordStart = place - (place % 64)
  const overwritten = (from: number, digits: string): string =>
    (input.slice(0, from) + digits + input.slice(from + digits.length)).slice(0, input.length)
  return chance.pick([
    '',
    input.slice(0, place),
    input + randomHex(chance, chance.pick([1, 32])),
    overwritten(place, randomHex(chance, 1)),
    overwritten(input.length - 2, randomHex(chance, 1)),
    overwritten(wordStart, 'f'.repeat(64)),
    overwritten(wordStart, '0'.repeat(64)),
  ])
}
