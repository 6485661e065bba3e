import { expect, test } from 'vitest'
import type { Event } from '../../operator/runtime/resource.ts'
import type { StoredTestnet } from '../../operator/testnet/world.ts'
import { eventsAbout } from './events.ts'

const testnet = { metadata: { name: 'net' }, spec: { groups: [{ name: 'miner' }] } } as StoredTestnet

test.each([
  ['Testnet', 'net', true],
  ['Testnet', 'net-two', false],
  ['StatefulSet', 'net-miner', true],
  ['StatefulSet', 'net-two-miner', false],
  ['Pod', 'net-miner-7', true],
  ['Pod', 'net-two-miner-7', false],
  ['PersistentVolumeClaim', 'data-net-miner-0', true],
  ['ChaosExperiment', 'halves', true],
  ['ChaosExperiment', 'net-miner', false],
])('an event about %s %s belongs to testnet net: %s', (kind, name, expected) => {
  const event = { metadata: { name: 'e' }, regarding: { kind, name } } as Event
  const known = { runs: new Set(['halves']), objects: new Set(['net-miner', 'data-net-miner-0']) }
  expect(eventsAbout(testnet, known, [event])).toEqual(expected ? [event] : [])
})
