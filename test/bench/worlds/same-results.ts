// Runs ten shortened experiments of the library on CometBFT, and ten planted bugs, in each way.
import pLimit from 'p-limit'
import type { Verdict } from '../../../api/results/verdict.ts'
import type { TestEngine } from '../../containers/engines.ts'
import { bugs } from '../../mutants/bugs.ts'
import { experimentOf } from '../../mutants/trial.ts'
import type { BenchOptions, Row } from '../row.ts'
import { BENCH_TESTNET, type BenchChain, layOutNetwork, plantedChains, type Way, ways } from './networks.ts'

const JOBS = 3
const experiments = [
  'halves',
  'isolate-miner',
  'one-way',
  'pause-half',
  'kill-all',
  'restart-all',
  'power-loss',
  'clock-ahead',
  'disk-slow',
  'slow-cpu',
]
const planted = [
  'commits-with-half',
  'votes-sent-once',
  'no-view-change',
  'stops-signing',
  'state-reads-clock',
  'replays-twice',
  'torn-write',
  'never-syncs',
  'ignores-write-errors',
  'waits-for-all',
]
/** These need our supervisor, so attached containers must refuse them. */
const NEEDS_SUPERVISOR = /^(power-loss|clock-|disk-|slow-cpu|back-without-data)/

const cases = [
  ...experiments.map(experiment => ({ name: `cometbft/${experiment}`, experiment, bug: '', expected: 'passed' })),
  ...planted.map(bug => {
    const [experiment, finding] = bugs[bug]!.caught
    return { name: `planted/${bug}`, experiment, bug, expected: `failed (${finding})` }
  }),
]

async function runCase(own: TestEngine, chain: BenchChain, way: Way, { experiment, bug }: (typeof cases)[number]) {
  const watchWrites = experiment === 'power-loss' && way !== 'attached'
  await using network = await layOutNetwork(own, chain, way, {
    load: { rate: 2 },
    ...(watchWrites && { chaos: { watchWrites } }),
  })
  const { cli } = network
  const { spec, ...header } = experimentOf({ style: 'turns', experiment, bug }) as { spec: { faults: unknown } }
  cli.file('run.yaml', JSON.stringify({ ...header, spec: { testnet: BENCH_TESTNET, faults: spec.faults } }))
  const { stdout, stderr } = await cli.start(['chaos', 'run', 'run.yaml', '--on', 'testnet.yaml', '-o', 'json']).ended
  const { result, reason = stderr, cause } = JSON.parse(stdout || '{}') as Partial<Verdict>
  const otherwise = stderr.includes("needs Trellis' supervisor") ? 'refused' : 'no verdict'
  return { text: result === 'failed' ? `failed (${cause?.finding})` : (result ?? otherwise), reason }
}

export async function sameResults(own: TestEngine, cometbft: BenchChain, { only, say }: BenchOptions): Promise<Row[]> {
  const runs = cases.flatMap(each =>
    ways.filter(way => only.test(`${each.name}/${way}`)).map(way => ({ ...each, way })),
  )
  if (runs.length === 0) return []
  const withBug = runs.some(({ bug }) => bug) ? await plantedChains(own) : undefined
  const rows = await pLimit(JOBS).map(runs, async run => {
    const { name, way, bug, experiment } = run
    const began = Date.now()
    const { text, reason } = await runCase(own, bug ? withBug!(bug) : cometbft, way, run)
    say(`${name}/${way}: ${text} after ${Math.round((Date.now() - began) / 1000)} s: ${reason}`)
    const isRight = text === (way === 'attached' && NEEDS_SUPERVISOR.test(experiment) ? 'refused' : run.expected)
    return { name, column: way, value: Number(isRight), unit: '', text: isRight ? text : `**${text}**` }
  })
  const value = rows.filter(row => row.value).length
  return [...rows, { name: 'runs with the expected result', value, unit: `of ${rows.length}`, aim: 'all' }]
}
