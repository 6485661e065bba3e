import { expect, test } from 'vitest'
import type { Testnet } from '../../api/testnet.ts'
import type { ChaosExperiment } from '../../chaos/experiment/schema.ts'
import { withPrograms } from './programs.ts'

function argumentsFor(protocol: string, args: string[]): readonly string[] | undefined {
  const experiment = { spec: { heal: {}, faults: [{ name: 'swap', replace: { args } }] } } as ChaosExperiment
  const testnet = { spec: { chain: { protocol }, groups: [{ name: 'a' }] } } as Testnet
  return withPrograms(experiment, testnet, '/files/swap.yaml', {}).spec.faults[0]!.replace!.args
}

test('paths in the arguments of another build are relative to the experiment', () => {
  expect(argumentsFor('exec', ['./new.mjs', '{name}', 'a/b'])).toEqual(['/files/new.mjs', '{name}', 'a/b'])
})

test.each([
  ['trellis', ['-v'], "Trellis' own nodes take no arguments"],
  ['exec', ['{hots}'], 'unknown placeholder {hots}'],
  ['cometbft', ['{port.grpc}'], 'unknown placeholder {port.grpc}'],
])('refuses arguments for %s: %s', (protocol, args, message) => {
  expect(() => argumentsFor(protocol, args)).toThrow(message)
})
