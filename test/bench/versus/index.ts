// Compares Trellis with other projects and with an older build of itself. They take turns on the same cores.
import { stacks } from '../../../api/testnet/stacks.ts'
import { packageFolder } from '../../../foundation/package-folder.ts'
import { type PreparedChain, prepareChain } from '../../support/prepared-chain.ts'
import { deliveryCases, LINK_MS, measureDelivery, NODES } from '../delivery.ts'
import { largestSize } from '../ladder.ts'
import { cpuPerTransaction, offerLoad, overload, transactionsIn } from '../load.ts'
import { highestSustained, LOAD_MS } from '../load-rule.ts'
import { figure } from '../report.ts'
import { type Bench, median, percentile, type Row } from '../row.ts'
import { measureSync, type SyncTimes } from '../sync.ts'
import { checkoutOf, importMicroseconds, quickstartCost } from './builds.ts'
import { flood } from './flood.ts'
import { crowdOf, crowdSizes, crowdTrial, cutInHalves, quickstartOn } from './heal.ts'
import { buildPeers, cometbftLoad, cometbftSync, pubsubDelivery } from './peers.ts'
import { workPerTransaction } from './work.ts'

/** The build from which the aims were set. */
const OLDER_COMMIT = '3724c63'
const SYNC_BLOCKS = 2_000
/** The build from which the aims on load were set. */
const BEFORE_LOAD_AIMS = 'ee3a2048'
/** Transactions a second. It must be a rate that both builds sustain. */
const MODEST_RATE = 600
const EXAMPLE = 'examples/partition-halves.yaml'
const OVERLOAD_FACTOR = 5

const beside = (name: string, value: number, row: Omit<Row, 'peer' | 'ratio'>): Row => ({
  ...row,
  peer: { name, value },
  ratio: row.value / value,
})

async function withSyncChain(measure: (chain: PreparedChain) => Promise<Row[]>): Promise<Row[]> {
  const chain = await prepareChain({ blocks: SYNC_BLOCKS, transactionsPerBlock: 100, payloadBytes: 64, fullNodes: 5 })
  return await measure(chain).finally(chain.remove)
}

const sync: Bench = () =>
  withSyncChain(async chain => {
    const value = SYNC_BLOCKS / (await measureSync(chain, 1)).seconds
    const row = { name: 'sync of blocks with 100 transactions', value, unit: 'blocks/s', aim: '>= 1.5' }
    return [beside('CometBFT', await cometbftSync(SYNC_BLOCKS), row)]
  })

/** The syncs from one and from four peers take turns, because two equal syncs differ by as much as these two do. */
const fourPeers: Bench = ({ say, trials = 3 }) =>
  withSyncChain(async chain => {
    const one: SyncTimes[] = []
    const four: SyncTimes[] = []
    while (four.length < trials) {
      one.push(await measureSync(chain, 1))
      four.push(await measureSync(chain, 4))
      say(`from one peer ${figure(one.at(-1)!.seconds)} s, from four ${figure(four.at(-1)!.seconds)} s`)
    }
    const row = (name: string, unit: string, read: (times: SyncTimes) => number): Row =>
      beside('from one peer', median(one.map(read)), { name, unit, value: median(four.map(read)) })
    return [
      { ...row('sync from four peers', 'blocks/s', ({ seconds }) => SYNC_BLOCKS / seconds), aim: '>= 1' },
      row('CPU time of the syncing node meanwhile', 's', times => times.ownCpuSeconds),
      row('CPU time of its peers', 's', times => times.peersCpuSeconds),
    ]
  })

const importCost: Bench = async () => [
  beside(`commit ${OLDER_COMMIT}:`, await importMicroseconds(await checkoutOf(OLDER_COMMIT)), {
    name: 'processor time to import a transaction',
    value: await importMicroseconds(packageFolder()),
    unit: 'µs',
    aim: '<= 0.45',
  }),
]

const load: Bench = async ({ say }) => {
  const value = await highestSustained(offerLoad, line => say(`Trellis, ${line}`))
  const theirs = await highestSustained(cometbftLoad, line => say(`CometBFT, ${line}`))
  const { slowestMs, blocks } = await overload(Math.round(OVERLOAD_FACTOR * value))
  const unit = 'transactions/s'
  return [
    beside('CometBFT', theirs, { name: 'sustained load', value, unit, aim: '>= 1.5' }),
    beside('sustained', value, {
      name: `committed when ${OVERLOAD_FACTOR} times that is offered`,
      value: (1_000 * transactionsIn(blocks)) / LOAD_MS,
      unit,
      aim: '>= 0.8',
    }),
    beside('block interval', 1_000, {
      name: 'slowest status answer meanwhile',
      value: slowestMs,
      unit: 'ms',
      aim: '<= 1',
    }),
  ]
}

const cpu: Bench = async () => [
  beside(`commit ${BEFORE_LOAD_AIMS}:`, await cpuPerTransaction(MODEST_RATE, await checkoutOf(BEFORE_LOAD_AIMS)), {
    name: `CPU time of all nodes for a committed transaction, at ${MODEST_RATE} a second`,
    value: await cpuPerTransaction(MODEST_RATE, packageFolder()),
    unit: 'µs',
    aim: '<= 0.6',
  }),
]

const delivery: Bench = async options => {
  const aims = { small: { 50: '<= 1', 99: '<= 1.1' }, large: { 50: '<= 1.2', 99: '<= 1.2' } }
  const theirs = await pubsubDelivery(NODES, LINK_MS)
  const rows: Row[] = []
  for (const kind of ['small', 'large'] as const) {
    const { delays, relayedPerBlock, sentKiB } = await measureDelivery(deliveryCases[kind], options)
    for (const p of [50, 99] as const) {
      const name = `delivery of ${deliveryCases[kind].size} to ${NODES} nodes, p${p}`
      rows.push(
        beside('go-libp2p-pubsub', theirs[kind][`p${p}Ms`], {
          name,
          value: percentile(delays, p),
          unit: 'ms',
          aim: aims[kind][p],
        }),
      )
    }
    if (kind === 'large') rows.push(relayedBytes(relayedPerBlock, sentKiB))
  }
  return rows
}

const relayedBytes = (share: number, sentKiB: number): Row => ({
  name: 'bytes that a node sends to relay a block of 100 KiB',
  note: `${Math.round(sentKiB)} KiB with the gossip of its transactions and all other traffic`,
  value: share,
  unit: 'x the block',
  aim: '<= 0.1 x the block',
})

const quickstart: Bench = async () => {
  const older = await quickstartCost(await checkoutOf(OLDER_COMMIT))
  const ours = await quickstartCost(packageFolder())
  const row = (figure: keyof typeof ours, name: string, unit: string, aim: string): Row =>
    beside(`commit ${OLDER_COMMIT}:`, older[figure], { name, value: ours[figure], unit, aim })
  return [
    row('cpuPercent', 'quickstart: CPU of a node', '% of a core', '<= 0.5'),
    row('memoryMiB', 'quickstart: proportional set size of a node', 'MiB', '<= 0.6'),
    row('convergedAfterSeconds', 'quickstart: from `trellis up` to Converged', 's', '<= 0.5'),
  ]
}

const healSteps = { connected: 'connection', fetched: 'block', reorged: 'reorg' } as const

const heal =
  (what: string, testnet: string, example?: string): Bench =>
  async ({ say, trials = 5 }) => {
    async function measure(build: string, checkout: string) {
      const run = await cutInHalves(checkout, testnet, example)
      say(`${what}, ${build}: ${figure(run.seconds)} s, ${run.problem ?? 'passed'}`)
      return run
    }
    const older: number[] = []
    const runs: Awaited<ReturnType<typeof measure>>[] = []
    while (runs.length < trials) {
      const before = await measure(BEFORE_LOAD_AIMS, await checkoutOf(BEFORE_LOAD_AIMS))
      // A run of the older build that never began does not count, because it would flatter this build.
      if (before.hasHealed || before.hasFailed) older.push(before.seconds)
      runs.push(await measure('this build', packageFolder()))
      const { hasFailed, problem } = runs.at(-1)!
      // A crowd can overload two cores, and is then inconclusive. The example must pass.
      if (hasFailed || (example && problem)) throw new Error(problem)
    }
    const seconds = median(runs.map(run => run.seconds))
    const steps = Object.entries(healSteps).map(([part, step]) => {
      const times = runs.flatMap(({ parts }) => parts?.[part as keyof typeof healSteps] ?? [])
      return `first ${step} after ${Math.round(median(times))} ms`
    })
    const note = `${runs.filter(({ problem }) => !problem).length} of ${trials} passed; ${steps.join(', ')}`
    const row = { name: `median heal of ${what}`, note, value: seconds, unit: 's', aim: '<= 0.5' }
    return [beside(`commit ${BEFORE_LOAD_AIMS}:`, median(older), row)]
  }

const nodes: Bench = async ({ say }) => [
  {
    name: 'nodes on two cores that converge and heal',
    note: `one head within 10 s after a partition of 20 s; tried in turn: ${crowdSizes.join(', ')}`,
    value: await largestSize('nodes', crowdSizes, crowdTrial, say),
    unit: 'nodes',
    aim: '>= 40 nodes',
  },
]

/** By the names that `--only` selects. The rows of one part come from the same runs. */
const parts: Readonly<Record<string, Bench>> = {
  quickstart,
  sync,
  'four-peers': fourPeers,
  import: importCost,
  load,
  flood,
  cpu,
  ...Object.fromEntries(stacks.map(stack => [`work-${stack}`, () => workPerTransaction(stack)])),
  delivery,
  nodes,
  ...Object.fromEntries(
    stacks.map(stack => [`heal-${stack}`, heal(`8 nodes on ${stack}`, quickstartOn(stack), EXAMPLE)]),
  ),
  'heal-20': heal('20 nodes', crowdOf(20)),
}
const needingPeers = [sync, load, delivery]

export const versus: Bench = async options => {
  const chosen = Object.entries(parts).filter(([name]) => options.only.test(name))
  if (chosen.some(([, part]) => needingPeers.includes(part))) await buildPeers(options.say)
  const rows: Row[] = []
  for (const [partName, part] of chosen) {
    const measured = await part(options).catch((error: Error): Row[] => {
      // A part that fails does not end the benchmark, because the other parts take an hour.
      options.say(`${partName} failed: ${error.stack}`)
      process.exitCode = 1
      return [{ name: `${partName} failed`, value: Number.NaN, unit: '' }]
    })
    for (const { name, value, unit, ratio } of measured)
      options.say(`${name}: ${figure(value)} ${unit}${ratio === undefined ? '' : `, ratio ${ratio.toFixed(2)}`}`)
    rows.push(...measured)
  }
  return rows
}
