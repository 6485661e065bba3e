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
