import { expect, test } from 'vitest'
import type { Testnet } from '../../api/testnet/testnet.ts'
import type { ChaosExperiment } from '../../chaos/experiment/schema.ts'
import { checkClientArguments } from './client-arguments.ts'

test.each([
  ['exec', '{name}', []],
  ['exec', '{hots}', ['has the unknown placeholder {hots}']],
  ['cometbft', '{port.grpc}', ['has the unknown placeholder {port.grpc}']],
])('checks the placeholders in other arguments for %s: %s', (protocol, word, messages) => {
  const experiment = { spec: { faults: [{ name: 'swap', replace: { args: [word] } }] } } as ChaosExperiment
  const testnet = { metadata: { name: 'net' }, spec: { chain: { protocol }, groups: [{ name: 'a' }] } } as Testnet
  expect(checkClientArguments(experiment, testnet).map(({ message }) => message)).toEqual(messages)
})

test.each([
  ['indexer', '{TRELLIS_RPC_URL}', true],
  ['indexer', '{port.web}', true],
  ['indexer', '{port.other}', false],
  ['indexer', '{peers}', false],
  ['a-0', '{TRELLIS_RPC_URL}', false],
  ['a-0', '{port.web}', false],
])('only a service takes the placeholders of a service: %s with %s', (name, word, isValid) => {
  const fault = { name: 'swap', select: { names: [name] }, replace: { args: [word] } }
  const services = [{ name: 'indexer', ports: { web: 8000 } }]
  const spec = { chain: { protocol: 'cometbft' }, groups: [{ name: 'a' }], services }
  const testnet = { metadata: { name: 'net' }, spec } as unknown as Testnet
  expect(checkClientArguments({ spec: { faults: [fault] } } as ChaosExperiment, testnet)).toHaveLength(isValid ? 0 : 1)
})
