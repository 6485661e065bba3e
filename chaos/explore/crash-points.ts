// The crash points of a client: the distinct calls with which it changes its files. They are learned from the records of runs, and each
// becomes a stage with a failpoint (ADR 121).

import { type CountedCall, failpointText } from '../../api/failpoints.ts'
import type { Verdict } from '../../api/verdict.ts'
import { tenthsText } from '../faults/choices.ts'
import type { RunHistory } from '../history/history.ts'
import { heightAt } from '../history/rounds.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import { effectsOf } from '../verdict/effects.ts'
import type { WrittenFault } from './candidate.ts'

export interface CrashPoint extends Pick<CountedCall, 'during' | 'call' | 'file'> {
  readonly group: string
  readonly occurrence: number
  /** Only a run that passes shows that it was survived, and only one without other faults that it was not. */
  outcome?: 'survived' | 'failed'
  /** The runs in which it was awaited in vain, and those that were inconclusive. */
  misses: number
  doubts: number
  /** It was the last one of a run that failed, so it gets a run of its own. */
  isSuspect?: true
  /** The number of the last run that was drawn for it. */
  run?: number
}

const MAX_CRASH_POINTS = 512
/** A call that was made in only one start, say, may belong to the first one, or to a file with a random name. */
const LEAST_VISITS = 2
/** A file may be written several times for one block, as with a header and a body. */
const MAX_OCCURRENCES = 3
export const MAX_TRIES = 2
/** A node that was down for so many block intervals has to catch up. */
const BEHIND_BLOCKS = 5
/** The call must come within so many block intervals, or this time. */
const AWAITED = { blocks: 10, ms: 10_000 }
/** The failpoint is armed meanwhile. */
const LEAD = '0.3s'
const DOWN_MS = 500

const keyOf = ({ group, during, call, file, occurrence = 1 }: Partial<Record<keyof CrashPoint, unknown>>): string =>
  JSON.stringify([group, during, call, file, occurrence])

export const crashPointText = (point: CrashPoint): string => `${point.group} ${failpointText(point)}`

/** Returns whether a further run could still decide the point. */
export const isUndecided = ({ outcome, misses, doubts }: CrashPoint): boolean =>
  !outcome && misses < MAX_TRIES && doubts < MAX_TRIES

/** Returns stages in which these nodes start, catch up and stop at least twice. */
export function learningStages(names: string[], { blockIntervalMs }: TestnetFacts): WrittenFault[][] {
  const down = { name: 'kill-1', duration: tenthsText(BEHIND_BLOCKS * blockIntervalMs), select: { names }, kill: {} }
  const restart = { name: 'restart-1', duration: tenthsText(DOWN_MS), select: { names }, restart: {} }
  return [[restart], [down], [restart], [down]]
}

/**
 * Returns a stage that crashes the targets when `node` is at the point. Before a sync, a power loss takes the most. Before another call
 * a kill leaves the files half changed, which a power loss might undo.
 */
export function crashAt(
  { during, call, file, occurrence }: CrashPoint,
  { node, targets, mayLosePower }: { node: string; targets: string[]; mayLosePower: boolean },
  { blockIntervalMs }: TestnetFacts,
): WrittenFault[] {
  const downMs = { start: DOWN_MS, 'catch-up': BEHIND_BLOCKS * blockIntervalMs, run: 0, stop: 0 }[during]
  const within = tenthsText(downMs + Math.max(AWAITED.ms, AWAITED.blocks * blockIntervalMs))
  const crash: WrittenFault = {
    ...(call === 'sync' && mayLosePower ? { name: 'power-loss-2', powerLoss: {} } : { name: 'kill-2', kill: {} }),
    when: {
      event: 'disk',
      call,
      file,
      ...(occurrence > 1 && { occurrence }),
      during,
      nodes: { names: [node] },
      within,
    },
    duration: tenthsText(DOWN_MS),
    select: { names: targets },
  }
  const down = { name: 'kill-1', at: LEAD, duration: tenthsText(downMs), select: { names: [node] }, kill: {} }
  return downMs > 0 ? [down, crash] : [crash]
}

/** Adds the points that a run has shown, and notes how those went at which it crashed a node. */
export function noteCrashPoints(points: CrashPoint[], history: RunHistory, verdict: Verdict): void {
  const { record, compiled, rounds } = history
  const groupOf = (node: string | undefined) => record.testnet.nodes.find(({ name }) => name === node)?.group
  const known = new Map(points.map(point => [keyOf(point), point]))
  const blocks = Math.max(1, heightAt(rounds, Infinity))
  for (const { node, calls } of record.diskCalls ?? [])
    for (const { count, visits, ...call } of calls.filter(({ visits }) => visits >= LEAST_VISITS)) {
      const times = call.during === 'run' ? Math.ceil(count / blocks) : Math.floor(count / visits)
      for (let occurrence = 1; occurrence <= Math.min(times, MAX_OCCURRENCES); occurrence++) {
        const point = { ...call, group: groupOf(node)!, occurrence, misses: 0, doubts: 0 }
        if (!known.has(keyOf(point)) && points.length < MAX_CRASH_POINTS) points.push(point)
      }
    }
  const tried = (record.starts ?? []).flatMap(({ fault }) => {
    const { when } = compiled.get(fault)!.fault
    const point = known.get(keyOf({ ...when, group: groupOf(when?.nodes?.names?.[0]) }))
    const isHit = effectsOf(history).some(({ window, holds }) => holds && window.record.fault === fault)
    return point ? { point, isHit } : []
  })
  const stages = new Set(history.windows.map(window => window.compiled.fault.stage?.number))
  const last = tried.findLast(({ isHit }) => isHit)?.point
  if (verdict.result === 'failed' && last && stages.size === 1) last.outcome = 'failed'
  else if (verdict.result === 'failed' && last) last.isSuspect = true
  const isPassed = verdict.findings.every(({ id, passed }) => passed || id === 'effect')
  for (const { point, isHit } of tried)
    if (!isHit) point.misses++
    else if (isPassed) point.outcome ??= 'survived'
    else if (verdict.result !== 'failed') point.doubts++
}
