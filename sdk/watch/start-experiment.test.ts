import { expect, test } from 'vitest'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { movedSpec } from './start-experiment.ts'

const specWith = (folder: string, script: string) => ({
  faults: [{ name: 'swap', replace: { command: `${folder}/new`, args: [script, '--fast'] } }],
  checks: [{ name: 'own', command: ['sh', `${folder}/check.sh`] }],
})

test.each([
  ['without scripts', [], '../project/node.sh'],
  ['that ships a script', [{ path: './node.sh' }], './node.sh'],
])('the copy of an experiment on a testnet %s names the same files as the original', (_what, scripts, script) => {
  const testnet = { spec: { scripts } } as Testnet
  expect(movedSpec(specWith('.', './node.sh'), '/project', '/state', testnet)).toEqual(specWith('../project', script))
})
