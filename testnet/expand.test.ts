import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'
import { describe, expect, test } from 'vitest'
import { testnetKind } from '../api/check/testnet.ts'
import { type Genesis, genesisSchema } from '../api/configs/node-config.ts'
import { parseDocuments } from '../api/parsing/parse.ts'
import { FUNDED_RUN_ACCOUNTS } from '../api/testnet/testnet.ts'
import { testnetText } from '../test/fixtures/api/testnet-cases.ts'
import { DEFAULT_REGION, expand } from './expand.ts'
import { publicKey } from './identity.ts'

const expanded = (spec: Record<string, unknown> = {}, name = 'demo', genesis?: Genesis) =>
  expand(parseDocuments(testnetText(spec, { metadata: { name } }), 'demo.yaml', [testnetKind])[0]!.value, genesis)
const nodeOf = (result: ReturnType<typeof expand>, name: string) =>
  result.nodes.find(node => node.name === name) ??
  expect.fail(`no node ${name} among ${result.nodes.map(node => node.name)}`)

const boot = { name: 'boot', role: 'bootstrap', count: 2 }
const miners = { name: 'miner', role: 'miner', count: 3 }
const load = { name: 'load', role: 'load', count: 2 }
const everything = {
  seed: 42,
  network: {
    regions: [{ name: 'tokyo' }, { name: 'paris' }, { name: 'sydney' }],
    topology: { shape: 'random', degree: 3 },
  },
  load: { rate: 15, accounts: 3 },
  groups: [boot, miners, load],
}

test('the same seed gives the same bytes on every machine', () => {
  // A change of this digest means that identities, genesis or topology of every existing testnet change, which needs a new
  // version.
  const {
    joinedAfterGenesis: _none,
    links: _,
    protocol: _own,
    promises: _its,
    load: _load,
    ...rest
  } = expanded(everything)
  // The digest is from when one field had another name.
  const digest = bytesToHex(sha256(utf8ToBytes(JSON.stringify(rest).replace('runAccounts', 'canaries'))))
  expect(digest).toBe('fb46b77885d77942d38363bb057762a07c7106ea723c8608a7e29fdc5c4f700d')
})

test('identities follow from the seed and the node, not from the name of the testnet or its other nodes', () => {
  const one = expanded({ seed: 'x', groups: [boot, miners] }, 'one')
  const two = expanded({ seed: 'x', groups: [miners, load, boot] }, 'two')
  expect(nodeOf(two, 'miner-1').keys).toEqual(nodeOf(one, 'miner-1').keys)
  expect(nodeOf(expanded({ seed: 'y' }), 'miner-1').keys).not.toEqual(nodeOf(one, 'miner-1').keys)
  expect(expanded({ seed: 7 }).nodes).toEqual(expanded({ seed: '7' }).nodes)
  expect(expanded({}, 'seven').seed).toBe('seven')
})

test('no key is used twice', () => {
  const { nodes, runAccounts } = expanded(everything)
  const seeds = [
    ...nodes.flatMap(({ keys, load: own }) => [keys.network, keys.validator, ...(own?.accounts ?? [])]),
    ...runAccounts.map(({ seed }) => seed),
  ].filter(seed => seed !== undefined)
  expect(seeds).toHaveLength(7 + 3 + 6 + FUNDED_RUN_ACCOUNTS)
  expect(new Set(seeds).size).toBe(seeds.length)
  expect(new Set(nodes.map(({ peerId }) => peerId)).size).toBe(nodes.length)
})

test('genesis has all miners as validators, and all accounts of load nodes and runs', () => {
  const { genesis, nodes, runAccounts } = expanded({
    ...everything,
    chain: {
      blockInterval: '1m30s',
      finality: { quorum: '3/4' },
      maxBlockBytes: '64KiB',
      genesis: { time: '2026-02-03T04:05:06Z', balance: 9, accounts: [{ address: 'ab'.repeat(32), balance: 5 }] },
    },
  })
  expect(genesisSchema.parse(genesis)).toEqual(genesis)
  expect(genesis).toMatchObject({
    chainId: 'demo',
    time: Date.UTC(2026, 1, 3, 4, 5, 6),
    blockIntervalMs: 90_000,
    quorum: { numerator: 3, denominator: 4 },
    maxBlockBytes: 65_536,
  })
  const miner = nodeOf({ nodes } as ReturnType<typeof expand>, 'miner-2')
  expect(genesis.validators).toHaveLength(3)
  expect(genesis.validators[2]).toEqual({ publicKey: publicKey(miner.keys.validator ?? ''), weight: 100 })
  const balances = new Map(genesis.accounts.map(({ address, balance }) => [address, balance]))
  expect(balances.get('ab'.repeat(32))).toBe(5)
  for (const { seed } of runAccounts) expect(balances.get(publicKey(seed))).toBe(9)
  for (const node of nodes) for (const seed of node.load?.accounts ?? []) expect(balances.get(publicKey(seed))).toBe(9)
  expect(balances.size).toBe(1 + 6 + FUNDED_RUN_ACCOUNTS)
})

test.each([
  ['gossipsub', undefined, undefined],
  ['kademlia', undefined, 'dag'],
  ['kademlia', 'chain', undefined],
])('with stack %s and consensus %s the genesis has %s', (stack, consensus, said) => {
  const { genesis } = expanded({ network: { stack }, chain: { ...(consensus && { consensus }) } })
  expect(genesis.consensus).toBe(said)
})

describe('settings', () => {
  test('built-in < testnet < group < override, field by field', () => {
    const result = expanded({
      defaults: { logLevel: 'warn', weight: 2 },
      network: { limits: { outbound: 3, inbound: 30 }, gossipsub: { heartbeat: '1s' } },
      groups: [
        boot,
        {
          ...miners,
          weight: 3,
          network: { limits: { outbound: 4 }, discovery: { dht: false } },
          overrides: [
            {
              index: 1,
              logLevel: 'debug',
              weight: 4,
              websocket: true,
              network: { limits: { outbound: 5 }, gossipsub: { dLazy: 1 } },
            },
          ],
        },
      ],
    })
    expect(nodeOf(result, 'boot-0')).toMatchObject({
      logLevel: 'warn',
      weight: 0,
      websocket: false,
      network: { limits: { outbound: 3, inbound: 30, perHost: 8 }, discovery: { dht: true } },
    })
    expect(nodeOf(result, 'miner-0')).toMatchObject({
      logLevel: 'warn',
      weight: 3,
      network: {
        limits: { outbound: 4, inbound: 30 },
        discovery: { dht: false, exchange: true },
        gossipsub: { heartbeatMs: 1_000, dLazy: 6 },
      },
    })
    expect(nodeOf(result, 'miner-1')).toMatchObject({
      logLevel: 'debug',
      weight: 4,
      websocket: true,
      network: { limits: { outbound: 5, inbound: 30 }, gossipsub: { heartbeatMs: 1_000, dLazy: 1 } },
    })
    expect(nodeOf(result, 'miner-2')).toEqual({
      ...nodeOf(result, 'miner-0'),
      name: 'miner-2',
      index: 2,
      keys: expect.anything(),
      peerId: expect.anything(),
      validator: expect.anything(),
    })
  })

  test('nodes without a region are spread over the regions in turn', () => {
    const regions = [{ name: 'tokyo' }, { name: 'paris' }]
    const result = expanded({
      network: { regions },
      groups: [boot, { ...miners, region: 'paris', overrides: [{ index: 2, region: 'tokyo' }] }],
    })
    expect(result.nodes.map(({ region }) => region)).toEqual(['tokyo', 'paris', 'paris', 'paris', 'tokyo'])
    expect(expanded().nodes.map(({ region }) => region)).toEqual(Array(4).fill(DEFAULT_REGION))
  })

  test('load nodes share the rate but no accounts', () => {
    const result = expanded(everything)
    expect(nodeOf(result, 'load-0').load).toMatchObject({ rate: 7.5, payloadBytes: 128 })
    expect(nodeOf(result, 'miner-0').load).toBeUndefined()
  })
})

test('with discovery all nodes dial the bootstrap nodes but not themselves; static topologies have no discovery', () => {
  const found = expanded({ groups: [boot, miners] })
  expect(nodeOf(found, 'boot-0').network).toMatchObject({
    bootstrap: ['boot-1'],
    static: [],
    discovery: { dht: true, exchange: true },
  })
  expect(nodeOf(found, 'miner-0').network.bootstrap).toEqual(['boot-0', 'boot-1'])
  const ring = expanded({ network: { topology: { shape: 'ring' } }, groups: [boot, miners] })
  expect(nodeOf(ring, 'miner-0').network).toMatchObject({
    bootstrap: [],
    static: ['boot-1', 'miner-1'],
    discovery: { dht: false, exchange: false },
    limits: { outbound: 0 },
  })
  const both = expanded({
    network: { topology: { shape: 'ring' }, discovery: { bootstrap: true }, limits: { outbound: 2 } },
    groups: [boot, miners],
  })
  expect(nodeOf(both, 'miner-0').network).toMatchObject({ bootstrap: ['boot-0', 'boot-1'], limits: { outbound: 2 } })
})

test('a group that joins later is in the genesis, and the others are connected without it', () => {
  const joins = { height: 100 }
  const late = { name: 'late', role: 'miner', joins }
  const found = expanded({ groups: [late, boot, miners] })
  expect(nodeOf(found, 'late-0')).toMatchObject({ weight: 100, joins, network: { bootstrap: ['boot-0', 'boot-1'] } })
  expect(nodeOf(found, 'miner-0')).not.toHaveProperty('joins')
  expect(found.genesis.validators).toHaveLength(4)
  const phone = { name: 'phone', role: 'light' }
  const star = expanded({ network: { topology: { shape: 'star' } }, groups: [late, boot, miners, phone] })
  expect(nodeOf(star, 'boot-0').network.static).toHaveLength(5)
  expect(nodeOf(star, 'phone-0').network.static).toEqual(['boot-0', 'boot-1'])
})

// Seed 121 of the campaign: each block and vote reached three of seven nodes, and the others only by sync.
test.each([
  ['casper', { infectionTarget: 40 }, { infectionTarget: 3 }],
  ['kademlia', { relayFactor: 40 }, { relayFactor: 5 }],
])('with the stack %s the hub of a star offers each item to all its peers', (stack, hub, other) => {
  const star = expanded({ network: { stack, topology: { shape: 'star' } }, groups: [{ ...miners, count: 41 }] })
  expect(nodeOf(star, 'miner-0').network).toMatchObject({ [stack]: hub })
  expect(nodeOf(star, 'miner-1').network).toMatchObject({ [stack]: other })
})

describe('a given genesis', () => {
  const first = expanded({ seed: 's', groups: [boot, miners, load] })
  const later = (groups: object[], spec: object = {}) => expanded({ seed: 's', groups, ...spec }, 'demo', first.genesis)

  test('is kept when the document changes, with the weights of its members', () => {
    const scaled = later([boot, { ...miners, count: 5 }, { ...load, count: 3 }])
    expect(scaled.genesis).toBe(first.genesis)
    expect(later([boot, miners, load])).toEqual(first)
    for (const name of ['miner-0', 'miner-2', 'load-0', 'load-1'])
      expect(nodeOf(scaled, name), name).toEqual(nodeOf(first, name))
  })

  test('gives later miners no weight and later load nodes no funds', () => {
    const scaled = later([boot, { ...miners, count: 4 }, load, { name: 'extra', role: 'load' }])
    expect(scaled.joinedAfterGenesis).toEqual(['miner-3', 'extra-0'])
    expect(first.joinedAfterGenesis).toEqual([])
    const miner = nodeOf(scaled, 'miner-3')
    expect(miner).toMatchObject({ role: 'miner', weight: 0 })
    expect(miner).not.toHaveProperty('validator')
    expect(miner.keys).not.toHaveProperty('validator')
    expect(nodeOf(scaled, 'extra-0')).not.toHaveProperty('load')
  })

  test('determines the weights', () => {
    const scaled = later([boot, { ...miners, weight: 7 }, load])
    expect(nodeOf(scaled, 'miner-1').weight).toBe(100)
  })

  test('still contains a node that was removed and comes back', () => {
    const smaller = later([boot, { ...miners, count: 1 }, { ...load, count: 1 }])
    expect(smaller.joinedAfterGenesis).toEqual([])
    expect(nodeOf(smaller, 'load-0').load?.rate).toBe(10)
    expect(nodeOf(later([boot, miners, load]), 'miner-2').weight).toBe(100)
  })
})

test('a node keeps the word that its group uses for its role, and both words give it weight', () => {
  const { nodes, genesis } = expanded({ groups: [boot, miners, { name: 'val', role: 'validator' }] })
  expect(nodes.slice(-2).map(({ role }) => role)).toEqual(['miner', 'validator'])
  expect(genesis.validators).toHaveLength(4)
})
