import fc from 'fast-check'
import { expect, test } from 'vitest'
import { identities } from './cached-identities.ts'
import { derive, type Purpose } from './identity.ts'

test('derives the same identities as the pure functions', () => {
  const native = identities()
  const purposes: readonly Purpose[] = ['network/miner-0', 'validator/miner-0', 'load/load-0/31', 'canary/7']
  fc.assert(
    fc.property(
      fc.string({ minLength: 1, maxLength: 128, unit: 'binary' }),
      fc.constantFrom(...purposes),
      (seed, purpose) => {
        const [{ seed: key, publicKey, peerId }, expected] = [native(seed, purpose), derive(seed, purpose)]
        expect({ key, publicKey, peerId }).toEqual({
          key: expected.seed,
          publicKey: expected.publicKey,
          peerId: expected.peerId,
        })
      },
    ),
    { numRuns: 40 },
  )
})

test('caches identities without mixing up similar names', () => {
  const native = identities()
  expect(native('a', 'network/b-0')).toBe(native('a', 'network/b-0'))
  expect(native('a', 'network/b-0').seed).not.toBe(native('ab', 'network/-0').seed)
})
