// What every network stack must do over real sockets. Late joins run on every stack in virtual time.

import { randomBytes } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { stacks } from '../../api/testnet/stacks.ts'
import { encodeBlock, fromHex } from '../../node/chain/index.ts'
import { scrape } from '../support/metrics.ts'
import { agree, describeStatuses, Network, until, untilAgreed } from '../support/network.ts'
import { NodeEvents } from '../support/node-events.ts'
import { Stranger } from '../support/stranger.ts'

const testnet = (stack: string) => `
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: ${stack} }
spec:
  network: { stack: ${stack} }
  chain: { blockInterval: 300ms, finality: { checkpointInterval: 4 } }
  load: { rate: 5, payload: 64B, accounts: 4 }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 2 }
    - { name: load, role: load }
`
const delivered = 6

describe.each(stacks)('a testnet on the stack %s', stack => {
  let network: Network
  const finalized = async () => (await network.statuses()).map(status => status.finalized.height)
  const highest = async () => Math.max(...(await network.statuses()).map(({ head }) => head.height))
  /** One chain that grows and finalizes beyond where it was. */
  async function healthy(): Promise<void> {
    const height = await highest()
    await untilAgreed(network, height + 2, 60_000)
    const state = async () => describeStatuses(await network.statuses())
    await until('finality goes on', 60_000, async () => (await finalized()).every(at => at >= height), 100, state)
  }

  beforeAll(async () => {
    network = await Network.create(testnet(stack))
    await network.start()
    await healthy()
  })
  afterAll(() => network?.stop())

  it('brings every block to every node', { tags: 'full' }, async () => {
    const events = new NodeEvents()
    try {
      await events.follow(network, 'block')
      const blocks = () => events.heard.flatMap(({ event }) => (event.kind === 'block' ? [event] : []))
      const made = () => blocks().filter(({ from }) => from === 'self')
      await until('blocks are made', 30_000, () => made().length >= delivered)
      const watched = made().map(({ hash }) => hash)
      const missing = () =>
        watched.map(hash => network.nodes.length - blocks().filter(block => block.hash === hash).length).filter(Boolean)
      await until(
        'all have them',
        15_000,
        () => missing().length === 0,
        100,
        () => `missing at: ${missing()}`,
      )
    } finally {
      events.stop()
    }
  })

  // everyday/story.test.ts heals the default stack.
  if (stack !== 'gossipsub')
    it('heals after a partition', async () => {
      const heal = await network.cut('apart', ['miner-0'], ['boot-0', 'miner-1', 'load-0'])
      await until('two chains', 30_000, async () => !agree(await network.statuses()))
      const height = await highest()
      await heal()
      await untilAgreed(network, height + 4, 40_000)
      expect(await network.statuses()).toHaveLength(network.nodes.length)
    })

  if (stack === 'kademlia')
    it('merges the blocks that miners proposed during that partition', { tags: 'full' }, async () => {
      const urlOf = (name: string) => network.node(name).client.endpoint.statusUrl
      for (const { name } of network.nodes)
        await until(
          `${name} to merge`,
          60_000,
          async () => (await scrape(urlOf(name)))('trellis_node_blocks_merged_total') > 0,
        )
      await healthy()
      const response = await fetch(`${urlOf('boot-0')}/v1/blocks?from=1&limit=100`)
      const { blocks } = (await response.json()) as { blocks: { parents: string[] }[] }
      const merged = blocks.find(({ parents }) => parents.length > 1)?.parents[1]
      expect(await (await fetch(`${urlOf('miner-0')}/v1/blocks/${merged}`)).json()).toMatchObject({ canonical: false })
    })

  // process/kill.test.ts kills the miners of this stack.
  if (stack !== 'websocket')
    it('takes back a miner that was killed', { tags: 'full' }, async () => {
      await network.kill('miner-1')
      await network.start('miner-1')
      await healthy()
    })

  // process/hostile.test.ts forges blocks on the default stack.
  if (stack !== 'gossipsub')
    it('drops a peer that spreads forged blocks, and no other', { tags: 'full' }, async () => {
      const stranger = await Stranger.start(network, 'miner-0', { number: 1 })
      try {
        await stranger.meet()
        const { head } = await network.status('miner-0')
        await stranger.publishUntilDropped('block', forged(head, 200))
        await until('the connection ends', 30_000, () => !stranger.connected)
        await expect(stranger.meet(), 'dialled again').rejects.toThrow()
      } finally {
        await stranger.stack.stop()
      }
      await untilAgreed(network, (await highest()) + 2, 60_000)
    })
})

/** Blocks on the head by producers that are no validators. */
function* forged(head: { readonly hash: string; readonly height: number }, count: number): Generator<Uint8Array> {
  for (let made = 0; made < count; made++) {
    const message = {
      parents: [fromHex(head.hash)],
      height: head.height + 1,
      timestamp: Date.now(),
      producer: randomBytes(32),
      difficulty: 1,
      ticket: randomBytes(64),
      stateRoot: randomBytes(32),
      bodyRoot: randomBytes(32),
    }
    yield encodeBlock({ header: { message, signature: randomBytes(64) }, transactions: [] })
  }
}
