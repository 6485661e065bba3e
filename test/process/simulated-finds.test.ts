// The smallest experiments that have broken our own node.
// @module-tag untimed
import { afterAll, test } from 'vitest'
import { commandLine, experimentYaml } from '../local/command-line.ts'
import { passingRun } from '../support/simulated-run.ts'

const cli = commandLine()
afterAll(() => cli.remove())

const testnet = (network: string): string => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: explore }
spec:
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  network: ${network}
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 4 }
    - { name: twin, role: twin, twinOf: miner }
`

test('a bootstrap node that dies again and again is not taken for a full one', async () => {
  const boot = 'duration: 1s, select: { names: [boot-0] }'
  const faults = [
    `{ name: first, ${boot}, kill: {} }`,
    `{ name: second, at: 3500ms, ${boot}, kill: {} }`,
    `{ name: third, at: 7s, ${boot}, kill: { wipe: true } }`,
  ]
  const experiment = experimentYaml('explore', faults.join('\n    - '))
  await passingRun(cli, experiment, testnet('{ stack: websocket, limits: { outbound: 1 } }'), '--seed', '1')
})

test('a node notices damage to a table that it has written just before', async () => {
  const faults = [
    '{ name: kill-1, duration: 66s, select: { names: [miner-0, miner-2, miner-3] }, kill: {} }',
    '{ name: damage-3, at: 104.2s, duration: 4.5s, select: { names: [miner-3] }, disk: { damage: { file: "*.*", how: flip, at: 0% } } }',
  ]
  const experiment = `${experimentYaml('explore', faults.join('\n    - ')).replace('cut', 'drawn')}  heal: { within: 60s }\n`
  await passingRun(cli, experiment, `${testnet('{ stack: websocket }')}  seed: r-63\n`)
})
