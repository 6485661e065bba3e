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
