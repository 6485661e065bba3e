// What only the nodes' own metrics show of a partition. The heal is tested in virtual time, and by everyday/story.test.ts.
// @module-tag full
import { afterEach, expect, it } from 'vitest'
import { nodeMetrics } from '../../api/metrics/node.ts'
import type { NodeStatus } from '../../api/observing/observation.ts'
import type { MetricDefinition } from '../../foundation/metrics/metric-definition.ts'
import { knownSeries } from '../../foundation/metrics/metrics-registry.ts'
import { scrape, series } from '../support/metrics.ts'
import { agree, Network, until, untilAgreed } from '../support/network.ts'

const testnet = `
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: partition }
spec:
  chain: { blockInterval: 400ms, finality: { checkpointInterval: 4 } }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 4 }
`
/** At 400 ms a block, with four seconds until a silent link counts as dead: room for 99 of 100 cuts, doubled. */
const suspectWithinMs = 20_000

/** Metrics that may have no series in a short healthy run with one cut, and what brings them about. */
const onlyWhen: Readonly<Record<string, string>> = {
  trellis_node_transactions_received_total: 'load or a client sends transactions',
  trellis_node_load_transactions_total: 'a client of another project gets load',
  trellis_node_blocks_rejected_total: 'a peer sends a block that breaks a rule',
  trellis_node_offences_total: 'a peer misbehaves',
  trellis_node_bans_total: 'a peer is banned',
}
/** Series of one node, those of its process included. */
const maxSeries = 400

let network: Network
afterEach(() => network?.stop())

/** The isolated miner suspects a partition or not, and the majority does not. */
async function untilSuspected(expected: boolean): Promise<void> {
  const describeNodes = async () =>
    (await network.statuses()).map(({ name, partitionSuspected }) => `${name} ${partitionSuspected}`).join(', ')
  await until(
    `only miner-0 to suspect a partition: ${expected}`,
    suspectWithinMs,
    async () => {
      const statuses = await network.statuses()
      const metric = (await scrape(network.node('miner-0').client.endpoint.statusUrl))(
        'trellis_node_partition_suspected',
      )
      const right = ({ name, partitionSuspected }: NodeStatus) =>
        partitionSuspected === (expected && name === 'miner-0')
      return statuses.every(right) && metric === Number(expected)
    },
    100,
    describeNodes,
  )
}

/** Every metric of the catalogue has a series in some node, each bounded label all its values, and no node too many. */
async function checkSeries(): Promise<void> {
  const found = await Promise.all(network.nodes.map(({ client }) => series(client.endpoint.statusUrl)))
  for (const ofNode of found) {
    expect(ofNode.length).toBeLessThan(maxSeries)
    expect(ofNode.filter((line, index) => ofNode.indexOf(line) !== index)).toEqual([])
  }
  const all = found.flat()
  const missing = Object.entries<MetricDefinition>(nodeMetrics).flatMap(([name, definition]) => {
    const own = all.filter(line => line.replace(/_(bucket|sum|count)\{/, '{').startsWith(`${name}{`))
    if (own.length === 0) return name in onlyWhen ? [] : [name]
    return knownSeries(definition)
      .map(labels => Object.entries(labels).map(([label, value]) => `${label}="${value}"`))
      .filter(labels => !own.some(line => labels.every(label => line.includes(label))))
      .map(labels => `${name}{${labels}}`)
  })
  expect(missing).toEqual([])
}

it('an isolated miner suspects a partition until it is over, and every metric has its series', async () => {
  network = await Network.create(testnet)
  await network.start()
  await until('something finalized', 60_000, async () => (await network.statuses()).every(s => s.finalized.height > 0))
  const heal = await network.cut('isolate', ['miner-0'], ['boot-0', 'miner-1', 'miner-2', 'miner-3'])
  await untilSuspected(true)
  await until('two chains', 60_000, async () => !agree(await network.statuses()))
  await heal()
  await untilAgreed(network, (await network.status('miner-1')).head.height + 2, 30_000)
  await untilSuspected(false)
  await checkSeries()
})
