import { expect, test } from 'vitest'
import { controlledBy, isForeign } from './owner.ts'

const testnet = { apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'a', uid: 'u-1' } }
const owned = (...ownerReferences: ReturnType<typeof controlledBy>[]) => ({ metadata: { name: 'x', ownerReferences } })

test('an object is foreign to all but its controller', () => {
  const reference = controlledBy(testnet)
  const other = { ...reference, uid: 'u-2' }
  expect([
    isForeign(owned(reference), reference),
    isForeign(owned(other), reference),
    isForeign(owned(), reference),
  ]).toEqual([false, true, true])
})

test('an object that was never stored cannot be an owner', () => {
  expect(() => controlledBy({ ...testnet, metadata: { name: 'a' } })).toThrow('Testnet a was never stored')
})
