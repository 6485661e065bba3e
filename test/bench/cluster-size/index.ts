// The size that a cluster can have, beside an older commit. The API server, the StatefulSet controller, the operator and the runner
// are real. The kubelet is simulated, and the nodes are stubs. `--long` adds 1,000 validators, and real pods. `--only` selects among
// `planning`, `traffic`, `validators` and `pods`, each followed by `now` or `before`.
import { loadavg } from 'node:os'
import { resolve } from 'node:path'
import type { Bench, Row } from '../row.ts'
import { checkoutOf } from '../versus/builds.ts'
import { hasExited, onSizeGround, type SizeGround, stopOperator } from './ground.ts'
import { PARTITION_SECONDS, partitionTraffic, type RunnerTraffic } from './partition.ts'
import { cometbftSpec, fits, mostValidators, withLeaseGap } from './planning.ts'
import { realPodRows } from './pods.ts'

const BEFORE = 'f90a954c'
const VALIDATORS = 1_000
const NODES = 500
const FEWER_NODES = [250, 125]
const SEVERAL = 4
/** This many real pods were Ready after 75 s on two busy cores. */
const REAL_PODS = 18

/** The older commit cannot have so many validators of CometBFT, so both get Trellis' own node. */
const ownSpec = (count: number) => ({
  chain: { blockInterval: '2s', finality: { checkpointInterval: 2 } },
  groups: [
    { name: 'boot', role: 'bootstrap' },
    { name: 'miner', role: 'miner' },
    { name: 'full', role: 'full', count: count - 2 },
  ],
})

const totalOf = ({ observing, faults, other }: RunnerTraffic): number => observing + faults + other
const megabytes = (name: string, column: string, bytes: number): Row => ({
  name,
  column,
  value: bytes / 1e6,
  unit: 'MB',
})

export const clusterSize: Bench = async ({ only, long, say }) => {
  const rows: Row[] = []
  const checkouts = { before: await checkoutOf(BEFORE), now: resolve(import.meta.dirname, '../../..') }
  const traffic = async (ground: SizeGround, what: string, spec: object): Promise<RunnerTraffic> => {
    const measured = await partitionTraffic(ground, spec)
    say(`${what}: ${JSON.stringify(measured)}, at a load of ${loadavg()[0]}`)
    return measured
  }
  for (const [when, checkout] of Object.entries(checkouts)) {
    const column = when === 'now' ? when : BEFORE
    const plans = only.test(`planning ${when}`)
    const cuts = only.test(`traffic ${when}`)
    if (!plans && !cuts) continue
    await onSizeGround(checkout, async ground => {
      const planned = plans ? await planningRows(ground, column) : []
      for (const { name, value, unit } of planned)
        say(`${column}: ${name}: ${value} ${unit}, at a load of ${loadavg()[0]}`)
      rows.push(...planned)
      if (!cuts) return
      const measured = await traffic(ground, `${column}, ${NODES} nodes`, ownSpec(NODES))
      rows.push(
        megabytes(
          `bytes of the runner in a run with a partition of ${NODES} nodes for ${PARTITION_SECONDS} s`,
          column,
          totalOf(measured),
        ),
        megabytes('… of which statuses, events and blocks', column, measured.observing),
        megabytes('… link rules', column, measured.faults),
        megabytes('… the API server', column, measured.other),
        { name: '… length of that run', column, value: measured.seconds, unit: 's' },
        { name: '… its result', column, value: Number.NaN, unit: '', text: measured.outcome.split(':')[0]! },
      )
    })
  }
  const further = async (name: string, spec: object): Promise<void> => {
    const measured = await onSizeGround(checkouts.now, ground => traffic(ground, name, spec))
    if (!measured.outcome.startsWith('Passed')) throw new Error(`${measured.outcome}; is the machine busy?`)
    rows.push(megabytes(name, 'now', totalOf(measured)))
  }
  for (const nodes of FEWER_NODES)
    if (only.test(`traffic now ${nodes}`)) await further(`the same with ${nodes} nodes`, ownSpec(nodes))
  if (long && only.test('validators now')) {
    const { groups, ...spec } = cometbftSpec(VALIDATORS)
    const others = { name: 'full', role: 'full', count: 5 }
    await further('the same with 1,000 validators of CometBFT and 5 full nodes', {
      ...spec,
      groups: [...groups, others],
    })
  }
  if (long && only.test('pods now')) rows.push(...(await realPodRows(REAL_PODS, say)))
  return rows
}

async function planningRows(ground: SizeGround, column: string): Promise<Row[]> {
  let operator = await ground.startOperator()
  const [isFitting, seconds] = await withLeaseGap(ground, () => fits(ground, operator, 'first', VALIDATORS))
  const exit = hasExited(operator) && { text: `${seconds.toFixed(1)} s, and it exited` }
  if (exit) operator = await ground.startOperator()
  const most = isFitting ? VALIDATORS : await mostValidators(ground, operator, VALIDATORS)
  const rows: Row[] = [
    { name: 'CometBFT validators in one group, of 1,000 tried', column, value: most, unit: '' },
    {
      name: 'longest time without a renewal of the lease, in the first plan of 1,000',
      column,
      value: seconds,
      unit: 's',
      ...exit,
    },
  ]
  if (isFitting) {
    const all = () =>
      Promise.all(Array.from({ length: SEVERAL }, (_, at) => fits(ground, operator, `several-${at}`, VALIDATORS)))
    rows.push({
      name: `… of ${SEVERAL} such testnets together`,
      column,
      value: (await withLeaseGap(ground, all))[1],
      unit: 's',
    })
  }
  await stopOperator(operator)
  return rows
}
