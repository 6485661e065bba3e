import { expect, test } from 'vitest'
import { compareExecutions, type ExecutionAtNode } from './disagreement.ts'

const result = (id: string, gas = '5', more = {}) => ({ id, fields: { code: '0', gas, ...more } })
const executed = (node: string, fields: Partial<ExecutionAtNode> = {}): ExecutionAtNode => ({
  node,
  hash: 'block',
  height: 7,
  root: 'root',
  stores: { acc: '1', bank: '2' },
  transactions: [result('first'), result('second'), result('third')],
  fields: { minted: '9' },
  ...fields,
})
const withOdd = (fields: Partial<ExecutionAtNode>) =>
  compareExecutions([executed('odd', fields), executed('a'), executed('b')])

test.each<[string, Partial<ExecutionAtNode>]>([
  ['has the same', {}],
  ['has another block at that height', { hash: 'other', root: 'other' }],
  ['has discarded its results', { transactions: undefined, fields: undefined }],
  ['has pruned that state', { stores: undefined }],
])('a node that %s agrees', (_, fields) => {
  expect(withOdd(fields)).toBeUndefined()
})

test('names the first transaction that differs and its first field, with the largest side first', () => {
  const transactions = [result('first'), result('second', '6', { event: 'x' }), result('third', '7')]
  expect(withOdd({ transactions })).toMatchObject({
    height: 7,
    sides: [
      { nodes: ['a', 'b'], value: '5' },
      { nodes: ['odd'], value: '6' },
    ],
    transactions: ['first', 'second', 'third'],
    transaction: 'second',
    field: 'gas',
    stores: [],
  })
})

test.each<[string, Partial<ExecutionAtNode>, object]>([
  [
    'a field that the others lack',
    { transactions: [result('first', '5', { event: 'x' }), result('second'), result('third')] },
    { transaction: 'first', field: 'event', sides: [{ value: undefined }, { value: 'x' }] },
  ],
  ['another event of the block', { fields: { minted: '8' } }, { transaction: undefined, field: 'minted' }],
  [
    'only another state',
    { root: 'other', stores: { acc: '1', bank: '3', fresh: '4' } },
    { transaction: undefined, field: undefined, hasResults: true, stores: ['bank', 'fresh'] },
  ],
  [
    'refused the block, and tells nothing else',
    { isRefused: true, root: undefined, stores: undefined, transactions: undefined, fields: undefined },
    { hasResults: false, field: undefined, transactions: ['first', 'second', 'third'] },
  ],
])('describes a node that has %s', (_, fields, expected) => {
  expect(withOdd(fields)).toMatchObject(expected)
})
