// Every file of examples/ is valid, expands, and fits the testnet it names.
import { readdirSync, readFileSync } from 'node:fs'
import { multiaddr } from '@multiformats/multiaddr'
import { describe, expect, test } from 'vitest'
import { nodeConfigSchema } from '../api/configs/node-config.ts'
import type { ParsedDocument } from '../api/parsing/parse.ts'
import { checkAgainst } from '../chaos/experiment/check.ts'
import { parseResources, type Resource } from '../chaos/experiment/resources.ts'
import { type NodeAddresses, nodeConfigs } from './configs/node-config.ts'
import { expand, placements } from './expand.ts'

const folder = new URL('../examples/', import.meta.url)
const files = ['', 'chaos/', 'attacks/'].flatMap(sub =>
  readdirSync(new URL(sub, folder))
    .filter(file => file.endsWith('.yaml'))
    .map(file => `${sub}${file}`),
)
const ofLibrary = ['clients/cometbft.yaml', 'clients/geth.yaml', 'clients/releases.yaml', 'cosmos/releases.yaml']
const documents = new Map(
  [...files, ...ofLibrary].map(file => [file, parseResources(readFileSync(new URL(file, folder), 'utf8'), file)]),
)
const everything = [...documents.values()].flat().map(({ value }) => value)

test('there are examples of both kinds', () => {
  expect(new Set(everything.map(({ kind }) => kind))).toEqual(new Set(['Testnet', 'ChaosExperiment']))
})

describe.each(files)('examples/%s', file => {
  test('is valid', () => {
    for (const parsed of documents.get(file)!) {
      if (parsed.value.kind === 'Testnet') expectConfigured(parsed)
      else expectFitting(parsed)
    }
  })
})

function expectConfigured({ value }: ParsedDocument<Resource>): void {
  if (value.kind !== 'Testnet') return
  const expanded = expand(value)
  const addresses = new Map(
    expanded.nodes.map(({ name }, index): [string, NodeAddresses] => [
      name,
      { host: `127.20.0.${index + 1}`, p2p: 1_000, websocket: 1_001, http: 1_002, admin: 1_003 },
    ]),
  )
  const known = new Set(expanded.nodes.map(({ peerId }) => peerId))
  for (const config of nodeConfigs(expanded, addresses, () => '/data')) {
    expect(nodeConfigSchema.parse(config)).toEqual(config)
    const peers = [...config.network.bootstrap, ...config.network.static]
    expect(peers.length, `${config.name} has no peers`).toBeGreaterThan(config.role === 'bootstrap' ? -1 : 0)
    for (const { peerId, addresses: dialled } of peers) {
      expect(known).toContain(peerId)
      for (const address of dialled) expect(multiaddr(address).toString()).toBe(address)
    }
  }
}

function expectFitting({ value, problem }: ParsedDocument<Resource>): void {
  if (value.kind !== 'ChaosExperiment') return
  const testnet = everything.find(other => other.kind === 'Testnet' && other.metadata.name === value.spec.testnet)
  if (testnet?.kind !== 'Testnet') throw new Error(`no example is the testnet ${value.spec.testnet}`)
  expect(checkAgainst(value, testnet.metadata.name, placements(testnet)).map(problem)).toEqual([])
}
