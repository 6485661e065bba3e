import { expect, test } from 'vitest'
import { type LookupItem, lookUp } from './lookup.ts'

const id = 'a'.repeat(64)
const header = { height: 7, parents: [], timestamp: 0, producer: id, canonical: true, finalized: false }
const block = (hash: string): LookupItem => ({ kind: 'block', hash, ...header, transactions: [] })
const account = (balance: number): LookupItem => ({
  kind: 'account',
  address: id,
  balance,
  nonce: 0,
  head: { hash: id, height: 7 },
})
const verified = (item: LookupItem) => ({ item, reportedBy: null })
const reported = (item: LookupItem) => ({ item, reportedBy: 'node' })

test.each([
  ['a proof overrules a report', id, account(5), account(9), [verified(account(5))]],
  ['so does a proof of absence', id, account(0), account(9), [verified(account(0))]],
  ['without a proof the node is named', `0x${id}`, undefined, account(9), [reported(account(9))]],
  [
    'a block of an abandoned branch is not taken for an empty account',
    id,
    account(0),
    block(id),
    [reported(block(id))],
  ],
  ['a height gives the block of each chain', '7', block('1'), block('2'), [verified(block('1')), reported(block('2'))]],
  ['and each block once', '7', block('1'), block('1'), [verified(block('1'))]],
])('%s', async (_name, query, proof, report, results) => {
  const read = async (_node: string, path: string) => ({
    status: path.includes(report.kind) ? 200 : 404,
    text: JSON.stringify(report),
  })
  expect(await lookUp(query, { nodes: ['node'], prove: async () => proof, read })).toEqual(results)
})

test('a malformed answer is an error, not an absence', async () => {
  const read = async () => ({ status: 200, text: '{"hash":{}}' })
  await expect(lookUp('7', { nodes: ['node'], prove: async () => undefined, read })).rejects.toThrow(
    'is not a valid block',
  )
})
