import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { testnetSchema } from '../../api/testnet/testnet.ts'
import { namesImages, whyNoContainers, withoutImages } from './images.ts'

const specOf = (group: string, more: string) =>
  testnetSchema.shape.spec.parse(
    parse(`{ groups: [{ name: a, role: validator, ${group} }, { name: b, role: full }], ${more} }`),
  )
const COMETBFT = 'chain: { protocol: cometbft }'
const service = (fields = '') => `${COMETBFT}, services: [{ name: s, uses: a-0, command: [s], ${fields} }]`

test("a preset's own image leaves the nodes processes", () => {
  expect(namesImages(specOf('client: { version: v0.37.18 }', COMETBFT))).toBe(false)
})

test.each([
  ['', 'image: x', undefined],
  ['image: x', COMETBFT, undefined],
  ['client: { image: x }', service('image: y'), undefined],
  ['image: x', '', 'group b has no image'],
  ['image: x', service(), 'service s has no image'],
  ['', service('image: y'), 'group a has no image'],
  ['client: { exec: { processes: [{ name: p, command: [p], image: x }] } }', COMETBFT, 'group a has no image'],
  ['', 'image: x, chain: { protocol: cosmos, cosmos: { genesisFile: ./old.json } }', '`genesisFile`'],
])('a named image runs or is refused: %s %s', (group, more, refusal) => {
  const spec = specOf(group, more)
  expect([withoutImages(spec), spec].map(namesImages)).toEqual([false, true])
  expect(whyNoContainers(spec)?.[0]).toEqual(refusal && expect.stringContaining(refusal))
})
