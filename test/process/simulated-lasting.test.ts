// A fault without a duration is never lifted, so the heal begins when its last target has it.
import { afterAll, expect, test } from 'vitest'
import { commandLine, experimentYaml } from '../local/command-line.ts'
import { passingRun } from '../support/simulated-run.ts'

const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: small }
spec:
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  groups: [{ name: boot, role: bootstrap }, { name: miner, role: miner, count: 7 }]
`

const cli = commandLine()
afterAll(() => cli.remove())

test.each([
  ['begins late', '{ name: down, at: 40s, select: { names: [miner-1] }, kill: {} }'],
  ['waits for a height', '{ name: down, when: { height: 100 }, select: { names: [miner-1] }, kill: {} }'],
  [
    'begins after another one has ended',
    `{ name: cut, duration: 5s, partition: { shape: halves } }
    - { name: asleep, at: 45s, select: { names: [miner-1] }, pause: {} }`,
  ],
])('the network is observed for the whole time after a lasting fault that %s', async (_, faults) => {
  const experiment = `${experimentYaml('small', faults)}  heal: { within: 20s, observe: 45s }\n`
  const { record } = await passingRun(cli, experiment, testnet)
  expect(record.samples.at(-1)!.at - record.windows.at(-1)!.injectedAt!).toBeGreaterThan(44_000)
})
