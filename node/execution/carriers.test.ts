import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import { signingKey } from '../../foundation/secrets/ed25519.ts'
import { MAX_PAYLOAD_BYTES } from '../chain/bounds.ts'
import { decodeBody, encodeBody, toHex } from '../chain/index.ts'
import { carriersOf, payloadIn, payloadRoom, payloadsIn } from './carriers.ts'

const bodyOf = (payload: Uint8Array): Uint8Array =>
  encodeBody(carriersOf(payload, signingKey('1'.repeat(64)), 0, new Uint8Array(32)))

test('payloads around the size of a piece are read back from one body, and from several', () => {
  const payloads = [1, MAX_PAYLOAD_BYTES - 1, MAX_PAYLOAD_BYTES, MAX_PAYLOAD_BYTES + 1].map(size => randomBytes(size))
  const bodies = payloads.map(payload => decodeBody(bodyOf(payload)))
  expect(bodies.map(payloadIn).map(toHex)).toEqual(payloads.map(toHex))
  expect(payloadsIn(bodies.flat()).map(toHex)).toEqual(payloads.map(toHex))
})

test.each([524_288, 600_000])('the largest payload fits into a body of %i bytes', maxBlockBytes => {
  const { length } = bodyOf(new Uint8Array(payloadRoom(maxBlockBytes)))
  expect(length).toBeLessThanOrEqual(maxBlockBytes)
  expect(length).toBeGreaterThan(0.99 * maxBlockBytes)
})
