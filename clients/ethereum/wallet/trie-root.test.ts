import { expect, test } from 'vitest'
import { trieRoot } from './trie-root.ts'

// @ethereumjs/mpt 10.1.3 has computed the roots. Short values are embedded, and keys get longer at 128 and 256.
test.each([
  [1, 100, '6dfcb397cbe28a1e4381563dca7ec0b9d4ced11e32b39b45e2eeb935eff2e91e'],
  [2, 1, 'da7f4d8db553a6e062936cd08ab474ff3708b65b3b7846478f7d24b4b260cac5'],
  [17, 100, '2edab460f9ed30ec12b97715a8c5575c91e9b6dac6be157cec676842b6087ad2'],
  [130, 1, 'b16f56aece464065c92e221c362322e5e67a52170f5a7a160ff848ddae90c15b'],
  [300, 100, 'ec1de8eeef2df06fba5ae2b66bf5ee3c6d6d2a43453dfe75afa8dc61f7041913'],
])('the root of %i values of %i bytes', (count, bytes, root) => {
  const values = Array.from({ length: count }, (_, index) => new Uint8Array(bytes).fill(index))
  expect(trieRoot(values).toHex()).toBe(root)
})
