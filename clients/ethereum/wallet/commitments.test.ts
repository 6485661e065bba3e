// The tests with geth in test/clients/ check whole blocks. These are the cases that its blocks do not have.

import { keccak256, serializeTransaction, type TransactionSerializable, zeroAddress, zeroHash } from 'viem'
import { expect, test } from 'vitest'
import { ethereumCommitments } from './commitments.ts'

const address = `0x${'0a'.repeat(20)}` as const
const signature = { r: '0x0123', s: '0x45', yParity: 1 } as const
const common = { chainId: 7, nonce: 0, gas: 50_000n, to: address, value: 0n, data: '0x0001' } as const
const accessList = [{ address, storageKeys: [zeroHash] }]
const withTip = { ...common, accessList, maxFeePerGas: 9n, maxPriorityFeePerGas: 2n }

test.each<[number, TransactionSerializable]>([
  [0, { ...common, to: null, gasPrice: 9n }],
  [1, { ...common, accessList, gasPrice: 9n }],
  [2, withTip],
  [3, { ...withTip, maxFeePerBlobGas: 3n, blobVersionedHashes: [`0x01${'0'.repeat(62)}`] }],
  [4, { ...withTip, authorizationList: [{ chainId: 7, address, nonce: 1, ...signature }] }],
])('hashes a transaction of type %i as viem does', (type, fields) => {
  const v = type === 0 ? 50n : 1n
  const hash = keccak256(serializeTransaction(fields, type === 0 ? { ...signature, v } : signature))
  const transactions = [{ ...fields, ...signature, type, v, input: fields.data, hash }]
  expect(ethereumCommitments({ transactions }, transactions, undefined).computed).toEqual({ 'transactions.hash': hash })
})

const transfer = {
  ...withTip,
  ...signature,
  type: '0x2',
  input: common.data,
  hash: keccak256(serializeTransaction(withTip, signature)),
}
const header = { hash: zeroHash, transactionsRoot: zeroHash, gasUsed: '0x5' }

test.each([
  ['an unknown type', { ...transfer, type: '0x7e' }],
  ['a hash that does not follow from its fields', { ...transfer, r: '0x1' }],
  ['a missing field', { ...transfer, gas: undefined }],
])('computes no root over a foreign transaction with %s', (_, other) => {
  const fieldsOf = (...transactions: (typeof other)[]) =>
    Object.keys(ethereumCommitments({ ...header, transactions }, [], undefined).computed)
  expect(fieldsOf(transfer, transfer)).toContain('transactionsRoot')
  expect(fieldsOf(transfer, other)).not.toContain('transactionsRoot')
})

test('allows more bits and more gas than the receipts explain in a block with a hash of its own kind', () => {
  const receipts = [{ gasUsed: '0x1', logs: [{ address: zeroAddress, topics: [] }] }]
  const withBloom = (logsBloom: string) =>
    ethereumCommitments({ ...header, logsBloom, transactions: [transfer] }, [], receipts)
  const full = withBloom(`0x${'ff'.repeat(256)}`)
  expect(full.computed.logsBloom).toBe(full.claimed.logsBloom)
  expect(full.computed).not.toHaveProperty('gasUsed')
  expect(withBloom('0x00')).toMatchObject({
    claimed: { logsBloom: '0 bits set' },
    computed: { logsBloom: '3 bits set' },
  })
})
