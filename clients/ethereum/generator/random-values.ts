// Random bytes, and numbers at which arithmetic tends to go wrong. Pure.

import type { Chance } from '../../../foundation/math/chance.ts'
import { hexOf } from './assembly.ts'

/** Returns this many random bytes in hex, without `0x`. */
export const randomHex = (chance: Chance, bytes: number): string =>
  Array.from({ length: bytes }, () => hexOf(chance.whole(0, 255), 1)).join('')

/** Returns a random address, whose key nobody has and at which no contract exists. */
export const unusedAddress = (chance: Chance): string => `0x${randomHex(chance, 20)}`

/** Returns a whole number. Each order of magnitude between the ends is equally likely. */
export const sizeBetween = (chance: Chance, low: number, high: number): number =>
  Math.round(chance.logarithmic(low, high))

/** Returns a number of at most `bits` bits that is a power of two, or next to one. */
export function edgeNumber(chance: Chance, bits = 256): bigint {
  const power = chance.pick([0, 5, 8, 31, 32, 63, 64, 128, 160, bits - 1, bits].filter(each => each <= bits))
  return BigInt.asUintN(bits, 2n ** BigInt(power) + BigInt(chance.whole(-1, 1)))
}

/** Returns the results of between `least` and `most` calls. */
export const several = <T>(chance: Chance, least: number, most: number, make: (index: number) => T): T[] =>
  Array.from({ length: chance.whole(least, most) }, (_, index) => make(index))
