// @module-tag gate
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { clientNameOf, presetFiles } from '../../api/testnet/protocols.ts'
import { clients } from '../../clients/families/presets.ts'
import { Chance } from '../../foundation/math/chance.ts'
import { cometbft } from '../../test/fixtures/search.ts'
import type { HostInput, SearchSettings } from '../library/protocol.ts'
import { exploreSettingsSchema, readSearch } from './settings.ts'
import { testnetsFor } from './testnets.ts'

function drawnFrom(input: HostInput, options: SearchSettings = {}) {
  const { settings, ...searched } = readSearch(exploreSettingsSchema, options, input)
  const draw = testnetsFor(searched, settings)
  return Array.from({ length: 150 }, (_, number) => draw(new Chance(`${number}`)))
}
const drawn = (spec: object, options?: SearchSettings) => drawnFrom({ metadata: { name: 'net' }, spec }, options)
const namesIn = (all: ReturnType<typeof drawn>) => new Set(all.flatMap(({ values }) => Object.keys(values)))
const withClient = (client: unknown, variations = {}) => ({
  ...cometbft(4),
  groups: [{ ...cometbft(4).groups[0], client }],
  variations,
})
const ownProgram = { exec: { command: ['mychaind'], status: ['mystatus'] } }
const own = (variations: object) => ({ ...withClient(ownProgram, variations), chain: { protocol: 'exec' } })
const cache = { oneOf: { small: { client: { args: ['--cache=1'] } } } }

test('most runs of CometBFT have load and a stored application, and one to seven validators', () => {
  const all = drawn(withClient('cometbft'))
  for (const name of ['load', 'application'])
    expect(all.filter(({ values }) => name in values).length).toBeGreaterThan(all.length / 2)
  expect(new Set(all.flatMap(({ values }) => values.size ?? []))).toEqual(new Set([1, 2, 3, 4, 5, 6, 7]))
  expect(all.filter(({ variant }) => 'variations' in variant.spec)).toEqual([])
})

test.each([
  { chain: { protocol: 'cometbft' } },
  { chain: { protocol: 'cosmos' } },
  { chain: { protocol: 'bitcoin' } },
  { chain: { execution: 'geth' } },
  ...presetFiles.map(client => ({ client, chain: {} })),
])('each variation of the preset of %j gives a valid testnet', ({ chain, ...client }) => {
  const input = { metadata: { name: 'net' }, spec: { chain, groups: [{ ...cometbft(3).groups[0], ...client }] } }
  const { testnet, variations } = readSearch(exploreSettingsSchema, {}, input)
  const name = clientNameOf(testnet.spec.chain, undefined)!
  const listed = Object.keys(name === 'exec' ? (variations.get(testnet.metadata.name) ?? {}) : clients[name].variations)
  expect(listed.length).toBeGreaterThan(3)
  expect(namesIn(drawnFrom(input))).toEqual(new Set(listed))
})

test('a variation is not drawn for a release that is older than its settings', () => {
  const namesWith = (version: string) =>
    namesIn(drawn(withClient({ version }, { cache: { ...cache, since: 'v0.38.10' } })))
  expect(namesWith('v0.38.9')).not.toContain('cache')
  expect(namesWith('v0.38.10')).toContain('cache')
})

test('one validator may block the quorum or have it, or all weights differ', () => {
  const kinds = drawn(own({ weights: true })).map(({ variant }) => {
    const [first, second] = variant.spec.groups[0]!.overrides ?? []
    if (!first || second) return second ? 'uneven' : 'even'
    return first.weight! > 600 ? 'has it' : first.weight! >= 150 ? 'blocks it' : 'too light'
  })
  expect(new Set(kinds)).toEqual(new Set(['even', 'uneven', 'has it', 'blocks it']))
})

test.each([
  ['application', withClient({ args: ['--proxy_app=kvstore'] }), {}],
  ['application', withClient({ files: { 'config/config.toml': { proxy_app: 'kvstore' } } }), {}],
  ['application', withClient(undefined, { application: false }), {}],
  ['size', withClient(undefined, { size: false }), {}],
  ['size', withClient(undefined, { 'groups.miner.count': [4, 5] }), {}],
  ['load', { ...cometbft(4), load: { rate: 1 } }, {}],
])('%s is not drawn when the user has chosen it: %j %j', (name, spec, options) => {
  expect(namesIn(drawn(spec, options))).toContain('lateNode')
  expect(namesIn(drawn(spec, options))).not.toContain(name)
})

test.each([
  [own({}), {}],
  [withClient({ exec: { command: ['./mine'] } }), {}],
  [own({ cache }), { asWritten: true }],
])('nothing is drawn of %j with %j', (spec, options) => {
  expect(namesIn(drawn(spec, options)).size).toBe(0)
})

test('a late node gets the image of the producers, and the settings that it needs', () => {
  const container = { image: 'chain:1', pod: { env: [{ name: 'NETWORK', value: 'test' }] } }
  const spec = own({ lateNode: true })
  const all = drawn({ ...spec, groups: spec.groups.map(group => ({ ...group, ...container })) })
  expect(all.flatMap(({ variant }) => variant.spec.groups).find(({ joins }) => joins)).toMatchObject(container)
})

test('a mix splits a group, and always changes a node that starts with the testnet', () => {
  const all = drawn(own({ lateNode: true, cache: { ...cache, nodes: 'some', share: '100%' } }))
  const counts = all.map(({ variant }) =>
    variant.spec.groups
      .filter(({ client, joins }) => !joins && JSON.stringify(client).includes('--cache=1'))
      .reduce((sum, { count = 1 }) => sum + count, 0),
  )
  expect(new Set(counts)).toEqual(new Set([1, 2, 3, 4]))
  expect(all.map(({ variant }) => variant.spec.groups.map(({ name }) => name))).toContainEqual(['miner', 'miner-b'])
})

test("a preset in a file has variations, which the testnet's file adds to, turns off or has chosen", () => {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-variations-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const write = (name: string, kind: string, spec: object): string => {
    writeFileSync(join(folder, name), JSON.stringify({ apiVersion: API_VERSION, kind, metadata: { name: 'it' }, spec }))
    return join(folder, name)
  }
  const option = (arg: string) => ({ oneOf: { on: { client: { args: [arg] } } } })
  const variations = { size: true, cache, store: option('--store=b'), pruning: option('--prune') }
  write('preset.yaml', 'Preset', { client: ownProgram, variations })
  const file = write('testnet.yaml', 'Testnet', {
    groups: [{ name: 'miner', role: 'miner', count: 4, client: { from: './preset.yaml', args: ['--store', 'a'] } }],
    variations: { pruning: false, weights: true },
  })
  expect(namesIn(drawnFrom(file))).toEqual(new Set(['size', 'cache', 'weights']))
})

test.each([
  [{ sise: true }, /spec.variations.sise: is not one of the built-in.*`size`/s],
  [{ size: cache }, /spec.variations.size: is built in/],
  [{ aplication: false }, /spec.variations.aplication: the preset has no such variation/],
  [{ cache: { oneOf: {} } }, /spec.variations.cache.oneOf: is empty/],
  [{ cache: { oneOf: { a: { client: { arg: [] } } } } }, /spec.variations.cache.oneOf.a.client.arg: .*`args`/s],
  [{ cache: { oneOf: { a: { client: { args: ['{hoem}'] } } } } }, /spec.variations.cache.oneOf.a: .*hoem/],
])('refuses %j', (variations, message) => {
  expect(() => drawn(withClient(undefined, variations))).toThrow(message)
})

test('a late node of CometBFT joins by state sync after the first snapshot, in the releases that have one', () => {
  const late = drawn(withClient(undefined)).flatMap(({ variant }) =>
    variant.spec.groups.filter(it => it.joins && it.sync),
  )
  expect(Math.min(...late.map(({ joins }) => joins!.height!), 200)).toBeOneOf([
    100, 101, 102, 103, 104, 105, 106, 107, 108, 109,
  ])
  expect(namesIn(drawn(withClient({ version: 'v0.34.11' })))).not.toContain('sync')
})

test('only the late node of geth gets a snap sync, and it joins when there is a state to download', () => {
  const groups = drawn({ ...cometbft(2), chain: { execution: 'geth' } }).flatMap(({ variant }) => variant.spec.groups)
  const heights = groups.filter(({ sync }) => sync).map(({ joins }) => joins?.height ?? 0)
  expect(heights.length).toBeGreaterThan(10)
  expect(Math.min(...heights)).toBeGreaterThanOrEqual(80)
})

test('some Cosmos nodes prune their blocks, but never all that start with the testnet', () => {
  const all = drawn({ ...cometbft(2), chain: { protocol: 'cosmos' }, variations: { size: true, lateNode: true } })
  expect(namesIn(all)).toContain('blockPruning')
  for (const { variant } of all)
    expect(variant.spec.groups.some(group => !group.joins && !JSON.stringify(group).includes('retain-blocks'))).toBe(
      true,
    )
})
