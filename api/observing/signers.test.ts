import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { hasSignatureOf, unsignedField } from './signers.ts'

test('says of each validator what the list of keys says', async () => {
  await fc.assert(
    fc.property(fc.array(fc.boolean(), { minLength: 1, maxLength: 90, size: 'max' }), signed => {
      const positions = new Map(signed.map((_, at) => [`key${at}`, at]))
      const field = unsignedField(
        [...positions.keys()].filter((_, at) => !signed[at]),
        positions,
      )
      expect('unsignedBits' in field).toBe(signed.length > 32)
      expect(
        [...positions].map(([validator, validatorIndex]) => hasSignatureOf(field, { validator, validatorIndex })),
      ).toEqual(signed)
    }),
  )
})

test('lists keys when one is not in the genesis, and knows nothing without a report', () => {
  const positions = new Map(Array.from({ length: 40 }, (_, at) => [`key${at}`, at]))
  expect(unsignedField(['key1', 'new'], positions)).toEqual({ unsigned: ['key1', 'new'] })
  expect(hasSignatureOf(unsignedField(['key1'], positions), { validator: 'new' })).toBe(true)
  expect(hasSignatureOf({}, { validator: 'key1', validatorIndex: 1 })).toBeUndefined()
  expect(hasSignatureOf({ unsignedBits: '0' }, { validator: 'key9', validatorIndex: 9 })).toBeUndefined()
})
