// An honest validator never signs twice, whatever happens to its data, its process or its clock.
// @module-tag full
// @module-tag untimed
import { afterAll, expect, test } from 'vitest'
import { stacks } from '../../api/stacks.ts'
import { parseRunRecord } from '../../chaos/record.ts'
import { commandLine, experimentYaml } from '../local/command-line.ts'
import { passingRun } from '../support/simulated-run.ts'

const testnet = (stack: string, consensus = 'chain', miners = 4) => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: small }
spec:
  network: { stack: ${stack} }
  chain: { consensus: ${consensus}, blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  groups: [{ name: boot, role: bootstrap }, { name: miner, role: miner, count: ${miners} }]
`
const wipe = (select: string) => `{ name: wipe, duration: 3s, select: { ${select} }, kill: { wipe: true } }`
const wipeAndCut = (names: string) =>
  `${wipe(`names: [${names}]`)}\n    - { name: cut, at: 1s, duration: 25s, select: { names: [${names}] }, partition: { shape: isolate } }`

const cli = commandLine()
afterAll(() => cli.remove())

async function expectOneSignature(faults: string, network: string, seeds = ['1', '2']): Promise<void> {
  for (const seed of seeds) {
    await passingRun(cli, experimentYaml('small', faults), network, '--seed', seed, '--log', 'nodes.log')
    expect(cli.read('nodes.log').match(/.*"equivocation".*/g), `seed ${seed}`).toBeNull()
  }
}

test.each(stacks)('on %s two validators that are wiped and cut off together wait for the others', stack =>
  expectOneSignature(wipeAndCut('miner-0, miner-1'), testnet(stack, stack === 'kademlia' ? 'dag' : 'chain')),
)

test('a validator that is wiped and cut off does not start a DAG of its own', () =>
  expectOneSignature(wipeAndCut('miner-0'), testnet('kademlia', 'dag')))

test('a sole validator that is wiped and cut off continues the chain of its peer', () =>
  expectOneSignature(wipeAndCut('miner-0'), testnet('websocket', 'chain', 1)))

test('a wiped validator on slow links waits for the blocks that its peers claim', () =>
  expectOneSignature(
    `${wipe('names: [miner-0]')}\n    - { name: slow, duration: 25s, select: { groups: [miner] }, latency: { delay: 400ms } }`,
    testnet('websocket'),
  ))

test('when all validators are wiped, they continue the chain that another node has kept', () =>
  expectOneSignature(wipe('groups: [miner]'), testnet('websocket')))

test('when all nodes are wiped, they start a new chain and finalize it', async () => {
  const experiment = cli.file('experiment.yaml', experimentYaml('small', wipe('groups: [boot, miner]')))
  // The verdict is not asserted: the new checkpoints conflict with those that were finalized before.
  await cli.run(
    'chaos',
    'run',
    experiment,
    '--on',
    cli.file('testnet.yaml', testnet('websocket')),
    '--simulated',
    '--record',
    'run.json',
  )
  const miner = parseRunRecord(cli.read('run.json')).samples.filter(({ node, status }) => node === 'miner-0' && status)
  const finalized = miner.map(({ status }) => status!.finalized.height)
  expect(finalized.lastIndexOf(0)).toBeGreaterThan(finalized.findIndex(height => height > 0))
  expect(finalized.at(-1)).toBeGreaterThan(0)
})
