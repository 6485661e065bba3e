// A fresh node takes a whole chain from peers that have it on disk: real processes over TCP, Noise and Yamux, every
// signature checked.
import { rm } from 'node:fs/promises'
import { Network, until } from '../support/network.ts'
import type { PreparedChain } from '../support/prepared-chain.ts'

/**
 * Returns the seconds from the first request for headers to the last import. The node `full-0` begins with nothing; `full-1` and so
 * on have the chain. The miner is not started, so the chain does not grow.
 */
export async function syncSeconds(chain: PreparedChain, peers: number): Promise<number> {
  const network = await Network.create(chain.yaml)
  const servers = Array.from({ length: peers }, (_, index) => `full-${index + 1}`)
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
    await network.start('full-0')
    await until(
      `full-0 to reach height ${chain.head.height}`,
      600_000,
      async () => (await network.status('full-0')).head.hash === chain.head.hash,
      250,
      () => network.log('full-0'),
    )
    const log = () => network.log('full-0')
    await until('the end in the log', 5_000, async () => times(await log()) !== undefined, 100, log)
    const { started, finished } = times(await log())!
    return (finished - started) / 1_000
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
