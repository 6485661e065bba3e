// Decides whether a chain sustains a load, by the same rule for every consensus. docs/benchmarks.md explains the rule.
import { median } from './row.ts'

export const LOAD_MS = 30_000
/** Only the blocks in this last part of the load count, because by then a chain that is too slow has fallen behind. */
const JUDGED_MS = 15_000
/**
 * A chain must make at least this many blocks. A lottery with a block a second makes fewer in only one of 1,000 runs.
 */
const MIN_BLOCKS = 5
const MAX_BACKLOG_MS = 2_000
/** The search ends when a sustained rate and a failed one are this close. */
const CLOSE_ENOUGH = 1.1
const RATES = { least: 10, first: 1_000, most: 100_000 }

/** A block of the main chain, as one node saw it. */
export interface LoadedBlock {
  /** The time counts from the beginning of the load. */
  readonly atMs: number
  /** Transactions of the load in the chain up to and including this block. */
  readonly committed: number
}

/**
 * Judges one rate. The backlog is the transactions that were due when a block arrived but are not in the chain. It is
 * expressed as the time that it takes to offer that many.
 */
function judgeLoad(rate: number, chain: readonly LoadedBlock[]) {
  const judged = chain.filter(({ atMs }) => atMs > LOAD_MS - JUDGED_MS && atMs <= LOAD_MS)
  const backlogMs = median(judged.map(({ atMs, committed }) => atMs - (1_000 * committed) / rate))
  const { atMs = 1, committed = 0 } = judged.at(-1) ?? {}
  return {
    // The result is at most what was really committed, because in so short a run a chain can commit a tenth less than
    // is offered and still pass the limit on the backlog.
    carried: Math.min(rate, (1_000 * committed) / atMs),
    isSustained: judged.length >= MIN_BLOCKS && backlogMs <= MAX_BACKLOG_MS,
    text: `${judged.length} blocks in the last ${JUDGED_MS / 1_000} s, median backlog ${backlogMs.toFixed(0)} ms`,
  }
}

/**
 * Returns what the chain commits a second at the highest rate that it sustains, which it finds by bisection. A step that throws has failed.
 * @throws Error when the chain sustains no load at all
 */
export async function highestSustained(
  offer: (rate: number) => Promise<readonly LoadedBlock[]>,
  say: (line: string) => void,
): Promise<number> {
  async function carriedAt(rate: number): Promise<number | undefined> {
    const { carried, isSustained, text } = await offer(rate).then(
      chain => judgeLoad(rate, chain),
      (error: Error) => ({ carried: 0, isSustained: false, text: error.message }),
    )
    say(`${rate} tx/s ${isSustained ? 'sustained' : 'failed'}: ${text}`)
    return isSustained ? carried : undefined
  }
  let sustained = 0
  let failed = Number.POSITIVE_INFINITY
  let best = 0
  for (let rate = RATES.first; failed > CLOSE_ENOUGH * sustained && rate <= RATES.most;) {
    if (rate < RATES.least) throw new Error(`the chain does not even sustain ${failed} transactions a second`)
    // A bisection never returns to a failed rate, and one failure may be bad luck.
    const carried = (await carriedAt(rate)) ?? (await carriedAt(rate))
    if (carried === undefined) failed = rate
    else [sustained, best] = [rate, Math.max(best, carried)]
    rate = Math.round(Number.isFinite(failed) ? (sustained + failed) / 2 : 2 * rate)
  }
  return best
}
