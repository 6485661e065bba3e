// Finds the times in which a healthy node followed the chain, but let all requests of one kind time out. The finding
// `responsive` counts each such time as a *spell*, which is a time in which a node does not do its work.

import type { Operation } from '../../../api/workload/operations.ts'
import { required } from '../../../foundation/required.ts'
import { REPEATS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { lateMs } from '../../history/lateness.ts'
import { oncePerHistory } from '../../history/once.ts'
import type { Spell } from '../../history/spans.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { servingTimes } from '../health.ts'
import { oneAfterAnother } from '../lasting-errors.ts'
import { isAnswered, isUsuallyPrompt } from '../workload/errors.ts'

const requestNames: Readonly<Record<Operation['kind'], string>> = {
  send: 'send',
  read: 'read',
  lookup: 'lookup',
  lookups: 'lookup',
  events: 'query of events',
}

/** Returns whether a request timed out. A send to a full mempool does not count, because it may have to wait. */
const hasHung = (operation: Operation): boolean =>
  operation.hasTimedOut === true && !(operation.kind === 'send' && operation.isPoolFull)

/** Returns Trellis' own requests by the name of their kind, for each kind in which any request has hung. */
const requestsOf = oncePerHistory(({ record: { operations = [] } }) => {
  const all = operations.some(hasHung) ? operations.filter(operation => !('isReported' in operation)) : []
  return [...Map.groupBy(all, ({ kind }) => requestNames[kind])]
    .filter(([, alike]) => alike.some(hasHung))
    .map(([name, alike]) => ({ name, alike, isPrompt: isUsuallyPrompt(alike) }))
})

/** Returns the spells of the node for each kind of request that has any, by the name of that kind. */
export function findHungRequests(history: RunHistory, node: string): Map<string, Spell[]> {
  const toSpell = (time: TimeSpan): Spell => {
    const ms = time.to - time.from
    return { ...time, ms, certainMs: Math.max(0, ms - lateMs(history, time, node)) }
  }
  const spells = new Map<string, Spell[]>()
  for (const { name, alike, isPrompt } of requestsOf(history)) {
    const atNode = alike.filter(operation => operation.node === node)
    if (!atNode.some(hasHung)) continue
    const times = servingTimes(history, node, alike.filter(isAnswered))
      .flatMap(time => unansweredTimes(atNode, time))
      // Where such requests are usually slow, a timeout counts only if this node was alone with it.
      .filter(time => isPrompt || isAloneIn(node, alike, time))
    if (times.length > 0) spells.set(name, times.map(toSpell))
  }
  return spells
}

/**
 * Tells whether the node had answered such requests before this time, and some other nodes answered all of theirs in
 * it. A request that waits for a block may time out under a backlog, but it would then do so at every node.
 */
function isAloneIn(node: string, operations: readonly Operation[], { from, to }: TimeSpan): boolean {
  const others = operations.filter(it => it.node !== node && from <= it.start && it.start < to)
  const hasAnswered = operations.some(it => it.node === node && isAnswered(it) && it.end <= from)
  const failing = new Set(others.flatMap(it => (isAnswered(it) ? [] : it.node)))
  return hasAnswered && others.filter(it => !failing.has(it.node)).length >= REPEATS
}

/**
 * Returns the stretches of a time in which the node answered none of these requests, and let several time out one after
 * the other.
 */
function unansweredTimes(operations: readonly Operation[], time: TimeSpan): TimeSpan[] {
  const inside = operations.filter(({ start, end }) => time.from <= start && end <= time.to)
  const stretches: TimeSpan[] = []
  let hung: Operation[] = []
  const close = (answeredAt: number): void => {
    const lastEnd = hung.reduce((last, { end }) => Math.max(last, end), -Infinity)
    if (oneAfterAnother(hung).length >= REPEATS)
      stretches.push({ from: required(hung[0], 'the first hung request').start, to: Math.min(lastEnd, answeredAt) })
    hung = []
  }
  for (const operation of inside.sort((a, b) => a.start - b.start))
    if (hasHung(operation)) hung.push(operation)
    else close(operation.start)
  close(Infinity)
  return stretches
}
