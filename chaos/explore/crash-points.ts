// The crash points of a client: the distinct calls with which it changes its files. They are learned from the records of runs, and each
// becomes a stage with a failpoint (ADR 121).

import { type CountedCall, failpointText } from '../../api/failpoints.ts'
import type { Verdict } from '../../api/verdict.ts'
import { tenthsText } from '../faults/choices.ts'
import type { RunHistory } from '../history/history.ts'
import { heightAt } from '../history/rounds.ts'
import type { CompiledFault } from '../model/link-rules.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import { endsProcess } from '../model/traits.ts'
import { holdsNode } from '../model/triggers.ts'
import { effectsOf } from '../verdict/effects.ts'
import type { CheckedCandidate, WrittenFault } from './candidate.ts'

export interface CrashPoint extends Pick<CountedCall, 'during' | 'call' | 'file'> {
  readonly group: string
  readonly occurrence: number
  /** A running node makes the call for only a few of its blocks, as in a compaction. */
  readonly isRare?: true
  /** It has `survived` once a run with a crash at it has passed. It has `failed` once a run has failed that hit no other point and no other node. */
  outcome?: 'survived' | 'failed'
  /** The runs in which it was awaited in vain, and those that were inconclusive. */
  misses: number
  doubts: number
  /** It was one of the last in a run that failed, so it gets a run of its own. */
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
const RARE_BELOW_SHARE = 1 / 8

const keyOf = ({ group, during, call, file, occurrence = 1 }: Partial<Record<keyof CrashPoint, unknown>>): string =>
  JSON.stringify([group, during, call, file, occurrence])

export const crashPointText = (point: CrashPoint): string => `${point.group} ${failpointText(point)}`

/** Returns whether a further run could still decide the point. */
const isUndecided = ({ outcome, misses, doubts }: CrashPoint): boolean =>
  !outcome && misses < MAX_TRIES && doubts < MAX_TRIES

/** Returns stages in which these nodes start, catch up and stop at least twice. */
export function learningStages(names: string[], { blockIntervalMs }: TestnetFacts): WrittenFault[][] {
  const down = { name: 'kill-1', duration: tenthsText(BEHIND_BLOCKS * blockIntervalMs), select: { names }, kill: {} }
  const restart = { name: 'restart-1', duration: tenthsText(DOWN_MS), select: { names }, restart: {} }
  return [[restart], [down], [restart], [down]]
}

/** Returns the points that this run may take: no run has decided them, and no other that still goes on has them. */
export const waitingPoints = (
  points: readonly CrashPoint[],
  unfinished: readonly number[],
  run?: number,
): CrashPoint[] => points.filter(point => isUndecided(point) && (point.run === run || !unfinished.includes(point.run!)))

/** Before a sync, a power loss takes the most. Before another call a kill leaves the files half changed, which a power loss might undo. */
export const crashFor = ({ call }: CrashPoint, mayLosePower: boolean, number: number) =>
  call === 'sync' && mayLosePower
    ? { name: `power-loss-${number}`, powerLoss: {} }
    : { name: `kill-${number}`, kill: {} }

/** Returns the `when` that holds the first of these nodes at the point. */
export function failpointOf(point: CrashPoint, names: string[], { blockIntervalMs }: TestnetFacts, laterMs = 0) {
  const { during, call, file, occurrence } = point
  const within = tenthsText(laterMs + Math.max(AWAITED.ms, AWAITED.blocks * blockIntervalMs))
  return { event: 'disk', call, file, ...(occurrence > 1 && { occurrence }), during, nodes: { names }, within } as const
}

/** Returns a stage that crashes the node at the point. */
export function crashAt(point: CrashPoint, node: string, mayLosePower: boolean, testnet: TestnetFacts): WrittenFault[] {
  const downMs = { start: DOWN_MS, 'catch-up': BEHIND_BLOCKS * testnet.blockIntervalMs, run: 0, stop: 0 }[point.during]
  const select = { names: [node] }
  const when = failpointOf(point, [node], testnet, downMs)
  const crash = { ...crashFor(point, mayLosePower, 2), when, duration: tenthsText(DOWN_MS), select }
  return downMs > 0 ? [{ name: 'kill-1', at: LEAD, duration: tenthsText(downMs), select, kill: {} }, crash] : [crash]
}

/** Returns the point at which a fault of this testnet ends the node that it holds; undefined for any other fault. */
function pointOf(
  points: readonly CrashPoint[],
  compiled: CompiledFault,
  { nodes }: TestnetFacts,
): CrashPoint | undefined {
  const { when } = compiled.fault
  if (!holdsNode(compiled) || !endsProcess(compiled.traits)) return undefined
  const key = keyOf({ ...when, group: nodes.find(({ name }) => name === when?.nodes?.names?.[0])?.group })
  return points.find(point => keyOf(point) === key)
}

/** Notes that the run with this number crashes nodes at some of the points, so that runs beside it take others. */
export function reservePoints(points: readonly CrashPoint[], { faults, testnet }: CheckedCandidate, run: number): void {
  for (const point of faults.flatMap(fault => pointOf(points, fault, testnet) ?? [])) point.run = run
}

/** Adds the points that a run has shown, and notes how those went at which it crashed a node. */
export function noteCrashPoints(points: CrashPoint[], history: RunHistory, verdict: Verdict): void {
  const { record, compiled, rounds } = history
  const groupOf = (node: string | undefined) => record.testnet.nodes.find(({ name }) => name === node)?.group
  const known = new Set(points.map(keyOf))
  const blocks = Math.max(1, heightAt(rounds, Infinity))
  for (const { node, calls } of record.diskCalls ?? [])
    for (const { count, visits, ...call } of calls.filter(({ visits }) => visits >= LEAST_VISITS)) {
      const times = call.during === 'run' ? Math.ceil(count / blocks) : Math.floor(count / visits)
      const isRare = call.during === 'run' && count / blocks < RARE_BELOW_SHARE
      for (let occurrence = 1; occurrence <= Math.min(times, MAX_OCCURRENCES); occurrence++) {
        const point = { ...call, group: groupOf(node)!, occurrence, ...(isRare && { isRare }), misses: 0, doubts: 0 }
        if (!known.has(keyOf(point)) && points.length < MAX_CRASH_POINTS) points.push(point)
      }
    }
  const tried = (record.starts ?? []).flatMap(({ fault: name, cause, failure }) => {
    const point = pointOf(points, compiled.get(name)!, record.testnet)
    // One that waited for another fault may never have been armed.
    if (!point || !(cause || failure)) return []
    const isHit = effectsOf(history).some(({ window, holds }) => holds && window.record.fault === name)
    return { point, isHit, hasCome: cause !== undefined }
  })
  const hit = verdict.result === 'failed' ? tried.filter(({ isHit }) => isHit) : []
  const isAlone = tried.length === 1 && new Set(history.windows.flatMap(({ compiled }) => compiled.targets)).size === 1
  // What one crash has left behind may show only at the next start.
  for (const { point } of hit.slice(-2))
    if (isAlone) point.outcome = 'failed'
    else point.isSuspect = true
  const isPassed = verdict.findings.every(({ id, passed }) => passed || id === 'effect')
  for (const { point, isHit, hasCome } of tried)
    if (!hasCome) point.misses++
    else if (isHit && isPassed) point.outcome ??= 'survived'
    else if (!isHit || verdict.result !== 'failed') point.doubts++
}
