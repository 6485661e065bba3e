// Two new nodes join the same chain from the same peers, one from a snapshot and one by executing everything. Both are measured
// from the start of their process. The short run has a fifth of the blocks, so the start weighs five times as much.
import { Network, until } from '../support/network.ts'
import { type PreparedChain, prepareChain } from '../support/prepared-chain.ts'
import { cpuSeconds } from './process-usage.ts'
import type { Bench, Row } from './row.ts'
import type { Cost } from './stored-blocks.ts'

const servers = ['full-2', 'full-3']

export const snapshotBench: Bench = async ({ long }) => {
  const blocks = long ? 10_000 : 2_000
  const chain = await prepareChain({ blocks, transactionsPerBlock: 100, payloadBytes: 64, fullNodes: 4 })
  const network = await Network.create(chain.yaml, {
    configure: config => (config.name === 'full-0' ? { ...config, sync: 'snapshot' } : config),
  })
  try {
    for (const name of servers) await chain.copyTo(network.node(name).dataDir)
    await network.start(...servers)
    const fromSnapshot = await join(network, 'full-0', chain)
    const fromGenesis = await join(network, 'full-1', chain)
    const row = (figure: keyof Cost, what: string): Row => ({
      name: `joining ${blocks.toLocaleString('en')} blocks of 100 transactions from a snapshot: ${what}`,
      value: fromSnapshot[figure],
      unit: 's',
      peer: { name: 'full sync', value: fromGenesis[figure] },
      ratio: fromSnapshot[figure] / fromGenesis[figure],
      ...(long && { aim: '<= 0.1' }),
    })
    return [row('seconds', 'time'), row('cpuSeconds', 'processor time')]
  } finally {
    await network.stop()
    await chain.remove()
  }
}

async function join(network: Network, name: string, { head }: PreparedChain): Promise<Cost> {
  const began = performance.now()
  await network.start(name)
  await until(
    `${name} to reach the head`,
    1_800_000,
    async () => (await network.statuses([name]))[0]?.head.hash === head.hash,
  )
  const seconds = (performance.now() - began) / 1_000
  const cost = { seconds, cpuSeconds: await cpuSeconds(network.node(name).process?.pid) }
  await network.kill(name)
  return cost
}
