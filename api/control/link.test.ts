import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  composeLinks,
  givenProperties,
  isOpen,
  type Link,
  linkKey,
  linkProperties,
  linkSchema,
  linkWith,
  openLink,
  sameLink,
} from './link.ts'

/** For every property, values that change something. */
const values: { readonly [Name in keyof Link]-?: fc.Arbitrary<NonNullable<Link[Name]>> } = {
  drop: fc.constant(true),
  delayMs: fc.integer({ min: 1, max: 1_000 }),
  jitterMs: fc.integer({ min: 1, max: 100 }),
  correlation: fc.double({ min: 0.01, max: 1, noNaN: true }),
  reordering: fc.double({ min: 0.01, max: 0.5, noNaN: true }),
  loss: fc.double({ min: 0.01, max: 0.99, noNaN: true }),
  corruption: fc.double({ min: 0.01, max: 1, noNaN: true }),
  rate: fc.integer({ min: 1, max: 1e6 }),
}
const link: fc.Arbitrary<Link> = fc.record(values, { requiredKeys: [] }).map(linkWith)

function expectSame(a: Link, b: Link): void {
  expect(givenProperties(a)).toEqual(givenProperties(b))
  for (const name of givenProperties(a)) expect(Number(a[name]), name).toBeCloseTo(Number(b[name]), 9)
}

test('composition is commutative and associative, and an open link changes nothing', async () => {
  await fc.assert(
    fc.property(link, link, link, (a, b, c) => {
      expectSame(composeLinks(a, b), composeLinks(b, a))
      expectSame(composeLinks(composeLinks(a, b), c), composeLinks(a, composeLinks(b, c)))
      expect(composeLinks(a, openLink)).toEqual(a)
    }),
  )
})

test.each(linkProperties)('the schema, keys and composition handle %s', async name => {
  await fc.assert(
    fc.property(values[name], link, (value, other) => {
      const alone = linkWith({ [name]: value })
      expect(alone[name]).toBe(value)
      expect(linkSchema.parse({ [name]: value })).toEqual(alone)
      expect(isOpen(alone)).toBe(false)
      expect(sameLink(alone, openLink)).toBe(false)
      expect(linkKey(alone)).not.toBe(linkKey(openLink))
      expect(givenProperties(composeLinks(alone, other))).toContain(name)
    }),
  )
})
