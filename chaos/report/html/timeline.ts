// The events of a run in words: phases, faults and results of the findings.

import type { Verdict } from '../../../api/verdict.ts'
import { plural, span } from '../../../foundation/format.ts'
import { commandEndText, commandRunOf } from '../../command-runs.ts'
import { staggerOf } from '../../link-rules.ts'
import type { RunHistory } from '../../verdict/history/history.ts'
import { healSteps } from '../heal-steps.ts'
import { figureOf } from '../outcome.ts'

export const MAX_TIMELINE = 60

export interface Moment {
  readonly at: number
  readonly what: string
}

const phases: Readonly<Record<string, string>> = {
  preflight: 'checked that every node answers and is the expected one',
  'steady-state': 'waited for one growing chain on all nodes',
  inject: 'steady state reached; the faults began',
  heal: 'all faults are over; waited for one head',
  observe: 'one head; observed until the evidence sufficed',
  done: 'the record ends',
}

/** Returns at most MAX_TIMELINE moments, in order of time. */
export function momentsOf(history: RunHistory, verdict: Verdict): Moment[] {
  const { record, faults, windows } = history
  const moments: Moment[] = record.phases.map(({ phase, at }) => ({ at, what: phases[phase] ?? phase }))
  for (const { fault, injectedAt, liftedAt, endedAt, targets, failures } of record.windows) {
    // The first and the last repetition stand for the others, which would leave no room for the heal.
    const { number = 1, times = 1 } = history.compiled.get(fault)?.fault.repetition ?? {}
    if (number > 1 && number < times && failures.length === 0) continue
    const step = commandRunOf(record, 'step', fault)
    if (step) {
      if (injectedAt !== null) moments.push({ at: injectedAt, what: `${fault}: the command started` })
      moments.push({ at: step.endedAt ?? history.ended, what: `${fault}: the command ${commandEndText(step)}` })
      continue
    }
    const nodes = plural(targets.length, 'node')
    const inTurns = windows.find(({ compiled }) => compiled.fault.name === fault && staggerOf(compiled) > 0)
    if (injectedAt !== null)
      moments.push({
        at: inTurns?.from ?? injectedAt,
        what: `${fault}: in force at ${inTurns && targets.length > 1 ? 'the first of ' : ''}${nodes}`,
      })
    if (liftedAt !== null) moments.push({ at: liftedAt, what: `${fault}: lifting began` })
    if (endedAt !== null) moments.push({ at: endedAt, what: `${fault}: removed from the last node` })
    for (const { node, message } of failures.slice(0, 4))
      moments.push({ at: endedAt ?? injectedAt ?? history.ended, what: `${fault}: ${node}: ${message}` })
  }
  if (faults) {
    const after = (ms: number | undefined, what: string): void => {
      if (ms !== undefined) moments.push({ at: faults.to + ms, what: `${what}, ${span(ms)} after the last fault` })
    }
    for (const { ms, what } of healSteps(history)) after(ms, what)
    after(figureOf(verdict, 'healed', 'tookMs'), 'one stable head on all nodes')
    moments.push(...deepestReorg(history, faults.from), ...finality(history, faults.to))
  }
  for (const { node, from, to } of record.gaps)
    moments.push({ at: from, what: `${node}: events may be missing for ${span(to - from)}` })
  moments.sort((a, b) => a.at - b.at)
  if (moments.length <= MAX_TIMELINE) return moments
  const kept = moments.slice(0, MAX_TIMELINE - 1)
  return [...kept, { at: moments.at(-1)!.at, what: `and ${moments.length - kept.length} more` }]
}

function deepestReorg({ events }: RunHistory, from: number): Moment[] {
  const reorgs = events('reorg').filter(({ event }) => event.at >= from)
  if (reorgs.length === 0) return []
  const { node, event } = reorgs.reduce((a, b) => (b.event.depth > a.event.depth ? b : a))
  return [{ at: event.at, what: `${node} reverted ${plural(event.depth, 'block')}, the deepest reorg` }]
}

/** The first checkpoint that was finalized after the faults. */
function finality({ events }: RunHistory, to: number): Moment[] {
  const first = events('finalized')
    .filter(({ event }) => event.at >= to)
    .reduce<Moment | undefined>(
      (best, { node, event }) =>
        best && best.at <= event.at
          ? best
          : { at: event.at, what: `${node} finalized height ${event.height}, the first after the faults` },
      undefined,
    )
  return first ? [first] : []
}
