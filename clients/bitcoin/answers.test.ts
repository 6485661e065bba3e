import { expect, test } from 'vitest'
import { bitcoinAnswers } from './answers.ts'

const unasked = () => Promise.reject(new Error('comparing an answer needs no request'))
const { partsOf } = bitcoinAnswers({ ask: unasked, best: unasked })

test.each([
  ['in the chain of its node', { blockhash: 'b1', confirmations: 3, time: 5 }, ['b1']],
  ['in a block that was reverted', { blockhash: 'b1', confirmations: 0 }, []],
  ['in a block that only the index has kept through a crash', { blockhash: 'b1' }, []],
  ['in the mempool', {}, []],
])('a transaction %s is compared in the blocks that count', (_, fields, blocks) => {
  const parts = partsOf!({ method: 'getrawtransaction', params: ['t1', 1] }, { txid: 't1', ...fields }, 9)
  expect(parts.map(({ hash }) => hash)).toEqual(blocks)
})
