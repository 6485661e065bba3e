import { expect, test } from 'vitest'
import { testnetKind } from '../api/check/testnet.ts'
import { parseDocuments } from '../api/parsing/parse.ts'
import { testnetText } from '../test/fixtures/api/testnet-cases.ts'
import { chainDifference, GENESIS_FILE_ANNOTATION } from './same-chain.ts'

const validators = { name: 'a', role: 'miner', count: 2 }
const testnetOf = (spec: object) =>
  parseDocuments(testnetText({ groups: [validators], network: { topology: { shape: 'full' } }, ...spec }), 'net.yaml', [
    testnetKind,
  ])[0]!.value
const withClient = (client: object) => ({ groups: [{ ...validators, client }] })
const cometbft = { protocol: 'cometbft' }
const cosmos = { protocol: 'cosmos' }
const withSetup = (...words: string[]) => withClient({ exec: { setup: [words] } })

test.each<[string, chain: object, earlier: object, now: object]>([
  ['another program', cosmos, {}, withClient({ command: './next', args: ['--trace'], env: { A: '1' } })],
  ['another configuration', cosmos, {}, withClient({ files: { 'config/app.toml': { pruning: 'nothing' } } })],
  ['another rate of the load', cosmos, { load: { rate: 1 } }, { load: { rate: 9, payload: '9B' } }],
  ['a load that needs no accounts', cometbft, {}, { load: { rate: 9 } }],
  ['a block interval that is not in the genesis', cosmos, {}, { chain: { ...cosmos, blockInterval: '3s' } }],
  ['a further node', cosmos, {}, { groups: [{ name: 'b', role: 'full' }, validators] }],
  ['the same setup from another folder', cosmos, withSetup('./make.sh'), withSetup('../old/make.sh')],
  ['other resources', {}, {}, { ttl: '1h', defaults: { resources: { limits: { memory: '1Gi' } } } }],
])('the data fit a testnet with %s', (_, chain, earlier, now) => {
  expect(chainDifference(testnetOf({ chain, ...now }), testnetOf({ chain, ...earlier }))).toBeUndefined()
})

test.each<[string, chain: object, now: object]>([
  ['the validators', cometbft, { groups: [{ ...validators, count: 3 }] }],
  ['the seed', cometbft, { seed: 'other' }],
  ['the protocol', cometbft, { chain: cosmos }],
  ['the block interval', {}, { chain: { blockInterval: '3s' } }],
  ['the rules in `spec.chain`', cosmos, { chain: { ...cosmos, cosmos: { stake: '7' } } }],
  ['the funded accounts', cosmos, { load: { rate: 9 } }],
  ['the genesis in `client.files`', cosmos, withClient({ files: { 'config/genesis.json': { initial_height: '9' } } })],
  ['the genesis file', cometbft, { groups: [{ ...validators, sync: 'snapshot' }] }],
  ['the commands of `exec.setup`', cosmos, withSetup('./make.sh')],
])('the data do not fit a testnet that differs in %s', (words, chain, now) => {
  expect(chainDifference(testnetOf({ chain, ...now }), testnetOf({ chain }))).toContain(words)
})

test('an export counts by its content, and not at all when its file is gone', () => {
  const exported = (genesisFile: string, hash?: string) => {
    const testnet = testnetOf({ chain: { ...cosmos, cosmos: { genesisFile } } })
    if (hash) testnet.metadata.annotations = { [GENESIS_FILE_ANNOTATION]: hash }
    return testnet
  }
  const earlier = exported('./a.json', '1')
  expect(chainDifference(exported('./b.json', '1'), earlier)).toBeUndefined()
  expect(chainDifference(exported('./a.json'), earlier)).toBeUndefined()
  expect(chainDifference(exported('./a.json', '2'), earlier)).toBe('the content of `genesisFile`')
  expect(chainDifference(testnetOf({ chain: cosmos }), earlier)).toBe('the rules in `spec.chain`')
})
