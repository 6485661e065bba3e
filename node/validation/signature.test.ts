// A chain splits if nodes disagree on one signature, so every way to verify gets the same unusual ones.
import { createHash } from 'node:crypto'
import { ED25519_TORSION_SUBGROUP, ed25519 } from '@noble/curves/ed25519.js'
import { bytesToNumberLE, concatBytes, numberToBytesLE } from '@noble/curves/utils.js'
import * as fc from 'fast-check'
import { beforeAll, describe, expect, test } from 'vitest'
import { signingKey } from '../../foundation/secrets/ed25519.ts'
import type { SignatureJob } from '../chain/types.ts'
import { areSigned, JOBS_BEFORE_BATCHES } from './signature.ts'
import { isValidBatch } from './zebra/index.ts'
import { loadNativeZebra } from './zebra/native.ts'

const { BASE, ZERO, Fn, Fp } = ed25519.Point
const smallOrder = ED25519_TORSION_SUBGROUP.map(hex => ed25519.Point.fromHex(hex))
const message = Uint8Array.of(1, 2, 3)

/** Signs as RFC 8032 does, but with any secret, nonce and encodings of their points. */
function signed(secret: bigint, publicKey: Uint8Array, nonce: bigint, r: Uint8Array): SignatureJob {
  const challenge = bytesToNumberLE(createHash('sha512').update(r).update(publicKey).update(message).digest())
  const s = numberToBytesLE(Fn.create(nonce + challenge * secret), 32)
  return { publicKey, message, signature: concatBytes(r, s) }
}

const secret = 1234567n
const nonce = 7654321n
const keyPoint = BASE.multiply(secret)
const noncePoint = BASE.multiply(nonce)
const withKey = (scalar: bigint, key: Uint8Array) => signed(scalar, key, nonce, noncePoint.toBytes())
const withR = (scalar: bigint, r: Uint8Array) => signed(secret, keyPoint.toBytes(), scalar, r)
const ordinary = withKey(secret, keyPoint.toBytes())

/** The neutral point with y = p + 1, and with the sign of x = 0 set. */
const otherZeros = [numberToBytesLE(Fp.ORDER + 1n, 32), numberToBytesLE((1n << 255n) + 1n, 32)]
const weakPoints = [...smallOrder.map(point => point.toBytes()), ...otherZeros]
const mixed = smallOrder.filter(point => !point.equals(ZERO))
const unreducedS = numberToBytesLE(bytesToNumberLE(ordinary.signature.subarray(32)) + Fn.ORDER, 32)

const refusedBeyondZip215: [string, SignatureJob[]][] = [
  ['keys of small order, in any encoding', weakPoints.map(point => withKey(0n, point))],
  ['an R of small order, in any encoding', weakPoints.map(point => withR(0n, point))],
]
const accepted: [string, SignatureJob[]][] = [
  ['an ordinary signature', [ordinary]],
  ['keys with a part of small order', mixed.map(point => withKey(secret, keyPoint.add(point).toBytes()))],
  ['an R with a part of small order', mixed.map(point => withR(nonce, noncePoint.add(point).toBytes()))],
]
const refused: [string, SignatureJob[]][] = [
  ...refusedBeyondZip215,
  ['an S that is not reduced', [{ ...ordinary, signature: concatBytes(noncePoint.toBytes(), unreducedS) }]],
  ['a key that is not on the curve', [withKey(secret, numberToBytesLE(2n, 32))]],
  ['another message', [{ ...ordinary, message: new Uint8Array() }]],
]

const keys = ['01', '02', '03'].map(byte => signingKey(byte.repeat(32)))
const good = Array.from({ length: 130 }, (_, index): SignatureJob => {
  const key = keys[index % keys.length]!
  const own = new Uint8Array(index).fill(index)
  return { publicKey: key.publicKey, message: own, signature: key.sign(own) }
})

beforeAll(() => void areSigned(Array.from({ length: JOBS_BEFORE_BATCHES }, () => ordinary)))

describe.each<[string, (job: SignatureJob) => boolean]>([
  ['alone', job => areSigned([job])],
  ['in a batch', job => areSigned(good.toSpliced(60, 0, job))],
  ['in a batch in WebAssembly', job => isValidBatch(good.toSpliced(60, 0, job))],
  ['as in a browser', job => isValidBatch([job])],
])('a signature that is verified %s', (_, verify) => {
  test.each(accepted)('is accepted: %s', (_, jobs) => expect(jobs.map(verify)).not.toContain(false))
  test.each(refused)('is refused: %s', (_, jobs) => expect(jobs.map(verify)).not.toContain(true))

  test('is refused when any one bit differs', async () => {
    const part = fc.constantFrom('publicKey', 'message', 'signature' as const)
    const flipping = fc.property(part, fc.nat(), (name, bit) => {
      const bytes = ordinary[name].slice()
      bytes[(bit >> 3) % bytes.length]! ^= 1 << (bit & 7)
      return !verify({ ...ordinary, [name]: bytes })
    })
    await fc.assert(flipping, { numRuns: 40 })
  })
})

test.each([...accepted, ...refusedBeyondZip215])('another implementation of ZIP 215 accepts %s', (_, jobs) => {
  for (const job of jobs) expect(ed25519.verify(job.signature, job.message, job.publicKey, { zip215: true })).toBe(true)
})

test('two errors that cancel each other in a plain sum do not pass as a batch', () => {
  const shifted = ({ signature, ...rest }: SignatureJob, by: bigint): SignatureJob => {
    const s = numberToBytesLE(Fn.create(bytesToNumberLE(signature.subarray(32)) + by), 32)
    return { ...rest, signature: concatBytes(signature.subarray(0, 32), s) }
  }
  expect(isValidBatch([shifted(good[0]!, 0n), shifted(good[3]!, 0n)])).toBe(true)
  expect(isValidBatch([shifted(good[0]!, 1n), shifted(good[3]!, -1n)])).toBe(false)
})

test('the native build loads on Linux on x86-64, and only there', () => {
  expect(loadNativeZebra() !== undefined).toBe(process.platform === 'linux' && process.arch === 'x64')
})
