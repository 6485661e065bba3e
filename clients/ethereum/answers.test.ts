import { expect, test } from 'vitest'
import { ethereumAnswers } from './answers.ts'

const hash = `0x${'ab'.repeat(32)}`
const { partsOf } = ethereumAnswers({ url: 'http://127.0.0.1:1' })
const partsAt = (method: string, params: unknown[], result: unknown) =>
  partsOf!({ method, params }, result, 10).map(part => [part.name, part.hash ?? part.height])
const block = (number: string) => ({ hash, number, transactions: [] })

test.each<[string, string, unknown[], unknown, unknown[]]>([
  ['the newest state names no block', 'eth_getBalance', ['0x1', 'latest'], '0x5', []],
  ['a past one does', 'eth_getBalance', ['0x1', '0x7'], '0x5', [['the balance of 0x1', 7]]],
  ['the head may lack its body', 'eth_getBlockByNumber', ['latest', false], block('0xa'), []],
  ['the genesis may change at a restart', 'eth_getBlockByNumber', ['finalized', false], block('0x0'), []],
  ['a pending transaction has no block', 'eth_getTransactionByHash', ['0x1'], { blockHash: null }, []],
  ['nor has an early receipt', 'eth_getTransactionReceipt', ['0x1'], { blockHash: `0x${'0'.repeat(64)}` }, []],
  [
    'the receipts of a height belong to it, whatever block they name',
    'eth_getBlockReceipts',
    ['0x7'],
    [{ transactionHash: '0x1', blockHash: hash }],
    [
      ['the list of receipts', 7],
      ['the receipt of 0x1', 7],
    ],
  ],
  [
    'a range of logs says nothing about the blocks that it has none of',
    'eth_getLogs',
    [{ address: '0x1', fromBlock: '0x5', toBlock: '0x9' }],
    [{ blockNumber: '0x6' }],
    [['the logs of 0x1', 6]],
  ],
])('%s', (_, method, params, result, expected) => {
  expect(partsAt(method, params, result)).toEqual(expected)
})

test('a receipt without a field that every client has gives null for it', () => {
  const [part] = partsOf!({ method: 'eth_getTransactionReceipt', params: ['0x1'] }, { blockHash: hash }, 10)
  expect(part!.value).toMatchObject({ logs: null, gasUsed: null })
})
