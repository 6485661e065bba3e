// Whether the data of a service agrees with that of its node. The chain moves on between the two requests, and a sound service
// lags, so only a difference that stays can fail a run.

import { span } from '../../../foundation/text/format.ts'
import { REPEATS } from '../../history/constants.ts'
import { followsWithinMs } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { moment } from '../../history/wording.ts'
import type { RecordedReading } from '../../journal/record.ts'
import { type Answer, doubts, missedLimit, passes } from '../answer.ts'

interface Times {
  /** When the nodes had healed, when the service had caught up, and when its time is over. */
  readonly since: number
  readonly from: number
  readonly dueAt: number
}

/** Returns the longest end of the list in which all items pass the test. */
const trailing = <T>(items: readonly T[], holds: (item: T) => unknown): T[] =>
  items.slice(items.findLastIndex(item => !holds(item)) + 1)

/** `all`: the readings of the service, with the one from before the faults. `own`: the history of the services. */
export function judgeData(own: RunHistory, all: readonly RecordedReading[], { since, from, dueAt }: Times): Answer {
  const lagMs = followsWithinMs(own.record.testnet)
  const lastsMs = Math.max(lagMs, own.record.experiment.heal.withinMs / 2)
  const readings = all.filter(({ at }) => at >= from)
  const last = readings.at(-1)!
  const { service: name, node } = last
  /** Returns the answer of the node that the service agrees with. Without a height in the requests, it may be a little older. */
  const matchOf = (reading: RecordedReading) => {
    const { at, comparison } = reading
    const earlier = all.filter(other => other.at >= Math.max(since, at - lagMs) && other.at < at)
    const candidates = [reading, ...(comparison?.isPinned ? [] : earlier)].flatMap(each => each.comparison ?? [])
    return candidates.find(each => each.node === comparison?.service)
  }
  const hasLasted = (some: readonly RecordedReading[]): boolean =>
    some.length >= REPEATS && some.at(-1)!.at >= dueAt && some.at(-1)!.at - some[0]!.at >= lastsMs
  const missed = (some: readonly RecordedReading[], text: string, evidence: readonly string[] = []): Answer => {
    const miss = { from: some[0]!.at, to: own.lastRoundAt, node: name, missedMs: some.at(-1)!.at - some[0]!.at - lagMs }
    return missedLimit(own, miss, { text, evidence })
  }

  const differing = trailing(
    readings.filter(({ comparison }) => comparison),
    reading => !matchOf(reading) && !reading.comparison?.isOrderUnclear,
  )
  const { differences = [], isPinned = false } = differing.at(-1)?.comparison ?? {}
  const lasting = differences
    .map(text => ({ text, seen: trailing(differing, it => isPinned || it.comparison!.differences.includes(text)) }))
    .filter(({ seen }) => hasLasted(seen))
  if (lasting.length > 0) {
    const { text, seen } = lasting[0]!
    const said = `the data of ${name} still differed from that of ${node} ${moment(own, seen.at(-1)!.at)}: ${text}`
    return missed(
      seen,
      said,
      lasting.slice(1).map(each => each.text),
    )
  }

  const failureOf = (reading: RecordedReading) => reading.compareFailure ?? reading.progressFailure
  const unanswered = trailing(readings, reading => !reading.comparison && failureOf(reading)?.side !== 'node')
  const why = last.silence ?? failureOf(last)?.message ?? '`progress` gave no height'
  // A request that has never had a fitting answer may be wrong itself.
  const isSuspect = failureOf(last)?.isMistake && !all.some(({ comparison }) => comparison)
  if (hasLasted(unanswered) && !isSuspect && (last.silence ?? failureOf(last)))
    return missed(unanswered, `${name} gave no data for ${span(last.at - unanswered[0]!.at)}: ${why}`)

  const agreed = readings.findLast(reading => matchOf(reading)?.isEmpty === false)
  if (agreed && last.at - agreed.at <= lagMs)
    return passes(`its data agreed with that of ${node} (${matchOf(agreed)!.summary})`, agreed !== last)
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
