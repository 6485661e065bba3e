import { expect, test } from 'vitest'
import type { Testnet } from '../../api/testnet/testnet.ts'
import type { ChaosExperiment } from '../../chaos/experiment/schema.ts'
import type { NodeSpec } from '../../testnet/spec.ts'
import { programsOf, withPrograms } from './programs.ts'

function argumentsFor(protocol: string, args: string[]): readonly string[] | undefined {
  const experiment = { spec: { heal: {}, faults: [{ name: 'swap', replace: { args } }] } } as ChaosExperiment
  const testnet = { spec: { chain: { protocol }, groups: [{ name: 'a' }] } } as Testnet
  return withPrograms(experiment, testnet, '/files/swap.yaml', {}).spec.faults[0]!.replace!.args
}

test('paths in the arguments of another build are relative to the experiment', () => {
  expect(argumentsFor('exec', ['./new.mjs', '{name}', 'a/b'])).toEqual(['/files/new.mjs', '{name}', 'a/b'])
})

/** Returns the command of a client whose testnet is in the tutorial's folder. */
function clientCommand(...words: string[]): string[] {
  const testnet = { spec: { chain: { protocol: 'exec' }, groups: [] } } as unknown as Testnet
  return programsOf(testnet, 'examples/tutorial/testnet.yaml', process.env).clientCommand(
    { group: 'a' } as NodeSpec,
    words,
  )
}

test.each([
  [['./chaind'], /group a: .*tutorial\/chaind does not exist/],
  [['./testnet.yaml'], /testnet.yaml is not executable \(`chmod \+x`/],
  [['../tutorial'], /tutorial is not a program/],
  [['node', '--no-warnings', './clint.mjs'], /clint.mjs does not exist/],
  [['sh', './start'], /start does not exist/],
])('refuses the client %j before it starts', (words, message) => {
  expect(() => clientCommand(...words)).toThrow(message)
})

test('a path that is no script need not exist yet', () => {
  expect(clientCommand('node', './client.mjs', './data').at(-1)).toMatch(/tutorial\/data$/)
})

test.each([['own', { args: ['./new.mjs'] }, 'the containers do not have ./new.mjs']])(
  'with the image %s, refuses the build %j',
  (image, replace, message) => {
    const experiment = { spec: { faults: [{ name: 'swap', replace }] } } as ChaosExperiment
    const testnet = { spec: { image, chain: { protocol: 'exec' }, groups: [{ name: 'a' }] } } as Testnet
    expect(() => withPrograms(experiment, testnet, '/files/swap.yaml', {})).toThrow(message)
  },
)
