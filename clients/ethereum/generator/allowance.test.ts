import { expect, test } from 'vitest'
import { GasAllowance } from './allowance.ts'

const block = { blockGas: 8_100_000 }

test.each([
  ['a quarter of the block before any receipt', 200_000, undefined, 10],
  ['a quarter if they use all their gas', 200_000, 200_000, 10],
  ['twice as many if they use half', 200_000, 100_000, 20],
  ['limits of three quarters at most', 200_000, 1_000, 30],
  ['one that is larger than the share', 4_000_000, undefined, 1],
])('takes at one height %s', (_, limit, used, expected) => {
  const allowance = new GasAllowance()
  allowance.reserve(block.blockGas)
  if (used !== undefined) allowance.noteReceipt(limit, used)
  allowance.beginHeight()
  let taken = 0
  for (; allowance.hasRoomFor(limit, block); taken++) allowance.reserve(limit)
  expect(taken).toBe(expected)
})
