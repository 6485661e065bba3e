import { expect, test } from 'vitest'
import { signingKey } from '../../foundation/secrets/ed25519.ts'
import { loadKey } from './load-key.ts'

test('has the address that genesis funds, and signs as every other key does', () => {
  const ours = loadKey('07'.repeat(32))
  const usual = signingKey('07'.repeat(32))
  expect(ours.publicKey).toEqual(usual.publicKey)
  expect(ours.sign(Uint8Array.of(1, 2))).toEqual(usual.sign(Uint8Array.of(1, 2)))
})
