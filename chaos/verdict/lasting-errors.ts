// The one rule for errors: a healthy node must not keep failing a request that it promises to serve (ADR 13). The
// checks of the workload pass their requests to `judgeLastingErrors`, which looks for *streaks* of failures.

import { isRateLimit } from '../../api/observing/observation.ts'
import type { Operation } from '../../api/workload/operations.ts'
import { required } from '../../foundation/required.ts'
import { span } from '../../foundation/text/format.ts'
import { REPEATS } from '../history/constants.ts'
import { respondsWithinMs } from '../history/heal.ts'
import type { RunHistory } from '../history/history.ts'
import { forgivenMs } from '../history/lateness.ts'
import { timelineOf } from '../history/nodes/timeline.ts'
import { lastIndexUpTo, partsInside, totalMs } from '../history/spans.ts'
import { moment } from '../history/wording.ts'
import type { TimeSpan } from '../model/network/connectivity.ts'
import { type Answer, doubts, missedLimit, passes } from './answer.ts'
import { healthOf, servingTimes } from './health.ts'

/** One request to a node. */
export interface Try {
  readonly node: string
  readonly start: number
  readonly end: number
  /** The request in words, such as "the read of KEY". The repetitions of a request have the same text. */
  readonly request: string
  readonly failed?: boolean | undefined
  readonly reason?: string | undefined
  /** The operation that is shown as evidence of a failure. */
  readonly operation?: Operation
}

export interface RequestKind {
  /** Names all requests of the kind, such as "every read". */
  readonly name: string
  /**
   * Names most of them, such as "almost every read". With this name, a rare answer does not make up for the errors
   * around it.
   */
  readonly nameOfMost?: string
  /**
   * True if the node serves these requests without an index that it may have to rebuild after a restart. Once a
   * restarted process has served the first one, later streaks of the whole kind get no time for its start.
   */
  readonly needsNoIndex?: boolean
  /** The groups that must serve this kind even if none of their nodes has ever answered it. */
  readonly owedBy?: readonly (string | undefined)[]
  /** The longest time for which a request may fail, and the field that sets it. By default that is `respondsWithin`. */
  readonly within?: { readonly ms: number; readonly field: string }
}

/** The failed tries of one request at one process, without a success between them. */
interface Streak {
  readonly request: string
  readonly tries: Try[]
  /** Errors before this time are excused, because the process was still starting. */
  readonly owedFrom: number
  /** How many tries have succeeded since the streak's last try, up to the next streak of its request. */
  answers: number
}

/**
 * Judges the tries of one kind of request at all nodes. A node fails if one request, or the whole kind, failed
 * repeatedly and for longer than the limit while the node was healthy and followed the chain.
 *
 * The caller leaves out the failures of requests that the chain does not promise to serve, such as those for pruned
 * data. A group of nodes that has never answered the kind may not be meant to, so its errors are not judged. Returns at
 * most one answer for each process. One that passes only keeps the run going for more tries.
 */
export function judgeLastingErrors(history: RunHistory, tries: readonly Try[], kind: RequestKind): Answer[] {
  if (!tries.some(({ failed }) => failed)) return []
  const answered = tries.filter(({ failed }) => !failed)
  const groupOf = (node: string) => history.nodeOf(node)?.group
  const offering = new Set([...answered.map(({ node }) => groupOf(node)), ...(kind.owedBy ?? [])])
  const counted = tries.filter(({ reason = '' }) => !isRateLimit(reason)).sort((a, b) => a.start - b.start)
  return [...Map.groupBy(counted, ({ node }) => node)].flatMap(([node, ofNode]) => {
    if (!history.full.includes(node) || !offering.has(groupOf(node)) || !ofNode.some(({ failed }) => failed)) return []
    const serving = servingTimes(history, node, answered)
    const starts = startsOf(history, node)
    const byProcess = Map.groupBy(ofNode, ({ start }) => lastIndexUpTo(starts, at => at, start))
    return [...byProcess].flatMap(([index, ofProcess]) => {
      // These tries came before the node's first known start.
      if (index < 0) return []
      // A process may build its index after its start. It has as long for that as for any recovery.
      const readyAt = required(starts[index], 'start', index) + history.record.experiment.heal.withinMs
      const streaks = findStreaks(ofProcess, kind, readyAt, index > 0)
      const answers = [...streaks, ...joinStreaks(streaks, kind)].flatMap(
        streak => judgeStreak(history, streak, kind, serving) ?? [],
      )
      // The worst answer stands for the process: a failure, else a doubt, else a pass.
      return [false, null, true].flatMap(holds => answers.find(answer => answer.holds === holds) ?? []).slice(0, 1)
    })
  })
}

/**
 * Returns when the node, or one of its processes, started. The samples of an attached node do not show its restarts.
 */
export function startsOf(history: RunHistory, node: string): number[] {
  const { processes, stops, partlyEnded } = timelineOf(history, node)
  const ends = [...stops.filter(({ how }) => how !== 'pause'), ...partlyEnded]
  return [...processes.map(({ startedAt }) => startedAt), ...ends.map(({ to }) => to)].sort((a, b) => a - b)
}

/**
 * Returns the streaks of the whole kind and of each request in the tries of one process, the earliest first. Until
 * `readyAt` the process may still be starting, unless an earlier success has shown that it is ready.
 */
function findStreaks(tries: readonly Try[], kind: RequestKind, readyAt: number, isRestart: boolean): Streak[] {
  const streaks: Streak[] = []
  const newest = new Map<string, Streak>()
  const answered = new Set<string>()
  for (const attempt of tries)
    for (const request of new Set([kind.name, attempt.request])) {
      const streak = newest.get(request)
      if (!attempt.failed) {
        answered.add(request)
        if (streak) streak.answers++
      } else if (streak?.answers === 0) streak.tries.push(attempt)
      else {
        // `proof` is the request whose earlier success shows that the process is ready. For the first process, any
        // request of the kind does. A restarted one may index its newest blocks long before the old ones. So if the
        // kind needs an index, it must be the very request that has failed now.
        const proofAfterRestart = kind.needsNoIndex ? request : attempt.request
        const proof = isRestart ? proofAfterRestart : kind.name
        const begun = { request, tries: [attempt], owedFrom: answered.has(proof) ? -Infinity : readyAt, answers: 0 }
        streaks.push(begun)
        newest.set(request, begun)
      }
    }
  return streaks
}

/**
 * Joins long streaks of the whole kind that only one or two successes separate, and returns each such series as one
 * streak. Otherwise a node that serves one read in ten might never have a streak that lasts longer than the limit.
 */
function joinStreaks(streaks: readonly Streak[], { name, nameOfMost }: RequestKind): Streak[] {
  if (nameOfMost === undefined) return []
  const series: Streak[][] = [[]]
  for (const streak of streaks.filter(({ request }) => request === name)) {
    const isLong = oneAfterAnother(streak.tries).length >= REPEATS
    if (isLong) required(series.at(-1), 'the last series').push(streak)
    if (!isLong || streak.answers >= REPEATS) series.push([])
  }
  return series
    .filter(parts => parts.length > 1)
    .map(parts => ({
      request: nameOfMost,
      tries: parts.flatMap(({ tries }) => tries),
      owedFrom: required(parts[0], 'the first streak of a series').owedFrom,
      answers: required(parts.at(-1), 'the last streak of a series').answers,
    }))
}

/**
 * Returns the answer on one streak, or undefined if the streak proves nothing and is not worth waiting for. Only tries
 * within `serving` count, which are the times in which the node had to serve such requests.
 */
function judgeStreak(
  history: RunHistory,
  streak: Streak,
  { within }: RequestKind,
  serving: readonly TimeSpan[],
): Answer | undefined {
  const { record, lastRoundAt } = history
  const { ms: limitMs, field } = within ?? { ms: respondsWithinMs(record.testnet), field: 'promises.respondsWithin' }
  const { node, start: beganAt } = required(streak.tries[0], 'the first try of a streak')
  const owed = oneAfterAnother(
    streak.tries.filter(({ start, end }) => serving.some(it => it.from <= start && end <= it.to)),
  )
  // A try is recorded only when it has ended. If the request hangs, its next try may be under way, and is assumed to
  // take as long as the last one.
  const newest = required(streak.tries.at(-1), 'the last try of a streak')
  const isRecent = newest.end + (newest.end - newest.start) > lastRoundAt - limitMs
  const mayGoOn = streak.answers === 0 && isRecent && timelineOf(history, node).damagedAt > lastRoundAt
  // The runner repeats a failed request until the run ends, even at a node that need not serve it. So a streak keeps
  // the run going only for `REPEATS` times the limit, counted from when its tries could first count.
  const healthyAt = healthOf(history).get(node)?.at(-1)?.from ?? beganAt
  const isOpen = mayGoOn && lastRoundAt < Math.max(beganAt, healthyAt, streak.owedFrom) + REPEATS * limitMs
  if (owed.length < REPEATS) return isOpen ? passes('no request kept failing', true) : undefined

  const first = required(owed[0], 'the first try that counts')
  const last = required(owed.at(-1), 'the last try that counts')
  const time = { from: first.start, to: last.start }
  const failed = `${node} failed ${streak.request} for ${span(last.start - first.start)}`
  const said = {
    text: `${failed}, beginning ${moment(history, first.start)}: ${last.reason ?? 'no reason'}`,
    limit: `a healthy node fails no request for ${span(limitMs)} (\`${field}\`)`,
    at: first.start,
    nodes: [node],
    operations: [first, last].flatMap(({ operation }) => operation ?? []),
    premises: ['disk'],
    symptom: 'lasting-error',
  } as const
  // The streak must have lasted longer than the limit, and beyond the time that the process had for its start.
  const missedMs = Math.min(totalMs(partsInside(serving, time)) - limitMs, last.start - streak.owedFrom)
  if (missedMs <= 0) return mayGoOn ? doubts('too-short', said, isOpen) : undefined
  const answer = missedLimit(history, { ...time, node, missedMs }, said)
  if (answer.holds === false) return answer
  // A testnet that has just started keeps any machine busy. So a streak that ended before the faults, and that a late
  // machine explains, does not even make the run inconclusive (ADR 10).
  if (answer.cause === 'late-machine' && missedMs <= forgivenMs(history, time, node) && !mayGoOn) return undefined
  return { ...answer, isOpen: mayGoOn }
}

/** Returns the tries that came one after the other. Tries that overlap in time count once. */
export function oneAfterAnother<T extends Pick<Try, 'start' | 'end'>>(tries: readonly T[]): T[] {
  const turns: T[] = []
  for (const attempt of tries) if (attempt.start >= (turns.at(-1)?.end ?? -Infinity)) turns.push(attempt)
  return turns
}
