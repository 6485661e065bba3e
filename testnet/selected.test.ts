import { expect, test } from 'vitest'
import { can } from '../api/abilities.ts'
import { testnetKind } from '../api/check/testnet.ts'
import { resolvePresets } from '../api/client/preset.ts'
import { checkPlain } from '../api/parsing/parse.ts'
import { plannedFacts } from './experiments/facts.ts'
import { withSelected } from './selected.ts'

function select(found: Record<string, string[]>, containers: object = { labels: { a: 'b' } }, spec: object = {}) {
  const common = { role: 'validator', client: { exec: { api: 'cometbft' } }, containers: { ...containers, port: 80 } }
  const groups = Object.keys(found).map(name => ({ name, ...common }))
  const header = { apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'net' } }
  const parsed = checkPlain(testnetKind, resolvePresets({ ...header, spec: { groups, ...spec } }, () => []).plain)
  if (!('value' in parsed)) return expect.unreachable(JSON.stringify(parsed))
  const sources = Object.entries(found).map(([group, names]) => [group, names.map(source => ({ source }))] as const)
  const selected = withSelected(parsed.value, new Map(sources))
  if ('violations' in selected) throw new Error(selected.violations[0]!.message)
  expect(checkPlain(testnetKind, selected.value)).toEqual(selected)
  return plannedFacts(selected.value)
}

const long = 'x'.repeat(61)

test.each([
  ['node10 node2', 'node2 node10'],
  ['My_Net.node_1 _', 'my-net-node-1 node'],
  ['A_1 a-1 a.1', 'a-1-2 a-1 a-1-3'],
  ['7 all', '7 all-2'],
  [`a${long}_1 b${long}_1`, `${long}-1 ${long.slice(2)}-1-2`],
])('the containers %s become the nodes %s', (sources, names) => {
  expect(select({ all: sources.split(' ') }).nodes.map(({ name }) => name)).toEqual(names.split(' '))
})

test('refuses an empty selection, a container in two groups, and too few nodes for the topology', () => {
  expect(() => select({ all: [] })).toThrow('matches nothing')
  expect(() => select({ one: ['a'], two: ['a'] })).toThrow('selects a, which the group one already has')
  const ring = { network: { topology: { shape: 'ring' } } }
  expect(() => select({ all: ['a', 'b'] }, undefined, ring)).toThrow('this testnet has 2')
})

test('only the nodes of Compose are supervised and get transactions by default', () => {
  const attached = select({ all: ['A'] }, { names: ['A'], validators: { A: '0xab' } })
  expect(attached).toMatchObject({ lacks: { supervisor: {} }, nodes: [{ validator: 'ab' }] })
  expect(attached.load?.whyNoSending).toContain('only on request')
  const started = select({ all: ['a'] }, { services: ['a'] }, { compose: { files: ['compose.yaml'] } })
  expect([can(started, 'members'), can(started, 'supervisor'), started.load?.whyNoSending]).toEqual([
    false,
    true,
    undefined,
  ])
})
