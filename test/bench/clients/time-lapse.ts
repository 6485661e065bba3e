// One long partition of each client in true time and in a time lapse. `--only` selects among `cometbft`, `cosmos` and `btcd`.
import type { Verdict } from '../../../api/verdict.ts'
import { figureOf } from '../../../chaos/report/outcome.ts'
import { hasClient } from '../../clients/testnet.ts'
import { commandLine, experimentYaml } from '../../local/command-line.ts'
import { figure } from '../report.ts'
import { type Bench, median, type Row } from '../row.ts'
import { BENCH_TESTNET, fourValidators } from './running.ts'

const FACTOR = 10
const partition = experimentYaml(BENCH_TESTNET, '{ name: cut, duration: 150s, partition: { shape: halves } }')

export const timeLapseBench: Bench = async ({ only, long, trials, say }) => {
  const rows: Row[] = []
  for (const client of ['cometbft', 'cosmos', 'btcd'] as const) {
    if (!only.test(client) || !(await hasClient(client))) continue
    const runs = (length: number, ...flags: string[]) =>
      Array.fromAsync({ length }, async () => {
        const run = await timedRun(fourValidators(client), flags)
        say(`${[client, ...flags].join(' ')}: ${figure(run.seconds)} s, ${run.verdict.result}: ${run.verdict.reason}`)
        return run
      })
    const slow = await runs(long ? 5 : 1)
    const fast = await runs(trials ?? (long || client === 'cometbft' ? 10 : 3), '--time-lapse', `${FACTOR}`)
    const seconds = (some: typeof slow): number => median(some.map(run => run.seconds))
    for (const [name, some] of [
      [client, slow],
      [`${client}, time lapse of ${FACTOR}`, fast],
    ] as const) {
      const heals = some.flatMap(({ verdict }) => figureOf(verdict, 'healed', 'tookMs') ?? []).map(ms => ms / 1_000)
      const passed = some.filter(({ verdict }) => verdict.result === 'passed').length
      const range = heals.length > 1 ? ` (${figure(Math.min(...heals))} to ${figure(Math.max(...heals))})` : ''
      rows.push(
        { name, column: 'passed', value: passed, unit: `of ${some.length}` },
        { name, column: 'heal time', value: median(heals), unit: `s${range}` },
        { name, column: 'wall time', value: seconds(some), unit: 's' },
        { name, column: 'ratio', value: seconds(some) / seconds(slow), unit: '' },
      )
    }
  }
  return rows
}

/** The time includes the start and the end of the testnet. */
async function timedRun(testnet: string, flags: readonly string[]): Promise<{ seconds: number; verdict: Verdict }> {
  const cli = commandLine()
  const began = performance.now()
  try {
    const { stdout, stderr } = await cli.run(
      'chaos',
      'run',
      cli.file('cut.yaml', partition),
      '--on',
      cli.file('net.yaml', testnet),
      '-o',
      'json',
      ...flags,
    )
    if (stdout === '') throw new Error(`no verdict:\n${stderr}`)
    return { seconds: (performance.now() - began) / 1_000, verdict: JSON.parse(stdout) }
  } finally {
    await cli.remove()
  }
}
