// What a chain promises by its settings, and clients of other projects whose validators join later.
import { expect, test } from 'vitest'
import { testnetKind } from '../../api/check/testnet.ts'
import { parseDocuments } from '../../api/parsing/parse.ts'
import { testnetText } from '../../test/fixtures/api/testnet-cases.ts'
import { blockIntervalSource, chainPromises } from './promises.ts'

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

/** Returns the promises of a chain with validators and a full node that has these fields. */
function promisesOf(chain: object, full: object = {}) {
  const groups = [
    { name: 'first', role: 'validator', count: 3 },
    { name: 'other', role: 'full', ...full },
  ]
  const network = { topology: { shape: 'full' } }
  return chainPromises(parseDocuments(testnetText({ chain, groups, network }), 'net.yaml', [testnetKind])[0]!.value)
}
const cometbft = { protocol: 'cometbft' }
const configured = (config: unknown) => ({ client: { files: { 'config/config.toml': config } } })

test.each<[string, boolean, object, object]>([
  ["Trellis' own chain", false, {}, {}],
  ['a chain with a snapshot', true, {}, { sync: 'snapshot' }],
  ['CometBFT', false, cometbft, {}],
  ['CometBFT with state sync', true, cometbft, configured({ statesync: { enable: true } })],
  ['CometBFT with state sync in a text', true, cometbft, configured('[statesync]\nenable = true')],
  ['CometBFT with another switch', false, cometbft, configured('[statesync]\nenable = false\n[x]\nenable = true')],
  ['CometBFT without state sync', false, cometbft, configured({ statesync: { enable: false } })],
  ['btcd that keeps all', false, { protocol: 'bitcoin' }, { client: { args: ['--prune=0'] } }],
  ['btcd that prunes', true, { protocol: 'bitcoin' }, { client: { args: ['--prune', '1536'] } }],
  ['a chain that denies it', false, { ...cometbft, promises: { prunes: false } }, configured('min-retain-blocks = 9')],
])('%s may lack old blocks: %s', (_, prunes, chain, full) => {
  expect(promisesOf(chain, full).prunes).toBe(prunes)
})

test("Trellis' own chain takes only the promises of time", () => {
  const promises = { blockWithin: '30s', respondsWithin: '2s' }
  expect(promisesOf({ promises })).toMatchObject(promises)
  expect(() => promisesOf({ promises: { ...promises, prunes: true } })).toThrow('promises.prunes: does not apply')
})

test('the words of a halt must be a regular expression', () => {
  expect(promisesOf({ ...cometbft, promises: { haltMessage: 'stop(ped)?' } }).haltMessage).toBe('stop(ped)?')
  expect(() => promisesOf({ ...cometbft, promises: { haltMessage: 'stop(' } })).toThrow('is not a regular expression')
})
