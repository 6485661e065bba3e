// More nodes than the bootstrap nodes have slots for.
import { afterAll, expect, test } from 'vitest'
import { stacks } from '../../api/stacks.ts'
import { commandLine, experimentYaml } from '../local/command-line.ts'
import { passingRun } from '../support/simulated-run.ts'

const testnet = (stack: string) => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: crowded }
spec:
  chain: { blockInterval: 2s, finality: { checkpointInterval: 2 } }
  network: { stack: ${stack}, limits: { outbound: 3 }, links: [{ delay: 50ms }] }
  groups:
    - { name: boot, role: bootstrap, count: 2, network: { limits: { inbound: 2 } } }
    - { name: miner, role: miner, count: 4 }
    - { name: full, role: full, count: 18 }
`
const fault = '{ name: early, duration: 10s, select: { names: [full-0] }, clock: { ahead: 1s } }'

const cli = commandLine()
afterAll(() => cli.remove())

test.each(stacks)('on %s all nodes join through full bootstrap nodes, and then leave them alone', async stack => {
  const { record } = await passingRun(cli, experimentYaml('crowded', fault), testnet(stack))
  const { endedAt } = record.windows[0]!
  const lateVisitors = record.events.flatMap(({ node, event }) =>
    event.kind === 'peer' && event.change === 'connected' && event.name.startsWith('boot-') && event.at > endedAt!
      ? [node]
      : [],
  )
  expect(lateVisitors).toEqual([])
})
