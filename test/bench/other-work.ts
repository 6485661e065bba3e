// Measures what else used the CPUs during a benchmark. The load average cannot tell, because it counts the benchmark too.
import { cpus } from 'node:os'
import { CpuLedger } from './cpu-ledger.ts'

const UPDATE_MS = 1_000
/**
 * This is about the length of one measurement. A burst of other work this long would spoil it, however long the whole
 * benchmark is.
 */
const BURST_SECONDS = 20
const QUIET: OtherWork = { mean: 0.1, peak: 0.25 }

/** Shares of the time of all cores, from 0 to 1. */
export interface OtherWork {
  readonly mean: number
  /** The share in the busiest BURST_SECONDS. */
  readonly peak: number
}

/** `used`: the CPU time of other work so far, for each core. Both are in seconds. */
type Reading = Readonly<Record<'at' | 'used', number>>

/** Runs the benchmark, and returns its result with the other work of that time, which is known only on Linux. */
export async function withOtherWork<T>(benchmark: () => Promise<T>): Promise<[T, OtherWork | undefined]> {
  if (process.platform !== 'linux') return [await benchmark(), undefined]
  using ledger = new CpuLedger()
  const readings: Reading[] = []
  const read = (): void => {
    ledger.update()
    readings.push({ at: performance.now() / 1_000, used: ledger.otherSeconds / cpus().length })
  }
  read()
  using _timer = setInterval(read, UPDATE_MS)
  const result = await benchmark()
  read()
  return [result, summarizeReadings(readings)]
}

/** Computes the shares from at least two readings, oldest first. */
export function summarizeReadings(readings: readonly Reading[]): OtherWork {
  const share = (from: Reading, to: Reading): number => Math.max(0, (to.used - from.used) / (to.at - from.at))
  const mean = share(readings[0]!, readings.at(-1)!)
  const peak = readings.reduce((most, from) => {
    const to = readings.find(({ at }) => at >= from.at + BURST_SECONDS)
    return to ? Math.max(most, share(from, to)) : most
  }, mean)
  return { mean, peak }
}

const formatShares = ({ mean, peak }: OtherWork): string =>
  `${Math.round(100 * mean)} % of the CPUs, and ${Math.round(100 * peak)} % in the busiest ${BURST_SECONDS} s`

export const describeOtherWork = (work: OtherWork | undefined): string =>
  work ? `other work used ${formatShares(work)}` : 'other work can be measured only on Linux'

/** Returns why a speed that was measured beside this work must not be published; undefined for a quiet machine. */
export function whyNotQuiet(work: OtherWork | undefined): string | undefined {
  if (work && work.mean <= QUIET.mean && work.peak <= QUIET.peak) return undefined
  return `${describeOtherWork(work)}. The limit is ${formatShares(QUIET)}`
}
