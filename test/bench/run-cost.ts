// What a long run costs on five CometBFT nodes under load. `--only` selects the parts `cpu-now`, `cpu-older` and `memory`.
// The last takes half an hour, and needs `--long`.
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { type CommandLine, commandLine, realNodes } from '../local/command-line.ts'
import { measureOwnCost } from './own-cost.ts'
import { memory } from './process-usage.ts'
import { against, type Bench, type BenchOptions, median, type Row } from './row.ts'
import { checkoutOf } from './versus/builds.ts'

/** The last build that did not compare whole answers. */
const OLDER_COMMIT = 'c404069c'
const FAULTS = 60
/** As many faults and repetitions as a run may have, over more than half an hour. */
const LONG_RUN = { faults: 64, timing: { repeat: { times: 4, every: '18s' } } }

const client = { args: ['--proxy_app', 'persistent_kvstore'] }
const testnet = {
  chain: { protocol: 'cometbft', blockInterval: '1s' },
  load: { rate: 10 },
  groups: [{ name: 'validator', role: 'validator', count: 5, client }],
}
const actions = [
  { kill: {} },
  { partition: { shape: 'isolate' } },
  { restart: {} },
  { pause: {} },
  { powerLoss: {} },
  { latency: { delay: '100ms' } },
]

/** Writes the files of a run in which each stage hits two nodes, and returns the arguments of its command. */
function prepareRun(cli: CommandLine, count: number, timing = {}): string[] {
  const faults = Array.from({ length: count }, (_, index) => ({
    name: `fault-${index}`,
    stage: 1 + Math.floor(index / 2),
    duration: '4s',
    ...timing,
    select: { names: [`validator-${index % 5}`] },
    ...actions[index % actions.length],
  }))
  return runArguments(cli, testnet, { faults, heal: { within: '60s' } })
}

/** Writes the two specs into files, and returns the arguments that run them and leave the record in the file `run`. */
export function runArguments(cli: CommandLine, testnetSpec: object, experimentSpec: object): string[] {
  const write = (kind: string, spec: object): string =>
    cli.file(`${kind}.json`, JSON.stringify({ apiVersion: API_VERSION, kind, metadata: { name: 'cost' }, spec }))
  const experiment = write('ChaosExperiment', { testnet: 'cost', ...experimentSpec })
  return ['chaos', 'run', experiment, '--on', write('Testnet', testnetSpec), '--record', 'run', '-o', 'json']
}

async function cpuRows(checkout: string, column: string, { say, trials = FAULTS }: BenchOptions): Promise<Row[]> {
  const cli = commandLine(realNodes, join(checkout, 'bin/trellis'))
  try {
    const cost = await measureOwnCost(cli, prepareRun(cli, trials))
    if (cost.stdout === '') throw new Error(`${column}: the run has no verdict:\n${cost.stderr}`)
    const { result, reason } = JSON.parse(cost.stdout) as Verdict
    say(`${column}: ${result}: ${reason}`)
    // The older build writes a version of the record that this one refuses to parse, but these fields are the same.
    const { windows, samples, phases }: RunRecord = JSON.parse(cli.read('run'))
    const seconds = (phases.at(-1)!.at - phases[0]!.at) / 1_000
    return [
      { name: "Trellis' CPU time for each fault", value: cost.ownSeconds / windows.length, unit: 's' },
      { name: '… in the whole run', value: cost.ownSeconds, unit: 's', text: cost.ownParts },
      { name: "the clients' CPU time", value: cost.clientSeconds, unit: 's' },
      { name: 'processes', value: median(cost.processes), unit: '' },
      { name: 'faults', value: windows.length, unit: `(${result})` },
      { name: 'length of the run', value: seconds, unit: 's' },
      { name: 'samples', value: samples.length / seconds, unit: 'a second' },
    ].map(row => ({ ...row, column }))
  } finally {
    await cli.remove()
  }
}

async function memoryRow({ say }: BenchOptions): Promise<Row> {
  const cli = commandLine(realNodes)
  const { child, ended } = cli.start(prepareRun(cli, LONG_RUN.faults, LONG_RUN.timing))
  try {
    const minutes: number[] = []
    while (minutes.length < 30) {
      // A single reading would depend on when garbage was last collected.
      const readings: number[] = []
      while (readings.length < 60) {
        const early = await Promise.race([ended, delay(1_000)])
        if (early) throw new Error(`the run ended after ${minutes.length} minutes:\n${early.stdout || early.stderr}`)
        readings.push((await memory(child.pid)).resident)
      }
      say(`minute ${minutes.push(median(readings))}: ${Math.round(median(readings))} MiB`)
    }
    const name = "the runner's resident memory after 30 minutes of faults, against that after 5"
    return against(minutes[4]!, { name, value: minutes[29]!, unit: 'MiB', aim: '<= 1.5' })
  } finally {
    child.kill('SIGINT')
    await ended
    await cli.remove()
  }
}

export const runCost: Bench = async options => {
  const { only, long } = options
  const older = only.test('cpu-older') ? await cpuRows(await checkoutOf(OLDER_COMMIT), OLDER_COMMIT, options) : []
  const now = only.test('cpu-now') ? await cpuRows(packageFolder(), 'now', options) : []
  const rows = [...older, ...now]
  if (older[0] && now[0]) {
    const { name, value, unit } = now[0]
    rows.push(against(older[0].value, { name, value, unit, aim: '<= 1.15' }))
  }
  if (long && only.test('memory')) rows.push(await memoryRow(options))
  return rows
}
