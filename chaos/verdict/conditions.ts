// Finding: the run can be judged, because the machine was not overloaded and the testnet was not changed.

import type { Finding } from '../../api/verdict.ts'
import { span } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import { median, quantile } from '../../foundation/statistics.ts'
import type { TestnetChange } from '../record.ts'
import { SAMPLE_MS, sampleIntervalMs } from '../run-length.ts'
import type { Observations } from './observations.ts'
import { leniencyOf, whyTooSlow } from './time-lapse.ts'
import { finding } from './wording.ts'

const { measured, unmeasured, unknown } = finding('conditions', 'Valid test conditions')

/** The machine is overloaded when timers fire this late in most nodes for BUSY_SHARE of the time: that looks like a fault. */
const LATE_TIMER_MS = 250
const BUSY_SHARE = 0.1
/** Fewer rounds have no meaningful share of late ones. */
const MIN_ROUNDS = 10
/** ... or when a round of answers before the faults takes this many times its interval. */
const LATE_ROUND_FACTOR = 2
/** ... or when blocks before the faults need this part of their interval to arrive. */
const SLOW_BLOCKS = 0.5
const MIN_SLOW_MS = 500
/** Fewer reports of blocks say nothing about their delay. */
const MIN_BLOCKS = 8
/** Some node reports some block sooner than this, also on a busy machine. */
const OLD_TIME_MS = 4_000

export function checkConditions(observations: Observations): Finding {
  const { record, newcomers } = observations
  // A node that joins as configured is not a change.
  const changes = record.changes.filter(({ node, change }) => change !== 'joined' || !newcomers.has(node))
  const limit = 'the testnet unchanged, the machine not overloaded'
  const busy = overload(observations)
  const figures = { changes: changes.length, ...(busy.lagMs !== undefined && { lagMs: Math.round(busy.lagMs) }) }
  const evidence = [...changes.map(changeText), ...busy.reasons]
  if (changes.length > 0) return unmeasured(`testnet changed: ${changesText(changes)}`, { limit, figures, evidence })
  const behindMs = blockTimeLagMs(observations)
  const overloaded = { limit, figures: { ...figures, overloaded: 1 }, evidence }
  const overloadText = `the machine was overloaded: ${busy.reasons.join('; ')}`
  // The times may be right, or wrong too, so nothing is proven.
  if (behindMs !== undefined && busy.areTimersLate) return unmeasured(overloadText, overloaded)
  if (behindMs !== undefined)
    return unmeasured(
      `the times of all blocks are ${span(behindMs)} or more behind the clock; a client must report when a block was produced, or the chain must say \`promises.blockTimes: other\``,
      { limit, figures, evidence },
    )
  // The nodes have then seen another network than in true time, so a pass proves nothing either.
  if (busy.reasons.length > 0 && record.timeLapse)
    return unmeasured(
      `the machine cannot keep up with a time lapse of ${record.timeLapse}: ${busy.reasons.join('; ')}; choose a lower factor`,
      overloaded,
    )
  if (busy.reasons.length > 0) return unknown(overloadText, overloaded)
  const lag = busy.lagMs === undefined ? '' : `; timers fired at most ${span(busy.lagMs)} late`
  return measured(true, { value: `testnet unchanged${lag}`, limit, figures, evidence })
}

/** Returns the age of the youngest block that a node reported, if that is too old for a new one. The findings date blocks by their times. */
export function blockTimeLagMs({ events, record }: Observations): number | undefined {
  const ages = events('block').map(({ event }) => event.delayMs)
  const least = ages.reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY)
  return ages.length >= MIN_BLOCKS && least >= Math.max(OLD_TIME_MS, record.testnet.blockIntervalMs) ? least : undefined
}

const words: Readonly<Record<TestnetChange['change'], string>> = {
  joined: 'joined',
  removed: 'was removed',
  restarted: 'was restarted',
  suspended: 'was suspended',
  reconfigured: 'was changed',
}
const changeText = ({ node, change }: TestnetChange): string => `${node} ${words[change]}`

/** `miner-6, miner-7 joined` */
export function changesText(changes: readonly TestnetChange[]): string {
  const kinds = [...new Set(changes.map(({ change }) => change))]
  return kinds
    .map(kind => {
      const nodes = [...new Set(changes.filter(({ change }) => change === kind).map(({ node }) => node))]
      return `${listed(nodes)} ${nodes.length > 1 ? words[kind].replace('was', 'were') : words[kind]}`
    })
    .join('; ')
}

/** Signs that the machine was too busy for its figures to count; without reasons it was not. */
export function overload(observations: Observations): {
  readonly reasons: readonly string[]
  readonly lagMs: number | undefined
  readonly areTimersLate: boolean
} {
  const { rounds, before, after, faults, deliveries, began, injecting, record } = observations
  const reasons: string[] = []
  // Most nodes together: a single late node may have a problem of its own, or a fault.
  const lags = rounds.flatMap(({ at, digests }) => {
    const running = [...digests].filter(([node]) => !observations.isLateByFault(node, at))
    const ms = median(running.flatMap(([, { lagMs }]) => lagMs ?? []))
    return ms === undefined ? [] : [{ at, ms }]
  })
  // After the faults by itself too: long faults on a quiet machine would hide it.
  const starts = [Number.NEGATIVE_INFINITY, ...(faults && after.length >= MIN_ROUNDS ? [faults.to] : [])]
  const worst = starts.flatMap(start => {
    const since = lags.filter(({ at }) => at >= start).map(({ ms }) => ms)
    return quantile(since, 1 - BUSY_SHARE) ?? []
  })
  const lagMs = worst.length > 0 ? Math.max(...worst) : undefined
  const areTimersLate = lagMs !== undefined && lagMs >= leniencyOf(record) * LATE_TIMER_MS
  if (areTimersLate) reasons.push(`timers fired ${span(lagMs)} late on half of the nodes`)
  const roundMs = (count: number): number =>
    median(before.slice(count).map(({ at }, index) => (at - before[index]!.at) / count)) ?? 0
  // Also of two at a time: clients that are asked less often give the same answer in two rounds.
  const round = Math.min(roundMs(1), roundMs(2))
  const usual = Math.max(
    SAMPLE_MS,
    record.sampleMs ?? sampleIntervalMs(record.experiment, [...observations.compiled.values()], record.testnet),
  )
  if (round >= usual * LATE_ROUND_FACTOR) reasons.push(`before the faults a round of answers took ${span(round)}`)
  const delays = deliveries(began, injecting).map(({ event }) => event.delayMs)
  const delay = median(delays)
  // Over a few hops.
  const distance = 3 * (record.testnet.latencyMs ?? 0)
  const slow = distance + Math.max(leniencyOf(record) * MIN_SLOW_MS, SLOW_BLOCKS * record.testnet.blockIntervalMs)
  if (delay !== undefined && delays.length >= MIN_BLOCKS && delay >= slow)
    reasons.push(`before the faults blocks took ${span(delay)} to arrive`)
  return { reasons: reasons.concat(whyTooSlow(observations) ?? []), lagMs, areTimersLate }
}
