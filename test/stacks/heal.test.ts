// Each network stack but the default one, which everyday/story.test.ts uses: two sides that are cut apart become one chain again.
import { expect, test } from 'vitest'
import { stacks } from '../../api/stacks.ts'
import { agree, Network, until, untilAgreed } from '../support/network.ts'

const testnet = (stack: string): string => `
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: ${stack} }
spec:
  network: { stack: ${stack} }
  chain: { blockInterval: 300ms, finality: { checkpointInterval: 4 } }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 4 }
`

test.each(stacks.filter(stack => stack !== 'gossipsub'))('%s heals after a partition', async stack => {
  const network = await Network.create(testnet(stack))
  try {
    await network.start()
    await untilAgreed(network, 4, 30_000)
    const heal = await network.cut('halves', ['boot-0', 'miner-0', 'miner-1'], ['miner-2', 'miner-3'])
    await until('two chains', 30_000, async () => !agree(await network.statuses()))
    const { head } = await network.status('miner-0')
    await heal()
    await untilAgreed(network, head.height + 4, 40_000)
    expect(await network.statuses()).toHaveLength(5)
  } finally {
    await network.stop()
  }
})
