// Clients of other projects whose validators join later.
import { expect, test } from 'vitest'
import { testnetKind } from '../api/check/testnet.ts'
import { parseDocuments } from '../api/parse.ts'
import { testnetText } from '../test/fixtures/api/testnet-cases.ts'
import { blockIntervalSource } from './promises.ts'

/** Returns a chain with a majority and three validators, which so many nodes of a role join later. */
function joinedBy(count: number, role = 'validator', fields: object = { finality: { quorum: '1/2' } }) {
  const client = { exec: { command: ['chaind'], status: ['status'] } }
  const chain = { protocol: 'exec', blockInterval: '1s', ...fields }
  const groups = [
    { name: 'first', role: 'validator', count: 3, client },
    { name: 'late', role, count, client, joins: { height: 5 } },
  ]
  return parseDocuments(testnetText({ chain, groups }), 'net.yaml', [testnetKind])[0]!.value
}

test('half of the weight is no majority that could begin the chain', () => {
  expect(() => joinedBy(3)).toThrow('which is no majority')
})

test('exactly the quorum can begin a chain, unless its finality is instant', () => {
  const finality = { quorum: '3/4' }
  expect(() => joinedBy(1, 'validator', { finality })).not.toThrow()
  expect(() => joinedBy(1, 'validator', { finality, promises: { finality: 'instant' } })).toThrow(
    'not more than the quorum of 3/4',
  )
})

test('so two of three validators of CometBFT cannot', () => {
  const groups = [
    { name: 'first', role: 'validator', count: 2 },
    { name: 'late', role: 'validator', joins: { height: 5 } },
  ]
  const text = testnetText({ chain: { protocol: 'cometbft' }, groups })
  expect(() => parseDocuments(text, 'net.yaml', [testnetKind])).toThrow('not more than the quorum of 2/3')
})

test('a declared interval is compared only with a chain that has all of its validators', () => {
  expect(blockIntervalSource(joinedBy(2, 'full'))).toBe('file')
  expect(blockIntervalSource(joinedBy(2))).toBeUndefined()
})
