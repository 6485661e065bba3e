// Cuts four validators in half, for each client and for each network stack of the built-in node, and reports the times
// of the heal.
import { setTimeout as delay } from 'node:timers/promises'
import type { Verdict } from '../../../api/results/verdict.ts'
import { clientNames } from '../../../api/testnet/protocols.ts'
import { type StackName, stacks } from '../../../api/testnet/stacks.ts'
import { hasClient } from '../../clients/testnet.ts'
import { type CommandLine, experimentYaml } from '../../local/command-line.ts'
import { type Bench, type BenchOptions, median, percentile, type Row } from '../row.ts'
import { BENCH_TESTNET, fourValidators, withTestnet } from './running.ts'

/** `lastRepeatS`: a short benchmark repeats no run later than this after its start, so that slow clients do not prolong it. */
const partitions = [
  { seconds: 10, short: 3, long: 15, lastRepeatS: 100 },
  { seconds: 60, short: 2, long: 7, lastRepeatS: 180 },
]
/** Maps the figures of the finding `healed` to the columns of the table. */
const steps = { noticedMs: 'noticed', reconnectedMs: 'reconnected', caughtUpMs: 'caught up', tookMs: 'one head' }

const stackYaml = (stack: StackName): string => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: ${BENCH_TESTNET} }
spec:
  chain: { blockInterval: 1s }
  network: { stack: ${stack}, topology: { shape: full } }
  groups: [{ name: validator, role: miner, count: 4 }]
`

/**
 * All testnets run at the same time, because they mostly wait. Their starts are this far apart, because a start takes
 * both cores.
 */
const START_APART_MS = 2_000

export const healRows: Bench = async options => {
  const networks: { yaml: string; cases: HealCase[] }[] = []
  for (const client of [...clientNames, 'exec'] as const)
    for (const injector of injectorsOf(client, options)) {
      const cases = casesOf(client, injector, options)
      if (cases.length > 0 && (await hasClient(client)))
        networks.push({ yaml: fourValidators(client, { kernel: injector === 'kernel' }), cases })
    }
  for (const stack of stacks) {
    const cases = casesOf(stack, 'userspace', options)
    if (cases.length > 0) networks.push({ yaml: stackYaml(stack), cases })
  }
  const startedAt = performance.now()
  const elapsedS = (): number => (performance.now() - startedAt) / 1_000
  const measured = networks.map(async ({ yaml, cases }, index) => {
    await delay(index * START_APART_MS)
    // One testnet that fails must not cost the figures of all others.
    return await measure(yaml, cases, elapsedS, options).catch(error => {
      options.say(`${cases[0]!.name}: not measured: ${error}`)
      process.exitCode = 1
      return cases.flatMap(({ name }) => rowsOf(name, []))
    })
  })
  return (await Promise.all(measured)).flat()
}

interface HealCase {
  readonly name: string
  readonly injector: Verdict['fidelity']
  readonly seconds: number
  readonly count: number
  readonly lastRepeatS: number
}

/** Both injectors for every client would overload two cores, so a run of all rows compares them on CometBFT only. */
function injectorsOf(client: string, { only }: BenchOptions): HealCase['injector'][] {
  const isSelection = !only.test('')
  if (isSelection || client === 'cometbft') return ['kernel', 'userspace']
  return [process.platform === 'linux' ? 'kernel' : 'userspace']
}

const casesOf = (network: string, injector: HealCase['injector'], options: BenchOptions): HealCase[] =>
  partitions
    .map(({ seconds, short, long, lastRepeatS }) => ({
      name: `${network}, ${injector}, ${seconds} s`,
      injector,
      seconds,
      count: options.trials ?? (options.long ? long : short),
      lastRepeatS: options.long || options.trials ? Number.POSITIVE_INFINITY : lastRepeatS,
    }))
    .filter(({ name }) => options.only.test(name))

const measure = (
  yaml: string,
  cases: readonly HealCase[],
  elapsedS: () => number,
  { say }: BenchOptions,
): Promise<Row[]> =>
  withTestnet(yaml, async ({ cli, record }) => {
    const rows: Row[] = []
    for (const each of cases) {
      if (each.injector === 'kernel' && !record.nodes[0]!.inside) {
        say(`${each.name}: skipped: ${record.whyNoNamespaces ?? 'its nodes have no network namespaces'}`)
        continue
      }
      const verdicts: Verdict[] = []
      let runs = 0
      do {
        const verdict = await cut(cli, each)
        say(`${elapsedS().toFixed()} s: ${each.name}: ${verdict.result}: ${verdict.reason}`)
        // In an inconclusive run the fault may have ended early, so its times mean nothing.
        if (verdict.result !== 'inconclusive') verdicts.push(verdict)
      } while (++runs < each.count && elapsedS() < each.lastRepeatS)
      rows.push(...rowsOf(each.name, verdicts))
    }
    return rows
  })

async function cut(cli: CommandLine, { seconds, injector }: HealCase): Promise<Verdict> {
  const fault = `{ name: cut, duration: ${seconds}s, partition: { shape: halves } }`
  const file = cli.file(
    'cut.yaml',
    `${experimentYaml(BENCH_TESTNET, fault)}  injector: ${injector}\n  heal: { observe: 3s }\n`,
  )
  const { stdout, stderr } = await cli.run('chaos', 'run', file, '-o', 'json')
  if (stdout === '') throw new Error(stderr)
  return JSON.parse(stdout) as Verdict
}

const inSeconds = (value: number) => ({ value, unit: Number.isNaN(value) ? '' : 's' })

/** Each median is of the runs in which the step was seen. */
function rowsOf(name: string, verdicts: readonly Verdict[]): Row[] {
  const secondsTo = (step: string): number[] =>
    verdicts
      .flatMap(({ findings }) => findings.find(({ id }) => id === 'healed')?.figures[step] ?? [])
      .map(ms => ms / 1_000)
  const healed = secondsTo('tookMs')
  return [
    { name, column: 'healed', value: healed.length, unit: `of ${verdicts.length}` },
    ...Object.entries(steps).map(([step, column]) => ({ name, column, ...inSeconds(median(secondsTo(step))) })),
    { name, column: 'one head, worst', ...inSeconds(percentile(healed, 100)) },
  ]
}
