import { Transaction } from 'bitcoinjs-lib'
import { expect, test } from 'vitest'
import { CANARY_ACCOUNTS } from '../../../api/testnet.ts'
import { canaryTransaction, makeBlock, markOf, startingBlocks } from './blocks.ts'

test('a block contains its producer and its time, to the millisecond', () => {
  const blocks = startingBlocks()
  const newest = blocks.at(-1)!
  const mark = { producer: 'ab'.repeat(32), madeAt: 1_700_000_000_123 }
  const template = { previous: newest.getId(), height: 102, version: newest.version, bits: newest.bits }
  const block = makeBlock({ ...template, seconds: 1_700_000_000, transactions: [] }, mark)
  expect(markOf(block)).toEqual(mark)
  expect(block.checkProofOfWork()).toBe(true)
  expect(markOf(newest)).toBeUndefined()
})

test('no two canaries of a run or of the next one spend the same output', () => {
  const outputs = [0, 10_000].flatMap(runAt =>
    Array.from(
      { length: CANARY_ACCOUNTS },
      (_, index) => Transaction.fromBuffer(canaryTransaction(runAt, index)).ins[0]!.index,
    ),
  )
  expect(new Set(outputs).size).toBe(2 * CANARY_ACCOUNTS)
})
