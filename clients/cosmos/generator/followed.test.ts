import { bech32 } from '@scure/base'
import { expect, test } from 'vitest'
import { addressFinder } from './followed.ts'

const bytes = new Uint8Array(20).fill(0xab)
const followed = bech32.encodeFromBytes('team', bytes)

test.each([
  [followed, true],
  [followed.toUpperCase(), true],
  [bech32.encodeFromBytes('teamvaloper', bytes), true],
  [`0x${bytes.toHex().toUpperCase()}`, true],
  [bech32.encodeFromBytes('team', new Uint8Array(20)), false],
])('%s names a followed account: %s', (to, isNamed) => {
  expect(addressFinder([followed])([{ outputs: [{ to }] }])).toBe(isNamed ? followed : undefined)
})
