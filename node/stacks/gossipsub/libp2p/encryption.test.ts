import { pureJsCrypto } from '@libp2p/noise'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { noisePrimitives } from './encryption.ts'

const bytes = (length: number) => fc.uint8Array({ minLength: length, maxLength: length })
const hex = (value: { subarray(): Uint8Array }): string => Buffer.from(value.subarray()).toString('hex')

test('gives the same results as the primitives of the library', async () => {
  await fc.assert(
    fc.property(bytes(32), bytes(12), fc.uint8Array(), fc.uint8Array(), (key, nonce, text, associated) => {
      const other = noisePrimitives.generateX25519KeyPair().publicKey
      const sealed = pureJsCrypto.chaCha20Poly1305Encrypt(text, nonce, associated, key)
      const [ours, theirs] = [noisePrimitives, pureJsCrypto].map(primitives =>
        [
          primitives.hashSHA256(text),
          ...primitives.getHKDF(key, text),
          primitives.generateX25519KeyPairFromSeed(key).publicKey,
          primitives.generateX25519SharedKey(key, other),
          primitives.chaCha20Poly1305Encrypt(text, nonce, associated, key),
          primitives.chaCha20Poly1305Decrypt(sealed, nonce, associated, key),
        ].map(hex),
      )
      expect(ours).toEqual(theirs)
    }),
    { numRuns: 30 },
  )
})

test('refuses a message that was changed or cut', () => {
  const context = [new Uint8Array(12), new Uint8Array(), new Uint8Array(32).fill(1)] as const
  const sealed = noisePrimitives.chaCha20Poly1305Encrypt(Uint8Array.of(1, 2, 3), ...context).subarray()
  for (const damaged of [sealed.with(0, sealed[0]! ^ 1), sealed.subarray(1), sealed.subarray(10)])
    expect(() => noisePrimitives.chaCha20Poly1305Decrypt(damaged, ...context)).toThrow()
})
