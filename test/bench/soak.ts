// A soak of the CometBFT example: its verdict, and whether the memory of Trellis' own processes stays bounded.
// It takes 15 minutes, and with `--long` an hour. Needs Linux.
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Verdict } from '../../api/results/verdict.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import { CpuLedger } from './cpu-ledger.ts'
import { processKindOf } from './own-cost.ts'
import { memory } from './process-usage.ts'
import { against, type Bench, type Row } from './row.ts'

const MINUTE_MS = 60_000
const EARLY_MS = 5 * MINUTE_MS
/** Memory rises and falls with each round, so the peaks in this time before the two moments are compared. */
const WINDOW_MS = 3 * MINUTE_MS
const SAMPLE_MS = 2_000
const MAX_RATIO = 1.5

/** The resident MiB of each kind of process. */
type MemorySample = { readonly at: number; readonly byKind: ReadonlyMap<string, number> }

export const soakBench: Bench = async ({ long, say }) => {
  const minutes = long ? 60 : 15
  const cli = commandLine(realNodes)
  try {
    using ledger = new CpuLedger()
    const testnet = join(packageFolder(), 'examples/clients/cometbft.yaml')
    const args = [
      'chaos',
      'run',
      'soak',
      '--on',
      testnet,
      '--for',
      `${minutes}m`,
      '--report',
      'soak.html',
      '-o',
      'json',
    ]
    say(`a soak of ${minutes} minutes`)
    const { ended } = cli.start(args)
    const samples: MemorySample[] = []
    while (!(await Promise.race([ended, delay(SAMPLE_MS, false)]))) samples.push(await sampleMemory(ledger))
    const { stdout, stderr } = await ended
    if (stdout === '') throw new Error(`the soak gave no verdict: ${stderr.slice(-2_000)}`)
    const { result, reason, soak } = JSON.parse(stdout) as Verdict
    if (!soak || soak.elapsedMs < minutes * MINUTE_MS) throw new Error(`the soak ended early, ${result}: ${reason}`)
    const peakBefore = (ms: number, kinds: readonly string[]): number => {
      const to = soak.startedAt + ms
      const inside = samples.filter(({ at }) => at > to - WINDOW_MS && at <= to)
      return Math.max(...inside.map(({ byKind }) => kinds.reduce((sum, kind) => sum + (byKind.get(kind) ?? 0), 0)))
    }
    const memoryRow = (whose: string, kinds: readonly string[]): Row =>
      against(peakBefore(EARLY_MS, kinds), {
        name: `memory of ${whose} after ${minutes} minutes, against that after five`,
        value: peakBefore(soak.elapsedMs, kinds),
        unit: 'MiB',
        aim: `<= ${MAX_RATIO} x`,
      })
    const own = [...new Set(samples.flatMap(({ byKind }) => [...byKind.keys()]))].filter(kind => kind !== 'clients')
    const { passed, inconclusive } = soak.rounds
    return [
      { name: 'rounds that passed', value: passed, unit: `of ${passed + inconclusive}`, note: `${result}: ${reason}` },
      memoryRow('all of Trellis', own),
      memoryRow('the runner', ['runners']),
      memoryRow('the sidecars', ['sidecars']),
      { name: 'size of the report', value: statSync(join(cli.folder, 'soak.html')).size / 1_000, unit: 'kB' },
    ]
  } finally {
    await cli.remove()
  }
}

async function sampleMemory(ledger: CpuLedger): Promise<MemorySample> {
  const byKind = new Map<string, number>()
  for (const { pid, command } of ledger.update()) {
    const kind = processKindOf(command)
    // A process that has just ended has no memory.
    byKind.set(kind, (byKind.get(kind) ?? 0) + ((await memory(pid)).resident || 0))
  }
  return { at: Date.now(), byKind }
}
