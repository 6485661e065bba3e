import { describe, expect, test } from 'vitest'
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

describe('a file in `client.files`', () => {
  const exec = { command: ['client', '{host}', '{port.p2p}', '{peers}'], status: ['cat', 'status.json'] }
  const chain = { protocol: 'exec', promises: { blocks: 'slots', finality: 'none' } }
  const differenceOf = (path: string, earlier: unknown, now: unknown, settingsFiles?: string[]) => {
    const [a, b] = [now, earlier].map(content =>
      testnetOf({ chain, ...withClient({ exec, settingsFiles, files: content ? { [path]: content } : {} }) }),
    )
    return chainDifference(a!, b!)
  }

  test.each<[string, earlier: unknown, now: unknown]>([
    ['chainspec.txt', 'chain 1', 'chain 2'],
    ['added.txt', undefined, 'chain 2'],
    ['removed.txt', 'chain 1', undefined],
    ['config.yaml', 'SECONDS_PER_SLOT: 12\nlogLevel: info', 'SECONDS_PER_SLOT: 6\nlogLevel: info'],
    ['rules.toml', '[rpc]\nport = 1\n[core]\nreward = 1', '[rpc]\nport = 1\n[core]\nreward = 2'],
    ['node.toml', '[p2p]\nnetwork_id = 1', '[p2p]\nnetwork_id = 2'],
    ['spec.json', '{ "supply": 1000000000000000000000 }', '{ "supply": 1000000000000000000001 }'],
    ['fields.json', { gas: { log: 375 } }, { gas: { log: 376 } }],
  ])('keeps the data from being used if %s changes what may be the chain', (path, earlier, now) => {
    expect(differenceOf(path, earlier, now)).toBe(`the file ${path}`)
  })

  test.each<[string, earlier: unknown, now: unknown]>([
    [
      'node.toml',
      'id = 1\nlog_level = "info"\nport = {port.p2p}',
      '# new\nid = 1\nlog_level = "debug"\nport = {port.p2p}',
    ],
    ['node.ini', '[core]\nid=1', '[core]\nid=1\n[rpc]\nthreads=4'],
    ['node.yaml', 'log:\n  level: info\nid: 1', 'log:\n  level: debug\nid: 1'],
    ['node.json', '{ "id": 1, "logLevel": "info" }', '{ "logLevel": "debug", "id": 1 }'],
    ['added.conf', undefined, 'verbosity=5'],
    ['start.sh', 'exec a', 'exec b'],
    ['jwt.hex', 'aa', 'bb'],
  ])('may change in %s, where it concerns only the node', (path, earlier, now) => {
    expect(differenceOf(path, earlier, now)).toBeUndefined()
  })

  test('counts only if it is among the `settingsFiles`, where the client has some', () => {
    expect(differenceOf('tuning.txt', 'a', 'b', ['spec.txt'])).toBeUndefined()
    expect(differenceOf('spec.txt', 'a', 'b', ['spec.txt'])).toBe('the file spec.txt')
  })
})
