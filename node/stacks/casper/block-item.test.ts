import { expect, test } from 'vitest'
import {
  type Block,
  bodyRoot,
  decodeBlock,
  encodeTransaction,
  type SignedTransaction,
  toHex,
  transactionId,
} from '../../chain/index.ts'
import { BlockAssembly, decodeBlockItem, encodeBlockItem } from './block-item.ts'

const genesis = new Uint8Array(32).fill(7)
const bytes = (length: number, value: number) => new Uint8Array(length).fill(value)
const transaction = (nonce: number, signature = 1): SignedTransaction => ({
  message: { sender: bytes(32, 1), recipient: bytes(32, 2), amount: 5, fee: 1, nonce, payload: bytes(nonce, 3) },
  signature: bytes(64, signature),
})
const transactions = [0, 1, 2, 3].map(nonce => transaction(nonce))
const block: Block = {
  header: {
    message: {
      parents: [bytes(32, 4)],
      height: 9,
      timestamp: 1_000,
      producer: bytes(32, 5),
      difficulty: 100,
      ticket: bytes(64, 6),
      stateRoot: bytes(32, 8),
      bodyRoot: bodyRoot(transactions, genesis),
    },
    signature: bytes(64, 9),
  },
  transactions,
}
const content = encodeBlockItem(block, genesis)
const pool = (own: readonly SignedTransaction[]) => (id: string) => own.find(it => transactionId(it, genesis) === id)
const assemble = (own: readonly SignedTransaction[]) => new BlockAssembly(decodeBlockItem(content), genesis, pool(own))

test('a node that has the transactions needs only the item', () => {
  const assembly = assemble(transactions)
  expect(assembly.missing).toEqual([])
  expect(decodeBlock(assembly.finish()!)).toEqual(block)
})

test('a missing transaction is only accepted at its own place', () => {
  const assembly = assemble([transactions[1]!, transactions[3]!])
  expect(assembly.missing).toEqual([0, 2])
  expect(assembly.fill(0, encodeTransaction(transactions[2]!))).toBe(false)
  expect(assembly.fill(0, bytes(10, 0))).toBe(false)
  expect(assembly.fill(0, encodeTransaction(transactions[0]!))).toBe(true)
  expect(assembly.fill(2, encodeTransaction(transactions[2]!))).toBe(true)
  expect(decodeBlock(assembly.finish()!)).toEqual(block)
})

test('a pooled transaction with another signature does not complete the block', () => {
  const assembly = assemble([transaction(0, 2), ...transactions.slice(1)])
  expect(assembly.missing).toEqual([])
  expect(assembly.finish()).toBeUndefined()
  assembly.clear()
  for (const [place, signed] of transactions.entries())
    expect(assembly.fill(place, encodeTransaction(signed))).toBe(true)
  expect(decodeBlock(assembly.finish()!)).toEqual(block)
})

test('invalid items are refused', () => {
  for (const wrong of [bytes(0, 0), bytes(40, 1), content.subarray(0, -1), Buffer.concat([content, bytes(1, 0)])])
    expect(() => decodeBlockItem(wrong)).toThrow()
  expect(toHex(decodeBlockItem(content).header.signature)).toBe('09'.repeat(64))
})
