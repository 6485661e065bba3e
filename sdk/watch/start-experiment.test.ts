import { expect, test } from 'vitest'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { movedSpec } from './start-experiment.ts'

const specWith = (folder: string, script: string) => ({
  faults: [{ name: 'swap', replace: { command: `${folder}/new`, args: [script, '--fast'] } }],
  checks: [{ name: 'own', command: ['sh', `${folder}/check.sh`] }],
})

test.each([
  ['processes', {}, '../project/node.sh'],
  ['containers', { image: 'chain:1' }, './node.sh'],
])('the copy of an experiment on %s names the same files as the original', (_what, fields, script) => {
  const groups = [{ name: 'a', client: {}, ...fields }]
  const testnet = { spec: { chain: { protocol: 'exec' }, groups, scripts: [{ path: './node.sh' }] } } as Testnet
  expect(movedSpec(specWith('.', './node.sh'), '/project', '/state', testnet)).toEqual(specWith('../project', script))
})
