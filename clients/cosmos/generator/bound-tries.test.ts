import { expect, test } from 'vitest'
import { BoundTries } from './bound-tries.ts'
import { boundsOf } from './inventions.ts'
import type { ProtoField } from './schema.ts'

test.each([
  [0, 6],
  [2, 8],
  [Infinity, 18],
])('a number whose first %d tries are refused for other reasons gets %d', (missed, expected) => {
  const tries = new BoundTries()
  let sent = 0
  for (; tries.isDue('price'); sent++) {
    tries.noteSent('price')
    if (sent < missed) tries.noteMissed('price')
  }
  expect(sent).toBe(expected)
})

test.each<[ProtoField['kind'], bigint[]]>([
  ['uint32', [0n, 2n ** 32n - 1n]],
  ['int64', [0n, -(2n ** 63n), 2n ** 63n - 1n]],
  ['string', [0n, 2n ** 256n - 1n]],
])('the bounds of a field of the kind %s', (kind, expected) => {
  const field = { name: 'price', number: 1, kind, isRepeated: false, isRequired: true }
  expect(boundsOf(field).map(({ make }) => make())).toEqual(expected.map(String))
})
