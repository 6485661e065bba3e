import { expect, test } from 'vitest'
import { testnetSchema } from '../../api/testnet/testnet.ts'
import { testnetFor } from '../../chaos/faults/testnet-for.ts'
import { expand } from '../expand.ts'
import { plannedFacts } from './facts.ts'

const ALL = ['timeZone', 'cores', 'cache']

const cosmos = (count: number, fields: object, client: object = {}) =>
  testnetSchema.parse({
    apiVersion: 'trellis.dev/v1alpha1',
    kind: 'Testnet',
    metadata: { name: 'net' },
    spec: { chain: { protocol: 'cosmos' }, groups: [{ name: 'node', role: 'validator', count, client }], ...fields },
  })

const differencesIn = (...given: Parameters<typeof cosmos>) =>
  plannedFacts(cosmos(...given)).nodes.map(({ differences }) => differences)

test('leaves the first node as it is written, and gives each of the others its own difference', () => {
  expect(differencesIn(6, { chaos: { differences: ALL } })).toEqual([
    undefined,
    { 'time zone': 'Etc/GMT+12' },
    { 'time zone': 'Pacific/Chatham' },
    { cores: '1' },
    { cache: 'small' },
    { cache: 'no fast nodes' },
  ])
})

test('changes the settings of the client, and keeps those of the file', () => {
  const [, node] = expand(cosmos(2, { chaos: { differences: ALL } }, { env: { OWN: 'kept' } })).nodes
  expect(node?.client?.settings).toMatchObject({
    env: { OWN: 'kept', TZ: 'Pacific/Chatham', TRELLIS_ONE_CORE: '1' },
    files: { 'config/app.toml': { 'iavl-disable-fastnode': true } },
  })
})

test('keeps a difference on its node when another kind is left out', () => {
  expect(differencesIn(4, { chaos: { differences: ['cores'] } })).toEqual([
    undefined,
    undefined,
    undefined,
    { cores: '1' },
  ])
})

test.each([
  ['a variable', {}, { env: { TZ: 'UTC' } }, 'time zone'],
  ['a cache', {}, { files: { 'config/app.toml': { 'iavl-cache-size': 5 } } }, 'cache'],
  ['to have no other caches', { variations: { cache: false } }, {}, 'cache'],
])('respects that the file has chosen %s', (_, fields, client, name) => {
  const names = differencesIn(6, { chaos: { differences: ALL }, ...fields }, client).flatMap(own =>
    Object.keys(own ?? {}),
  )
  expect(names).toContain('cores')
  expect(names).not.toContain(name)
})

test('one of the time zones has another date than UTC at any time of the year', () => {
  const zones = differencesIn(3, { chaos: { differences: ALL } }).flatMap(own => own?.['time zone'] ?? [])
  for (const month of [0, 6])
    for (let minute = 0; minute < 24 * 60; minute += 15) {
      const dateIn = (timeZone: string) =>
        new Date(Date.UTC(2027, month, 5, 0, minute)).toLocaleDateString('en', { timeZone })
      expect(zones.some(zone => dateIn(zone) !== dateIn('UTC'))).toBe(true)
    }
})

test.each([
  ['generated transactions', {}, { transactions: {} }, ALL],
  ['another fault', {}, { kill: {} }, undefined],
  ['a file that wants none', { chaos: { differences: [] } }, { transactions: {} }, []],
])('chooses the differences of a testnet that is started for %s', (_, fields, fault, expected) => {
  expect(testnetFor(cosmos(2, fields), [{ spec: { faults: [fault] } }]).spec.chaos?.differences).toEqual(expected)
})
