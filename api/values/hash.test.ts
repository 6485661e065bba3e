import { expect, test } from 'vitest'
import { hashKey, shortHash } from './hash.ts'

test.each([
  ['hex', '796e9441ab'.padEnd(64, '1'), '796e9441ab'],
  ['upper case with 0x', '0x796E9441AB'.padEnd(66, '1'), '0x796E9441AB'],
  ['base58', '4sGjMW1sUnHzSxGspuhpqLDx6wiyjNtZAMdL4VZHirAn', '4sGjMW1sUn'],
  ['base64', 'n4bQ/YhM+wWaL+qgxVrQFaO/TxsrC4Is0V1sFbDwCgg=', 'n4bQ/YhM+w'],
  ['a proof of work', '796e9441ab'.padStart(64, '0'), '…796e9441ab'],
  ['a CID', 'bafy2bzacecnamqgqmifpluoeldx7zzglxcljo6oja4vrmtj7432rphldpdmm2', '…rphldpdmm2'],
  ['a name with a number', 'block-number-1234', '…umber-1234'],
  ['a short number', '1234', '1234'],
])('the abbreviation of %s is a part that tells it from others', (_, hash, short) => {
  expect(shortHash(hash)).toBe(short)
})

test('only hex digits are the same id in another case', () => {
  expect(hashKey('0xAB12')).toBe(hashKey('ab12'))
  expect(hashKey('4sGj')).not.toBe(hashKey('4sgj'))
})
