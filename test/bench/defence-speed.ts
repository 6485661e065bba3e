// What the defences cost real nodes at rest, and how a defended node fares under the flood of examples/attacks/flood.yaml.
import { setTimeout as sleep } from 'node:timers/promises'
import { parse, parseDocument } from 'yaml'
import type { Defences } from '../../api/attack.ts'
import { Network, until } from '../support/network.ts'
import { NodeEvents } from '../support/node-events.ts'
import { attackExample, noDefences } from '../support/simulated-attack.ts'
import { cpuSeconds, memory } from './process-usage.ts'
import { against, percentile, type Row } from './row.ts'

const REST_MS = 35_000
const FLOOD_MS = 15_000
const MEMORY_EVERY_MS = 250
const WARM_HEIGHT = 8
const START_WITHIN_MS = 120_000
const ATTACKERS = ['attacker-0', 'attacker-1']
const VICTIM = 'miner-0'

export const defenceSpeed = async (): Promise<Row[]> => [await restCost(), ...(await underFlood())]

async function running<T>(yaml: string, measure: (network: Network) => Promise<T>): Promise<T> {
  const network = await Network.create(yaml)
  try {
    await network.start()
    await until('the first blocks', START_WITHIN_MS, async () =>
      (await network.statuses([VICTIM])).some(({ head }) => head.height >= WARM_HEIGHT),
    )
    return await measure(network)
  } finally {
    await network.stop()
  }
}

/** Short block intervals, so that both testnets make about as many blocks. */
const restingTestnet = (defences: Defences): string => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: resting }
spec:
  chain: { blockInterval: 250ms }
  network: { defences: ${JSON.stringify(defences)} }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 4 }
`

/** Both testnets run at the same time, on the same machine. */
async function restCost(): Promise<Row> {
  const [value, floor] = await Promise.all(
    [{}, noDefences].map(defences => running(restingTestnet(defences), restingPercent)),
  )
  return against(floor!, {
    name: 'speed: CPU of a node at rest',
    value: value!,
    unit: '%',
    aim: 'ratio <= 1.05',
    note: 'floor: without defences',
  })
}

async function restingPercent({ nodes }: Network): Promise<number> {
  const used = async (): Promise<number> =>
    (await Promise.all(nodes.map(node => cpuSeconds(node.process?.pid)))).reduce((a, b) => a + b)
  const before = await used()
  await sleep(REST_MS)
  return (100 * ((await used()) - before)) / nodes.length / (REST_MS / 1_000)
}

/** The attackers share two processes, so that they leave the victim its share of the machine. */
function underFlood(): Promise<Row[]> {
  const testnet = parseDocument(attackExample('loaded'))
  const attackers = ['spec', 'groups', 3]
  testnet.setIn([...attackers, 'identities'], Number(testnet.getIn([...attackers, 'count'])) / ATTACKERS.length)
  testnet.setIn([...attackers, 'count'], ATTACKERS.length)
  const { strategy, requestsPerSecond } = parse(attackExample('flood')).spec.faults[0].attack
  return running(String(testnet), async network => {
    const before = await watchVictim(network)
    const order = { id: 'flood', strategy, requestsPerSecond, victims: [VICTIM], endsAt: Date.now() + FLOOD_MS }
    for (const name of ATTACKERS)
      await network.node(name).client.putAttack(order, { signal: AbortSignal.timeout(FLOOD_MS) })
    const during = await watchVictim(network)
    return [
      against(before.delayMs, {
        name: 'speed: block delay at a flooded node, 90th percentile',
        value: during.delayMs,
        unit: 'ms',
        aim: 'ratio <= 2',
        note: 'floor: before the flood',
      }),
      {
        name: 'speed: growth of its peak memory',
        value: during.peakMiB - before.peakMiB,
        unit: 'MiB',
        aim: '<= 50 MB',
      },
    ]
  })
}

async function watchVictim(network: Network): Promise<{ delayMs: number; peakMiB: number }> {
  const events = new NodeEvents()
  await events.follow(network, 'block')
  let peakMiB = 0
  for (const end = Date.now() + FLOOD_MS; Date.now() < end; await sleep(MEMORY_EVERY_MS))
    peakMiB = Math.max(peakMiB, (await memory(network.node(VICTIM).process?.pid)).resident)
  events.stop()
  const { validator } = network.expanded.nodes.find(({ name }) => name === VICTIM)!
  const delays = events.heard.flatMap(({ node, event }) =>
    node === VICTIM && event.kind === 'block' && event.producer !== validator ? event.delayMs : [],
  )
  return { delayMs: percentile(delays, 90), peakMiB }
}
