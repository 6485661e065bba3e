// The smallest heap and the narrowest links with which a light node still follows a chain.
import { Network, until } from '../support/network.ts'
import { followedYaml } from './following.ts'
import type { Bench } from './row.ts'

const HEAPS_MIB = [64, 48, 40, 32, 28, 24, 16]
const RATES_KBIT = [32, 16, 8, 4, 2, 1]
const MAX_BLOCKS_BEHIND = 2
/** For the last blocks of a step, which may still be on their way. */
const CATCH_UP_MS = 10_000
const LIGHT = 'light-0'

export const lightLimits: Bench = async ({ long, say }) => {
  const blocks = long ? 150 : 15
  const network = await Network.create(followedYaml)
  /** Tries ever lower limits, and returns the last with which the node follows. */
  const smallest = async (limits: readonly number[], apply: (limit: number) => Promise<unknown>): Promise<number> => {
    let last = Number.NaN
    for (const limit of limits) {
      try {
        await apply(limit)
        await follow(network, blocks)
      } catch (error) {
        say(`${limit}: ${(error as Error).message.slice(0, 200)}`)
        break
      }
      say(`${limit}: follows`)
      last = limit
    }
    return last
  }
  try {
    await network.start()
    const rate = await smallest(RATES_KBIT, kbit => narrow(network, kbit))
    const heap = await smallest(HEAPS_MIB, async mib => {
      await network.kill(LIGHT)
      await network.launch(LIGHT, [`--max-old-space-size=${mib}`, '--min-semi-space-size=1', '--max-semi-space-size=1'])
      await network.ready(LIGHT)
    })
    const note = `follows ${blocks} blocks`
    return [
      { name: 'narrowest link to each of two peers', value: rate, unit: 'kbit/s', note },
      { name: 'smallest old generation of the heap', value: heap, unit: 'MiB', note },
    ]
  } finally {
    await network.stop()
  }
}

function narrow(network: Network, kbit: number): Promise<unknown> {
  const peers = network.nodes.filter(({ name }) => name !== LIGHT).map(({ peer }) => peer)
  const classes = (['in', 'out'] as const).map(direction => ({
    direction,
    peers,
    link: { drop: false, rate: (kbit * 1_000) / 8 },
  }))
  const row = { id: 'narrow', endsAt: Date.now() + 900_000, classes }
  return network.node(LIGHT).client.putRow(row, { signal: AbortSignal.timeout(CATCH_UP_MS) })
}

/** Rejects unless the light node has kept up after so many new blocks. */
async function follow(network: Network, blocks: number): Promise<void> {
  const heightOf = async (name: string): Promise<number> => (await network.status(name)).head.height
  const target = (await heightOf('miner-0')) + blocks
  await until(`height ${target}`, 900_000, async () => (await heightOf('miner-0')) >= target, 1_000)
  const keepsUp = async () => (await heightOf('miner-0')) - (await heightOf(LIGHT)) <= MAX_BLOCKS_BEHIND
  await until('the light node at the head', CATCH_UP_MS, keepsUp, 500)
}
