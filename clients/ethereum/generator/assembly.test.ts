import { expect, test } from 'vitest'
import { assemble } from './assembly.ts'

test.each([
  ['', '0x'],
  ['0xAB01 0x00*3', '0xab01000000'],
  ['0 255 256 SSTORE', '0x600060ff61010055'],
  ['PUSH2 0x0001 DUP16 SWAP1', '0x6100018f90'],
  ['@end JUMP end: @end', '0x610004565b610004'],
  ['[ a: @a ] 0 RETURN', '0x60048061000d6000396000f3005b610000'],
])('assembles "%s"', (text, bytes) => {
  expect(assemble(text)).toBe(bytes)
})

test.each([
  ['ADD sub', '"sub", which is no instruction'],
  ['0x123', 'whole bytes'],
  [String(2n ** 256n), 'above 256 bits'],
  ['a: [ @a ]', 'no "a:" within the same brackets'],
  ['[ STOP', 'lacks a "]"'],
  ['STOP ]', 'lacks a "["'],
  ['0x00*999999999999', 'more than 262144 bytes'],
  ['0x00*200000 0x00*200000', 'more than 262144 bytes'],
  ['0x00*70000 a: @a', 'beyond byte 65535'],
  ['[ '.repeat(20), 'levels of brackets'],
])('refuses "%s"', (text, problem) => {
  expect(() => assemble(text)).toThrow(problem)
})
