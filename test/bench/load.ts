// Measures the built-in node under load. The testnet has four miners, a block a second, and a load node that offers
// signed transactions at a fixed rate.
import { setTimeout as delay } from 'node:timers/promises'
import type { StackName } from '../../api/testnet/stacks.ts'
import { scrape } from '../support/metrics.ts'
import { Network, type NetworkOptions, until, untilAgreed } from '../support/network.ts'
import { NodeEvents } from '../support/node-events.ts'
import { LOAD_MS, type LoadedBlock } from './load-rule.ts'
import { cpuSeconds } from './process-usage.ts'

const STATUS_EVERY_MS = 200
const WARM_UP_MS = 10_000

export const loadTestnet = (rate: number, stack: StackName = 'gossipsub'): string => `
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: load }
spec:
  # The default block holds 4,600 of these transactions, which a fast machine can fill.
  chain: { maxBlockBytes: 4MiB }
  network: { stack: ${stack}, topology: { shape: full } }
  load: { rate: ${rate}, payload: 64B, accounts: 512 }
  groups: [{ name: miner, role: miner, count: 4 }, { name: load, role: load }]
`

/** Returns the main chain that a miner has after LOAD_MS of this load. */
export const offerLoad = (rate: number): Promise<LoadedBlock[]> =>
  underLoad(rate, async (network, events) => {
    // The load starts with the testnet. What the load node has signed until now is not part of the step.
    const from = Date.now()
    const read = await scrape(network.node('load-0').client.endpoint.statusUrl)
    const earlier = read('trellis_node_transactions_received_total', { source: 'load', outcome: 'accepted' })
    await delay(LOAD_MS)
    let committed = -earlier
    return (await mainChain(network, events)).map(({ at, transactions }) => {
      committed += transactions
      return { atMs: at - from, committed }
    })
  })

/** Returns the slowest status answer of any node during LOAD_MS, and the blocks of the main chain in that time. */
export const overload = (rate: number) =>
  underLoad(rate, async (network, events) => {
    const from = Date.now()
    let slowestMs = 0
    const poll = async (name: string): Promise<void> => {
      while (Date.now() < from + LOAD_MS) {
        const askedAt = performance.now()
        await network.status(name).catch(error => {
          if (error?.name !== 'TimeoutError') throw error
        })
        slowestMs = Math.max(slowestMs, performance.now() - askedAt)
        await delay(STATUS_EVERY_MS)
      }
    }
    await Promise.all(network.nodes.map(({ name }) => poll(name)))
    return {
      slowestMs,
      blocks: (await mainChain(network, events)).filter(({ at }) => at >= from && at <= from + LOAD_MS),
    }
  })

/** Returns the CPU time of all nodes for each committed transaction, in microseconds, with the build in that folder. */
export const cpuPerTransaction = (rate: number, checkout: string): Promise<number> =>
  underLoad(
    rate,
    async (network, events) => {
      // Both readings are taken just after a block, so that the same share of the load is waiting at each.
      async function readAtNextBlock() {
        const { height } = (await network.status('miner-0')).head
        await until(
          'the next block',
          LOAD_MS,
          async () => (await network.status('miner-0')).head.height > height,
          STATUS_EVERY_MS,
        )
        const seconds = await Promise.all(network.nodes.map(node => cpuSeconds(node.process?.pid)))
        return {
          seconds: seconds.reduce((sum, each) => sum + each),
          committed: transactionsIn(await mainChain(network, events)),
        }
      }
      await delay(WARM_UP_MS)
      const before = await readAtNextBlock()
      await delay(LOAD_MS)
      const after = await readAtNextBlock()
      return (1e6 * (after.seconds - before.seconds)) / (after.committed - before.committed)
    },
    { checkout },
  )

export const transactionsIn = (blocks: readonly { readonly transactions: number }[]): number =>
  blocks.reduce((sum, block) => sum + block.transactions, 0)

export async function underLoad<T>(
  rate: number,
  measure: (network: Network, events: NodeEvents) => Promise<T>,
  options?: NetworkOptions & { readonly stack?: StackName },
): Promise<T> {
  const network = await Network.create(loadTestnet(rate, options?.stack), options)
  const events = new NodeEvents()
  try {
    await network.start('miner-0', 'miner-1', 'miner-2', 'miner-3')
    // The events are followed before the load begins, so that every block with transactions has its event.
    await events.follow(network, 'block')
    await network.start('load-0')
    await untilAgreed(network, 4, 60_000)
    return await measure(network, events)
  } finally {
    events.stop()
    await network.stop()
  }
}

/** The block events of one miner that lead to its head, the oldest first. */
export async function mainChain(network: Network, events: NodeEvents) {
  const { recent } = await network.status('miner-0')
  const blocks = events.heard.flatMap(({ node, event }) =>
    node === 'miner-0' && event.kind === 'block' ? [event] : [],
  )
  const byHash = new Map(blocks.map(block => [block.hash, block]))
  const chain: typeof blocks = []
  let block = blocks.findLast(({ hash }) => recent.some(main => main.hash === hash))
  for (; block; block = byHash.get(block.parent)) chain.unshift(block)
  return chain
}
