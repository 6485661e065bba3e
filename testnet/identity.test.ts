import { hkdfSync } from 'node:crypto'
import { ed25519 } from '@noble/curves/ed25519.js'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { derive, type Purpose, peerIdOf } from './identity.ts'

test('derives the same identities as other implementations of HKDF and ed25519', async () => {
  const purposes: readonly Purpose[] = ['network/miner-0', 'validator/miner-0', 'load/load-0/31', 'canary/7']
  await fc.assert(
    fc.property(
      fc.string({ minLength: 1, maxLength: 128, unit: 'binary' }),
      fc.constantFrom(...purposes),
      (seed, purpose) => {
        const key = Buffer.from(hkdfSync('sha256', seed, 'trellis.dev/v1alpha1', purpose, 32))
        const raw = ed25519.getPublicKey(key)
        const identity = derive(seed, purpose)
        expect([identity.seed, identity.publicKey]).toEqual([key.toHex(), raw.toHex()])
        expect(identity.peerId).toBe(peerIdOf(raw.toHex()))
      },
    ),
    { numRuns: 40 },
  )
})

test('caches identities without mixing up similar names', () => {
  expect(derive('a', 'network/b-0')).toBe(derive('a', 'network/b-0'))
  expect(derive('a', 'network/b-0').seed).not.toBe(derive('ab', 'network/-0').seed)
})
