import { readFileSync } from 'node:fs'
import { generateKeyPairFromSeed } from '@libp2p/crypto/keys'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { multiaddr } from '@multiformats/multiaddr'
import { hexToBytes } from '@noble/hashes/utils.js'
import { describe, expect, test } from 'vitest'
import { parseResources } from '../../chaos/experiment/resources.ts'
import { standingLinks } from '../../runtime/links/standing.ts'
import { expand } from '../expand.ts'
import type { ExpandedTestnet } from '../spec.ts'
import { type NodeAddresses, nodeConfigs } from './node-config.ts'

const folder = new URL('../../examples/', import.meta.url)
function testnet(file: string): ExpandedTestnet {
  const [document] = parseResources(readFileSync(new URL(file, folder), 'utf8'), file)
  return document?.value.kind === 'Testnet' ? expand(document.value) : expect.fail(`${file} holds no Testnet`)
}

const ownHosts = ({ nodes }: ExpandedTestnet) =>
  new Map(
    nodes.map(({ name }, index): [string, NodeAddresses] => [
      name,
      { host: `127.20.0.${index + 1}`, p2p: 1_000, websocket: 1_001, http: 1_002, admin: 1_003 },
    ]),
  )
const configs = (expanded: ExpandedTestnet, addresses = ownHosts(expanded)) =>
  nodeConfigs(expanded, addresses, name => `/data/${name}`)

test('the quickstart has the configuration that its comment describes', () => {
  const expanded = testnet('quickstart.yaml')
  expect(expanded.nodes.map(({ name, region }) => [name, region])).toEqual([
    ['boot-0', 'east'],
    ['miner-0', 'east'],
    ['miner-1', 'west'],
    ['miner-2', 'east'],
    ['miner-3', 'west'],
    ['miner-4', 'east'],
    ['miner-5', 'west'],
    ['load-0', 'west'],
  ])
  expect(expanded.genesis).toMatchObject({ blockIntervalMs: 1_000, quorum: { numerator: 2, denominator: 3 } })
  const link = { drop: false, delayMs: 40, jitterMs: 2 }
  expect(expanded.links).toEqual([
    { from: 'east', to: 'west', link },
    { from: 'west', to: 'east', link },
  ])
})

test('the peer id is the one libp2p derives from the same seed', async () => {
  for (const { keys, peerId } of testnet('quickstart.yaml').nodes) {
    const key = await generateKeyPairFromSeed('Ed25519', hexToBytes(keys.network))
    expect(peerIdFromPrivateKey(key).toString()).toBe(peerId)
  }
})

describe('roster', () => {
  test('is the same for all nodes: their regions, and the links between these', () => {
    const expanded = testnet('three-regions.yaml')
    const [first, ...others] = configs(expanded)
    expect(first?.roster.map(({ name, region }) => [name, region])).toEqual(
      expanded.nodes.map(({ name, region }) => [name, region]),
    )
    const link = (delayMs: number) => ({ drop: false, delayMs, jitterMs: 1 })
    expect(first?.links).toContainEqual({ from: 'frankfurt', to: 'virginia', link: link(44) })
    expect(first?.links).toContainEqual({ from: 'virginia', to: 'frankfurt', link: link(47) })
    for (const { genesis, roster, links } of others) {
      expect(genesis).toBe(first?.genesis)
      expect(roster).toBe(first?.roster)
      expect(links).toBe(first?.links)
    }
  })

  test('has the hosts of nodes with IP addresses', () => {
    const expanded = testnet('quickstart.yaml')
    expect(configs(expanded)[0]?.roster[1]).toEqual({
      name: 'miner-0',
      peerId: expanded.nodes[1]?.peerId,
      region: 'east',
      host: '127.20.0.2',
    })
    const named = new Map([...ownHosts(expanded)].map(([name, at]) => [name, { ...at, host: `${name}.lab.svc` }]))
    expect(configs(expanded, named)[0]?.roster[1]).not.toHaveProperty('host')
  })

  test('without regions all links have the properties that the testnet sets', () => {
    const expanded = testnet('ordinary-lines.yaml')
    const link = { drop: false, delayMs: 100, jitterMs: 20, correlation: 0.25, loss: 0.005, rate: 250_000_000 }
    const named = new Map([...ownHosts(expanded)].map(([name, at]) => [name, { ...at, host: `${name}.lab.svc` }]))
    for (const config of [...configs(expanded), ...configs(expanded, named)]) {
      const [only, ...others] = standingLinks(config, config)
      expect(others).toEqual([])
      expect(only).toMatchObject({ direction: 'out', link })
      expect(only?.peers).toHaveLength(expanded.nodes.length - 1)
    }
  })

  test('does not exist when all links are open', () => {
    expect(configs(testnet('static-ring.yaml'))[0]).toMatchObject({ roster: [], links: [] })
  })
})

test('nodes listen for WebSocket connections and announce that only if the testnet says so', () => {
  const expanded = testnet('weights.yaml')
  const listening = configs(expanded).filter(({ listen }) => listen.websocket !== undefined)
  expect(listening.map(({ name }) => name)).toEqual(['miner-2'])
})

test('the limit per host admits all nodes that share a host', () => {
  const expanded = testnet('quickstart.yaml')
  const shared = new Map([...ownHosts(expanded)].map(([name, address]) => [name, { ...address, host: '127.0.0.1' }]))
  expect(configs(expanded, shared)[0]?.network.limits.perHost).toBe(8 * 8)
  expect(configs(expanded)[0]?.network.limits.perHost).toBe(8)
})

test.each([
  ['10.0.0.7', '/ip4/10.0.0.7/tcp/1000/p2p/'],
  ['fd00::7', '/ip6/fd00::7/tcp/1000/p2p/'],
  ['boot-0.quickstart', '/dns/boot-0.quickstart/tcp/1000/p2p/'],
])('a bootstrap node at %s is dialled at %s', (host, expected) => {
  const expanded = testnet('quickstart.yaml')
  const addresses = ownHosts(expanded).set('boot-0', { host, p2p: 1_000, http: 1_002, admin: 1_003 })
  const [address = ''] = configs(expanded, addresses)[1]?.network.bootstrap[0]?.addresses ?? []
  expect(address).toContain(expected)
  expect(multiaddr(address).toString()).toBe(address)
})

test('nodes with the same bootstrap peers share their list', () => {
  const [boot, miner, ...others] = configs(testnet('quickstart.yaml'))
  expect(boot?.network.bootstrap).toEqual([])
  for (const { network } of others) expect(network.bootstrap).toBe(miner?.network.bootstrap)
})

test('a node without an address is an error that names the node', () => {
  const expanded = testnet('quickstart.yaml')
  const addresses = ownHosts(expanded)
  addresses.delete('miner-3')
  expect(() => configs(expanded, addresses)).toThrow(/no address for node miner-3/)
})
