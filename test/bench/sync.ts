// A fresh node takes a whole chain from peers that have it on disk: real processes over TCP, Noise and Yamux, every
// signature checked.
import { rm } from 'node:fs/promises'
import { Network, until } from '../support/network.ts'
import type { PreparedChain } from '../support/prepared-chain.ts'
import { cpuSeconds } from './process-usage.ts'

export interface SyncTimes {
  /** The time from the first request for headers to the last import. */
  readonly seconds: number
  /** The CPU time of the syncing node since its start, and that of all its peers in the same time. */
  readonly ownCpuSeconds: number
  readonly peersCpuSeconds: number
}

/**
 * Measures one sync. The node `full-0` begins with nothing; `full-1` and so on have the chain. The miner is not started,
 * so the chain does not grow.
 */
export async function measureSync(chain: PreparedChain, peers: number): Promise<SyncTimes> {
  const network = await Network.create(chain.yaml)
  const servers = Array.from({ length: peers }, (_, index) => `full-${index + 1}`)
  const cpuOf = async (names: readonly string[]): Promise<number> => {
    const all = await Promise.all(names.map(name => cpuSeconds(network.node(name).process?.pid)))
    return all.reduce((sum, each) => sum + each)
  }
  try {
    for (const name of servers) {
      const { dataDir } = network.node(name)
      await rm(dataDir, { recursive: true })
      await chain.copyTo(dataDir)
    }
    await network.start(...servers)
    await until('the servers know each other', 20_000, async () =>
      (await network.statuses(servers)).every(({ peers: own }) => own && own.inbound + own.outbound === peers - 1),
    )
    const peersCpuBefore = await cpuOf(servers)
    await network.start('full-0')
    await until(
      `full-0 to reach height ${chain.head.height}`,
      600_000,
      async () => (await network.status('full-0')).head.hash === chain.head.hash,
      250,
      () => network.log('full-0'),
    )
    const ownCpuSeconds = await cpuOf(['full-0'])
    const peersCpuSeconds = (await cpuOf(servers)) - peersCpuBefore
    const log = () => network.log('full-0')
    await until('the end in the log', 5_000, async () => times(await log()) !== undefined, 100, log)
    const { started, finished } = times(await log())!
    return { seconds: (finished - started) / 1_000, ownCpuSeconds, peersCpuSeconds }
  } finally {
    await network.stop()
  }
}

/** When synchronisation began and last ended, by the node's log. */
function times(log: string): { started: number; finished: number } | undefined {
  const lines = log
    .split('\n')
    .filter(line => line.includes('"msg":"sync"'))
    .map(line => JSON.parse(line) as { time: string; state: string })
  const started = lines.find(({ state }) => state === 'started')
  const finished = lines.findLast(({ state }) => state === 'finished')
  return started && finished && { started: Date.parse(started.time), finished: Date.parse(finished.time) }
}
