// Finds the times in which a healthy node followed the chain, but let all requests of one kind time out.

import type { Operation } from '../../../api/operations.ts'
import { median } from '../../../foundation/statistics.ts'
import { POLL_MS, REPEATS, SPELL_MS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { lateMs } from '../../history/lateness.ts'
import { oncePerHistory } from '../../history/once.ts'
import { inFlightMs, partsInside, type Spell, unionOf } from '../../history/spans.ts'
import type { NodeTimeline } from '../../history/timeline.ts'
import type { TimeSpan } from '../../model/connectivity.ts'
import { healthOf } from '../health.ts'

const requestNames: Readonly<Record<Operation['kind'], string>> = {
  send: 'send',
  read: 'read',
  lookup: 'lookup',
  lookups: 'lookup',
  events: 'query of events',
}

/** An error that comes immediately is an answer, and so is that of a full mempool. */
function hasTimedOut(operation: Operation): boolean {
  const { outcome, start, end } = operation
  return outcome === 'unknown' && end - start >= SPELL_MS && !(operation.kind === 'send' && operation.isPoolFull)
}

const isUsuallyPrompt = (operations: readonly Operation[]): boolean =>
  (median(operations.flatMap(({ outcome, start, end }) => (outcome === 'ok' ? end - start : []))) ?? Infinity) < POLL_MS

/** Returns Trellis' own requests of those kinds that this chain usually answers promptly, by their nodes. */
const promptRequestsOf = oncePerHistory(({ record }): ReadonlyMap<string, Operation[]> => {
  const all = (record.operations ?? []).filter(operation => !('isReported' in operation && operation.isReported))
  if (!all.some(hasTimedOut)) return new Map()
  const sends = all.filter(operation => operation.kind === 'send')
  // A send that waits for a block takes as long as a full mempool needs, and other requests then wait for its connection.
  if (sends.some(({ height }) => height !== undefined) || (sends.length > 0 && !isUsuallyPrompt(sends)))
    return new Map()
  const prompt = [...Map.groupBy(all, ({ kind }) => requestNames[kind]).values()].filter(isUsuallyPrompt)
  return Map.groupBy(prompt.flat(), ({ node }) => node)
})

/** Returns the spells of the node for each kind of request that has any, by the name of that kind. */
export function findHungRequests(history: RunHistory, timeline: NodeTimeline): Map<string, Spell[]> {
  const { name } = timeline
  const own = promptRequestsOf(history).get(name) ?? []
  const spells = new Map<string, Spell[]>()
  if (!own.some(hasTimedOut)) return spells
  const following = followingTimes(history, timeline)
  const owed = (healthOf(history).get(name) ?? []).flatMap(healthy => partsInside(following, healthy))
  const toSpell = (time: TimeSpan): Spell => {
    const ms = time.to - time.from
    return { ...time, ms, certainMs: Math.max(0, ms - lateMs(history, time, name)) }
  }
  for (const [request, operations] of Map.groupBy(own, ({ kind }) => requestNames[kind])) {
    const times = owed.flatMap(time => unansweredTimes(operations, time))
    if (times.length > 0) spells.set(request, times.map(toSpell))
  }
  return spells
}

/** Returns when the node took blocks at the usual pace. While the chain waits, as in an election, a request may wait with it. */
function followingTimes({ record }: RunHistory, { answers }: NodeTimeline): TimeSpan[] {
  const usualMs = inFlightMs(record.testnet.blockIntervalMs)
  const changes = answers.filter(({ status }, index) => status.head.hash !== answers[index - 1]?.status.head.hash)
  const steps = changes.map(({ at }, index) => ({ from: changes[index - 1]?.at ?? at, to: at }))
  return unionOf(steps.filter(({ from, to }) => to - from <= usualMs))
}

/** Returns the stretches of a time in which the node answered none of these requests, and let several time out one after the other. */
function unansweredTimes(operations: readonly Operation[], time: TimeSpan): TimeSpan[] {
  const inside = operations.filter(({ start, end }) => time.from <= start && end <= time.to)
  const stretches: { from: number; to: number; inTurn: number; turnEndsAt: number }[] = []
  let open: (typeof stretches)[number] | undefined
  for (const operation of inside.sort((a, b) => a.start - b.start)) {
    const { start, end } = operation
    if (!hasTimedOut(operation)) {
      if (open) open.to = Math.min(open.to, start)
      open = undefined
      continue
    }
    if (!open) {
      open = { from: start, to: end, inTurn: 0, turnEndsAt: start }
      stretches.push(open)
    }
    open.to = Math.max(open.to, end)
    // Requests that were open together count once.
    if (start < open.turnEndsAt) continue
    open.inTurn++
    open.turnEndsAt = end
  }
  return stretches.flatMap(({ from, to, inTurn }) => (inTurn >= REPEATS ? { from, to } : []))
}
