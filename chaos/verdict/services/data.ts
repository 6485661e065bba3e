// Judges whether the data of a service, such as an indexer, agrees with that of its node. A *reading* asks both with
// the requests in the service's `compare`. The chain moves on between the two requests, and even a sound service lags,
// so only a lasting difference can fail a run.

import { required } from '../../../foundation/required.ts'
import { span } from '../../../foundation/text/format.ts'
import { REPEATS } from '../../history/constants.ts'
import { followsWithinMs } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { moment } from '../../history/wording.ts'
import type { RecordedReading } from '../../journal/record.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { type Answer, doubts, missedLimit, passes } from '../answer.ts'

interface Times {
  /** When the nodes had healed. */
  readonly since: number
  /** When the service had caught up. */
  readonly from: number
  /** When the service's time to recover is over. */
  readonly dueAt: number
}

/** Returns the longest end of the list in which all items pass the test. */
const trailing = <T>(items: readonly T[], holds: (item: T) => unknown): T[] =>
  items.slice(items.findLastIndex(item => !holds(item)) + 1)

/** Returns the time from the first of these readings to the last. The list must not be empty. */
const timeOfReadings = (readings: readonly RecordedReading[]): TimeSpan => ({
  from: required(readings[0], 'the first reading').at,
  to: required(readings.at(-1), 'the last reading').at,
})

/**
 * Returns the answer on the data of one service.
 * @param serviceHistory The history of the services.
 * @param all The readings of the service, including the one from before the faults.
 */
export function judgeData(
  serviceHistory: RunHistory,
  all: readonly RecordedReading[],
  { since, from, dueAt }: Times,
): Answer {
  const lagMs = followsWithinMs(serviceHistory.record.testnet)
  const lastsMs = Math.max(lagMs, serviceHistory.record.experiment.heal.withinMs / 2)
  const readings = all.filter(({ at }) => at >= from)
  const last = required(readings.at(-1), 'the last reading of a service')
  const { service: name, node } = last
  /**
   * Returns the comparison whose value from the node equals the service's value in this reading. Unless both requests
   * named the same height (`isPinned`), the service may lag, so the node's values of the last `lagMs` count too.
   */
  const matchOf = (reading: RecordedReading) => {
    const { at, comparison } = reading
    const earlier = all.filter(other => other.at >= Math.max(since, at - lagMs) && other.at < at)
    const candidates = [reading, ...(comparison?.isPinned ? [] : earlier)].flatMap(each => each.comparison ?? [])
    return candidates.find(each => each.node === comparison?.service)
  }
  const hasLasted = (streak: readonly RecordedReading[]): boolean => {
    if (streak.length < REPEATS) return false
    const time = timeOfReadings(streak)
    return time.to >= dueAt && time.to - time.from >= lastsMs
  }
  const missed = (streak: readonly RecordedReading[], text: string, evidence: readonly string[] = []): Answer => {
    const time = timeOfReadings(streak)
    const miss = { from: time.from, to: serviceHistory.lastRoundAt, node: name, missedMs: time.to - time.from - lagMs }
    return missedLimit(serviceHistory, miss, { text, evidence })
  }

  const differing = trailing(
    readings.filter(({ comparison }) => comparison),
    reading => !matchOf(reading) && !reading.comparison?.isOrderUnclear,
  )
  const { differences = [], isPinned = false } = differing.at(-1)?.comparison ?? {}
  // Without a common height, a lagging service always differs somewhere. So one and the same difference must last.
  const lasting = differences
    .map(text => ({
      text,
      seen: trailing(differing, it => isPinned || required(it.comparison, 'a comparison').differences.includes(text)),
    }))
    .filter(({ seen }) => hasLasted(seen))
  const [firstLasting] = lasting
  if (firstLasting) {
    const { text, seen } = firstLasting
    const said = `the data of ${name} still differed from that of ${node} ${moment(serviceHistory, timeOfReadings(seen).to)}: ${text}`
    return missed(
      seen,
      said,
      lasting.slice(1).map(each => each.text),
    )
  }

  const failureOf = (reading: RecordedReading) => reading.compareFailure ?? reading.progressFailure
  const unanswered = trailing(readings, reading => !reading.comparison && failureOf(reading)?.side !== 'node')
  const why = last.silence ?? failureOf(last)?.message ?? '`progress` gave no height'
  // If the answer does not fit the request's expression, and never has, the mistake may be in the user's file.
  const isSuspect = failureOf(last)?.isMistake && !all.some(({ comparison }) => comparison)
  if (hasLasted(unanswered) && !isSuspect && (last.silence ?? failureOf(last)))
    return missed(unanswered, `${name} gave no data for ${span(last.at - timeOfReadings(unanswered).from)}: ${why}`)

  const agreed = readings.findLast(reading => matchOf(reading)?.isEmpty === false)
  if (agreed && last.at - agreed.at <= lagMs)
    return passes(
      `its data agreed with that of ${node} (${required(matchOf(agreed), 'the matching answer of', node).summary})`,
      agreed !== last,
    )
  const isOpen = last.at < dueAt
  if (!last.comparison)
    return doubts(
      isSuspect ? 'failed-command' : 'missing-data',
      `the data of ${name} was not compared: ${why}`,
      isOpen || !isSuspect,
    )
  if (matchOf(last))
    return doubts(
      'missing-data',
      `${name} and ${node} both gave an empty answer, which proves nothing: let the experiment make data for \`compare\``,
      isOpen,
    )
  if (last.comparison.isOrderUnclear)
    return doubts(
      'missing-data',
      `${name} and ${node} gave an object with a list in another order, which counts only if that object is a row: select the rows as a list, as in \`value: '[items]'\`; ${last.comparison.differences[0]}`,
      isOpen,
    )
  const hint = isOpen || isPinned ? '' : '; if the chain keeps changing the answer, limit both requests to `$height`'
  return doubts(
    'too-short',
    `the data of ${name} differed from that of ${node}, but not for long: ${differences[0]}${hint}`,
  )
}
