import { expect, test } from 'vitest'
import { checkTestnet } from '../api/check/testnet.ts'
import { API_VERSION } from '../api/parsing/metadata.ts'
import { testnetSchema } from '../api/testnet/testnet.ts'
import { checkAgainst } from '../chaos/experiment/check.ts'
import { experimentSchema } from '../chaos/experiment/schema.ts'
import { placements } from './expand.ts'

const document = (kind: string, spec: object) => ({ apiVersion: API_VERSION, kind, metadata: { name: 'net' }, spec })
const testnetWith = (group: object, spec: object = {}) => {
  const groups = [
    { name: 'boot', role: 'bootstrap' },
    { name: 'miner', role: 'miner', count: 4 },
    { name: 'x', role: 'attacker', ...group },
  ]
  return testnetSchema.parse(document('Testnet', { groups, ...spec }))
}

test.each([
  ['spec.groups.2.role', {}, { chain: { protocol: 'bitcoin' } }],
  ['spec.groups.2.role', {}, { chain: { protocol: 'cometbft' } }],
  ['spec.groups.2.role', {}, { chain: { execution: 'geth' } }],
  ['spec.groups.2.identities', { role: 'full', identities: 2 }, {}],
  ['spec.groups.2.joins', { joins: { height: 5 } }, {}],
  ['spec.groups.2.reachable', { reachable: false }, {}],
  ['spec.network.topology.shape', {}, { network: { topology: { shape: 'ring' } } }],
])('refuses %s of attackers with %j in %j', (path, group, spec) => {
  expect(checkTestnet(testnetWith(group, spec)).map(violation => violation.path.join('.'))).toContain(path)
})

const attack = (strategy: string) => ({ attack: { strategy } })
test.each([
  ['the testnet has no attackers', { role: 'full' }, [attack('lie')]],
  ['at most one attack', {}, [attack('lie'), attack('flood')]],
  ['only validators have blocks', {}, [attack('censor')]],
  ['the attackers make no blocks', {}, [attack('withhold')]],
  ['would relay around', {}, [{ partition: { shape: 'halves' } }]],
  ['who has the quorum', { weight: 50 }, [{ kill: {} }]],
])('refuses an experiment: %s', (message, group, actions) => {
  const faults = actions.map((action, index) => ({ name: `f${index}`, duration: '5s', ...action }))
  const experiment = experimentSchema.parse(document('ChaosExperiment', { testnet: 'net', faults }))
  expect(checkAgainst(experiment, 'net', placements(testnetWith(group)))).toMatchObject([
    { message: expect.stringContaining(message) },
  ])
})
