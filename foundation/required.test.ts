import { expect, test } from 'vitest'
import { required } from './required.ts'

test.each([0, '', false, Number.NaN])('returns %j, which is falsy but present', value => {
  expect(required(value, 'the value')).toBe(value)
})

test('names what is missing, and its key', () => {
  expect(() => required(null, 'the first block')).toThrow('the first block is missing, which is a bug in Trellis')
  expect(() => required(undefined, 'the block at height', 0)).toThrow('the block at height 0 is missing')
})
