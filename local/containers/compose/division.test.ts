import { expect, test } from 'vitest'
import { API_VERSION } from '../../../api/parsing/metadata.ts'
import { foreignUses, startsAfter } from '../../../api/testnet/several-testnets.ts'
import { type Testnet, testnetSchema } from '../../../api/testnet/testnet.ts'
import { composeMachine } from './data.ts'
import type { ComposeModel } from './model.ts'
import { resolveProjects, withComposeMembers } from './resolve.ts'

type Services = ComposeModel['services']
type Specs = Record<string, object>
const dials = (...hosts: string[]) => ({ command: hosts.map(host => `http://${host}`) })
const listing = (...services: string[]) => ({ compose: { files: ['c.yaml'], services } })
const relaying = (...x: string[]) => ({ compose: { files: ['c.yaml'], relayers: { x } } })
const bridges = [{ name: 'way', to: 'b', ibc: {} }]

/** The testnets a, b and c have the nodes a1, b1 and c1. */
const testnets = (specs: Specs): Testnet[] =>
  ['a', 'b', 'c'].map(name => {
    const containers = { services: [`${name}1`], port: 80 }
    const client = { exec: { api: 'cometbft' } }
    const groups = [{ name: 'v', role: 'validator', containers, client }]
    const spec = { compose: { files: ['c.yaml'] }, chain: { protocol: 'exec' }, groups, ...specs[name] }
    return testnetSchema.parse({ apiVersion: API_VERSION, kind: 'Testnet', metadata: { name }, spec })
  })
const resolved = (services: Services, all: Testnet[]) =>
  all.map(each =>
    withComposeMembers(each, { name: 'p', services: { a1: {}, b1: {}, c1: {}, ...services } }, composeMachine({}), all),
  )

test.each<[string, Services, Specs, string]>([
  ['the last chain that it needs', { x: dials('a1', 'b1') }, {}, 'b'],
  ['the dependent chain', { x: dials('a1', 'b1') }, { a: { dependsOn: ['b/b1'] } }, 'a'],
  ['a chain behind a proxy', { x: dials('a1', 'lb'), lb: dials('c1') }, {}, 'c'],
  ['the chain that needs it', { x: {}, y: dials('x'), b1: dials('y') }, {}, 'b'],
  ['the first of two that need it', { x: {}, a1: dials('x'), b1: dials('x') }, { b: { dependsOn: ['a/x'] } }, 'a'],
  ['the chain whose network it shares', { x: { network_mode: 'service:a1', ...dials('b1') } }, {}, 'a'],
  ['the Testnet that lists it', { x: dials('a1', 'c1') }, { a: listing('x') }, 'a'],
  ['that Testnet, as the relayer of its bridge', { x: {} }, { a: { ...relaying('a1', 'b1'), bridges } }, 'a b/b1'],
  [
    'the chain that it dials, after a setup of both',
    {
      x: { ...dials('a1'), depends_on: { init: { condition: 'service_completed_successfully' } } },
      init: dials('a1', 'b1'),
    },
    {},
    'a',
  ],
])('a service belongs to %s', (_, services, specs, expected) => {
  const all = resolved(services, testnets(specs))
  const owners = all.filter(({ spec }) => spec.compose!.others!.some(({ name }) => name === 'x'))
  const uses = owners.flatMap(foreignUses).flatMap(({ testnet, name, by }) => (by === 'x' ? `${testnet}/${name}` : []))
  expect([...owners.map(({ metadata }) => metadata.name), ...uses].join(' ')).toBe(expected)
  expect(all.filter(each => startsAfter(each).length === 0)).toHaveLength(1)
  expect(resolved(services, all.toReversed()).toReversed()).toEqual(all)
})

test.each<[string, Services, Specs]>([
  ['a1 is in both a and b', {}, { b: listing('a1') }],
  ['b: spec.compose.services: the project keeps no service x running', {}, { b: listing('x') }],
  ['shows no chain for x', { x: {} }, {}],
  ['b depends on a/c1, which does not run', {}, { b: { dependsOn: ['a/c1'] } }],
  ['b/b1 needs a/x', { x: dials('a1'), b1: dials('x') }, {}],
  ['b1 shares its network with another testnet', { b1: { network_mode: 'service:a1' } }, {}],
  ['nothing connects a and b', { x: dials('a1', 'b1') }, { a: { ...listing('x'), bridges } }],
  ['the relayer x uses no node of a', { x: {} }, { a: relaying('b1') }],
  ['b/b1 dials a/a1', { b1: dials('a1') }, {}],
  ['b/x dials a/a1', { b1: dials('x'), x: dials('a1') }, { b: listing('x') }],
])('refuses with "%s"', (message, services, specs) => {
  expect(() => resolved(services, testnets(specs))).toThrow(message)
})

test('refuses one Compose file with different profiles', async () => {
  const all = testnets({ c: { compose: { files: ['./c.yaml'], profiles: ['more'] } } })
  await expect(resolveProjects(all, '/net.yaml', {})).rejects.toThrow('a and c share a Compose file')
})
