// Measures the throughput, the errors, and the times to inclusion and to finality of the workload's transactions. The
// limits, the report and the screens of a running experiment all get these figures from here. A transaction counts for
// the moment at which it was sent.

import type { TrafficSeries, WaitStage, Waits } from '../../../api/results/traffic.ts'
import { isFinalByVotes } from '../../../api/testnet/promises.ts'
import { required } from '../../../foundation/required.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { SPELL_MS } from '../constants.ts'
import type { RunHistory } from '../history.ts'
import { oncePerHistory } from '../once.ts'
import { highestFinalized } from '../rounds.ts'
import { isWithin, lastIndexUpTo } from '../spans.ts'
import { type WorkloadHistory, workloadOf } from './workload.ts'
import type { TransactionFacts } from './workload-log.ts'
import { firstSendOf } from './workload-log.ts'

/**
 * When a transaction reached each stage on the final chain. A time is Infinity if it was not seen to reach that stage.
 */
interface Transit extends Readonly<Record<WaitStage, number>> {
  readonly sentAt: number
  readonly isError: boolean
  /**
   * The transaction had reached no further stage by this time. It is undefined if nobody waits for the transaction, as
   * after a refusal.
   */
  readonly watchedUntil: number | undefined
}

/** Returns whether the chain has finality. Clients that report no final block may have none. */
export const hasFinality = ({ record, rounds }: RunHistory): boolean =>
  isFinalByVotes(record.testnet.finality) || (record.testnet.finality === 'reported' && highestFinalized(rounds) > 0)

/** Returns the times of each transaction that the workload sent, without the losers of deliberate conflicts. */
const transitsOf = oncePerHistory((history): Transit[] => {
  const workload = workloadOf(history)
  const { log, chain, includedIn } = workload
  const unread = chain.filter(({ results }) => !results)
  const unreadAt = new Map<number | undefined, (typeof chain)[number]>(unread.map(block => [block.height, block]))
  const losers = conflictLosers(workload)
  const isInstant = history.record.testnet.finality === 'instant'
  const transits: Transit[] = []
  for (const transaction of log.sent) {
    const { start: sentAt, id } = firstSendOf(transaction)
    const accepted = transaction.sends.find(({ outcome }) => outcome === 'ok')
    // If the transaction is in no block that was read, the height in the node's answer may name an unread block.
    const block = includedIn(transaction) ?? unreadAt.get(accepted?.height)
    if (!block && losers.has(transaction)) continue
    // Some nodes answer a send only once it is in a block, and give the height. That may be before a sample shows it.
    const answeredAt = accepted?.height !== undefined && (block || isInstant) ? accepted.end : Infinity
    const inclusion = Math.min(block?.seenAt ?? Infinity, answeredAt)
    const finality = isInstant ? inclusion : (block?.finalAt ?? Infinity)
    // A transaction that was not found may be in the first unread block after it was sent. So it is known to have
    // waited only until that block.
    const hiddenIn = block ? undefined : unread[lastIndexUpTo(unread, ({ seenAt }) => seenAt, sentAt) + 1]
    const isAwaited = inclusion < Infinity || (accepted && id !== undefined)
    const watchedUntil = isAwaited ? Math.min(history.ended, hiddenIn?.seenAt ?? Infinity) : undefined
    transits.push({ sentAt, isError: !accepted, inclusion, finality, watchedUntil })
  }
  return transits
})

/** Returns the transactions that lost a deliberate conflict, and those that needed them. They were meant to fail. */
function conflictLosers({ log, includedIn }: WorkloadHistory): Set<TransactionFacts | undefined> {
  const absent = log.sent.filter(transaction => !includedIn(transaction))
  const bySpent = Map.groupBy(absent, transaction => firstSendOf(transaction).spends)
  const losers = new Set<TransactionFacts | undefined>()
  for (const transaction of absent.length > 0 ? log.sent : []) {
    const { spends, isReplacement, start } = firstSendOf(transaction)
    const rivals = spends === undefined || isReplacement ? undefined : bySpent.get(spends)
    if (!rivals || !includedIn(transaction)) continue
    // A rival has lost if a node accepted it, or if it was still being sent when the winner was. Otherwise it had
    // already failed, and the workload only used its nonce again, which is not a conflict.
    for (const rival of rivals)
      if (rival.sends.some(({ outcome, end }) => outcome === 'ok' || end > start)) losers.add(rival)
    bySpent.delete(spends)
  }
  for (const transaction of absent) {
    const { follows } = firstSendOf(transaction)
    if (follows !== undefined && losers.has(log.find(follows))) losers.add(transaction)
  }
  return losers
}

/**
 * Returns the median and the 99th percentile of the time from sending until a stage, or undefined without any
 * transaction. A transaction that has not reached the stage counts with the time that it has waited so far. A
 * percentile that depends on such a transaction is *open*, which means that it is only a lower bound. Some transactions
 * are always on their way when a run ends. So those that were sent less than the longest measured time before `endsAt`
 * can raise a percentile, but do not leave it open.
 */
function waitsOf(transits: readonly Transit[], stage: WaitStage, endsAt: number): Waits | undefined {
  const times: number[] = []
  const waiting: Transit[] = []
  for (const transit of transits)
    if (transit[stage] < endsAt) times.push(transit[stage] - transit.sentAt)
    else if (transit.watchedUntil !== undefined) waiting.push(transit)
  if (times.length + waiting.length === 0) return undefined
  const arrived = new Float64Array(times).sort()
  const overdue = waiting.filter(({ sentAt }) => sentAt < endsAt - (arrived.at(-1) ?? 0))
  const waitedMs = ({ watchedUntil, sentAt }: Transit): number =>
    Math.min(endsAt, required(watchedUntil, 'the end of the wait for a transaction')) - sentAt
  const withWaited = (pending: readonly Transit[]): Float64Array =>
    pending.length === 0 ? arrived : new Float64Array(times.concat(pending.map(waitedMs))).sort()
  const due = withWaited(overdue)
  const all = overdue.length === waiting.length ? due : withWaited(waiting)
  const percentile = (part: number) => {
    const rankIn = ({ length }: Float64Array): number => Math.ceil(part * length) - 1
    const ms = Math.max(0, required(all[rankIn(all)], 'the wait at percentile', part), due[rankIn(due)] ?? 0)
    // The percentile is open if too few transactions have arrived within `ms` to fill its rank by themselves.
    return { ms: Math.round(ms), isOpen: (arrived[rankIn(due)] ?? Infinity) > ms }
  }
  const median = percentile(0.5)
  const p99 = percentile(0.99)
  return {
    medianMs: median.ms,
    p99Ms: p99.ms,
    ...(median.isOpen && { isMedianOpen: true }),
    ...(p99.isOpen && { isP99Open: true }),
  }
}

const summarize = (transits: readonly Transit[], withFinality: boolean, endsAt = Infinity) => ({
  sent: transits.length,
  errors: transits.reduce((sum, { isError }) => sum + Number(isError), 0),
  inclusion: waitsOf(transits, 'inclusion', endsAt),
  finality: withFinality ? waitsOf(transits, 'finality', endsAt) : undefined,
})

/** Returns the figures of the transactions that were sent in the spans. */
export function trafficIn(history: RunHistory, spans: readonly TimeSpan[]) {
  const sent = transitsOf(history).filter(({ sentAt }) => isWithin(spans, sentAt))
  // If the spans end at the first fault or with the run, the waits are cut off there. Relative limits compare with the
  // time before the faults, so that time must not include a wait which the faults have prolonged.
  const endsAt = [history.injecting, history.ended].find(end => end === spans.at(-1)?.to)
  return summarize(sent, hasFinality(history), endsAt)
}

/**
 * Returns the figures from `history.began` on, in at most `maxIntervals` whole intervals. Returns undefined if nothing
 * was sent.
 */
export function trafficSeriesOf(history: RunHistory, maxIntervals: number): TrafficSeries | undefined {
  const { began, ended, record } = history
  const transits = transitsOf(history)
  // An interval is a whole number of block intervals, because the throughput would otherwise swing.
  const { blockIntervalMs } = record.testnet
  const blocks = Math.ceil(Math.max(SPELL_MS, (ended - began) / maxIntervals) / blockIntervalMs)
  const intervalMs = Math.ceil(blocks * blockIntervalMs)
  const indexAt = (at: number): number => Math.floor((at - began) / intervalMs)
  if (transits.length === 0 || indexAt(ended) < 1) return undefined
  const slices = Array.from({ length: indexAt(ended) }, () => ({ sent: [] as Transit[], included: 0 }))
  for (const transit of transits) {
    slices[indexAt(transit.sentAt)]?.sent.push(transit)
    const slice = slices[indexAt(transit.inclusion)]
    if (slice) slice.included++
  }
  const withFinality = hasFinality(history)
  const intervals = slices.map(({ sent, included }, index) => ({
    hasFault: record.windows.some(
      ({ injectedAt, endedAt }) => indexAt(injectedAt ?? Infinity) <= index && index <= indexAt(endedAt ?? Infinity),
    ),
    included,
    ...summarize(sent, withFinality),
  }))
  return { intervalMs, intervals }
}
