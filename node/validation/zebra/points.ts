// Which encodings of a point a signature may use. A point is its y in 255 bits, little endian, and the sign of its x
// (RFC 8032).
import { required } from '../../../foundation/required.ts'
import { fromHex } from '../../chain/hex.ts'

export const POINT_BYTES = 32
const WITHOUT_SIGN = 0x7f

const byteAt = (bytes: Uint8Array, at: number): number => required(bytes[at], 'the byte of a point at', at)

/** p - 1, the largest canonical y. */
const MAX_Y = fromHex(`ec${'ff'.repeat(30)}7f`)
/** The y of the eight points of small order. Anyone can sign for such a key. */
const SMALL_ORDER_YS = [
  fromHex('00'.repeat(32)),
  fromHex(`01${'00'.repeat(31)}`),
  fromHex('26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05'),
  fromHex('c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a'),
  MAX_Y,
]

/** Returns a negative number, zero or a positive number as the y of the point is below, at or above `y`. */
function compareY(point: Uint8Array, y: Uint8Array): number {
  let at = POINT_BYTES - 1
  let difference = (byteAt(point, at) & WITHOUT_SIGN) - byteAt(y, at)
  while (difference === 0 && at-- > 0) difference = byteAt(point, at) - byteAt(y, at)
  return difference
}

/**
 * Tells whether the first 32 bytes are canonical and not a point of small order. They may still not be a point of the
 * curve. The caller has checked the length.
 */
export const isStrictPoint = (point: Uint8Array): boolean =>
  compareY(point, MAX_Y) <= 0 && SMALL_ORDER_YS.every(y => compareY(point, y) !== 0)
