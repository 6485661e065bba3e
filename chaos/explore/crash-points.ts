// The crash points of a client: the distinct calls with which it changes its files. They are learned from the records
// of runs, and each becomes a stage with a failpoint (ADR 20).
//
// A *failpoint* holds the client at such a call until a fault strikes.

import { type CountedCall, failpointText } from '../../api/experiment/failpoints.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import { required } from '../../foundation/required.ts'
import { tenthsText } from '../faults/choices.ts'
import type { RunHistory } from '../history/history.ts'
import { timelinesOf } from '../history/nodes/timeline.ts'
import type { CompiledFault } from '../model/network/link-rules.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import { endsProcess } from '../model/traits.ts'
import { holdsNode, isSynced } from '../model/triggers.ts'
import { effectsOf } from '../verdict/effects.ts'
import type { CheckedCandidate, WrittenFault } from './candidate.ts'

/** A node stays down this long after a crash at a point. Its peers are then still in the same round. */
export const BRIEFLY_DOWN = '0.2s'

export interface CrashPoint extends Pick<CountedCall, 'during' | 'call' | 'file'> {
  readonly group: string
  readonly occurrence: number
  /** By default the node crashes before the call. */
  readonly hold?: 'after'
  /** Present if a running node makes the call for only a few of its blocks, as in a compaction. */
  readonly isRare?: true
  /** Present if the nodes of the group do not vote, so that no quorum needs them. */
  readonly isOfFollower?: true
  /** This is the longest time from a start of the client to its first answer, in the run that showed the point. */
  readonly startMs?: number
  /**
   * The point has `survived` once a run with a crash at it has passed. It has `failed` once a run has failed that hit
   * no other point and no other node.
   */
  outcome?: 'survived' | 'failed'
  /** Present if the point is a sync that has survived only a kill, which keeps the unsynced writes. */
  lacksPowerLoss?: true
  /** `misses` counts the runs that waited for the point in vain, and `doubts` those that were inconclusive. */
  misses: number
  doubts: number
  /** Present if the point was one of the last in a run that failed. It then gets a run of its own. */
  isSuspect?: true
  /** This is the number of the last run that was drawn for the point. */
  run?: number
}

export const MAX_CRASH_POINTS = 512
/**
 * A call becomes a point only if it came in at least this many *visits*, which are the starts, stops, catch-ups or
 * blocks that had the call. A call that came once may never come again, as when it sets up a new database or writes to
 * a file with a random name.
 */
const LEAST_VISITS = 2
/**
 * A file may be written several times for one block, as with a header and a body. At most this many of those calls get
 * a point each.
 */
const MAX_OCCURRENCES = 3
/** The search gives up on a point after this many `misses`, or this many `doubts`. */
export const MAX_TRIES = 2
/** A node that was down for this many block intervals has to catch up. */
export const BEHIND_BLOCKS = 5
/**
 * Once the client has started, the call must come within this many block intervals or this time, whichever is longer.
 */
const AWAITED = { blocks: 10, ms: 10_000 }
/** The kill that leads to a start waits this long, so that the failpoint is armed first. */
export const FAILPOINT_LEAD_MS = 300
const DOWN_MS = 500
/**
 * A call, or a further occurrence of one, counts as a step of each block only if it comes for at least this share of
 * the blocks.
 */
const RARE_BELOW_SHARE = 1 / 8

/** Returns a text that identifies the point, whether the fields come from a `CrashPoint` or from a fault's `when`. */
const keyOf = ({
  group,
  during,
  call,
  file,
  occurrence = 1,
  hold = 'before',
}: Partial<Record<keyof CrashPoint, unknown>>): string => JSON.stringify([group, during, call, file, occurrence, hold])

export const crashPointText = (point: CrashPoint): string => `${point.group} ${failpointText(point)}`

/** Returns whether a further run could still decide the point. */
const isUndecided = ({ outcome, misses, doubts }: CrashPoint): boolean =>
  !outcome && misses < MAX_TRIES && doubts < MAX_TRIES

/** Returns the stages from which the search learns the points: these nodes start, catch up and stop at least twice. */
export function learningStages(names: string[], { blockIntervalMs }: TestnetFacts): WrittenFault[][] {
  const down = { name: 'kill-1', duration: tenthsText(BEHIND_BLOCKS * blockIntervalMs), select: { names }, kill: {} }
  const restart = { name: 'restart-1', duration: tenthsText(DOWN_MS), select: { names }, restart: {} }
  return [[restart], [down], [restart], [down]]
}

/**
 * Returns the points that this run may take: those that no run has decided, and that no other unfinished run has
 * reserved.
 */
export const waitingPoints = (
  points: readonly CrashPoint[],
  unfinished: readonly number[],
  run?: number,
): CrashPoint[] =>
  points.filter(
    point => isUndecided(point) && (point.run === run || point.run === undefined || !unfinished.includes(point.run)),
  )

/**
 * Returns the kind of crash that does the most harm at the point. Right before a sync, the most writes are unsynced, so
 * a power loss drops the most. Before a write or a rename, a kill keeps the half-finished change on the disk, whereas a
 * power loss might drop it and leave the files consistent.
 */
export const crashFor = ({ call }: CrashPoint, mayLosePower: boolean, number: number) =>
  call === 'sync' && mayLosePower
    ? { name: `power-loss-${number}`, powerLoss: {} }
    : { name: `kill-${number}`, kill: {} }

/** Returns the time within which a client that takes `startMs` to start comes to a regular failpoint. */
export const awaitedMs = ({ blockIntervalMs }: TestnetFacts, startMs = 0): number =>
  2 * startMs + Math.max(AWAITED.ms, AWAITED.blocks * blockIntervalMs)

/** Returns the `when` that holds the first of these nodes at the point. */
export function failpointOf(point: CrashPoint, names: string[], testnet: TestnetFacts, laterMs = 0) {
  const { during, call, file, occurrence, hold, startMs } = point
  const within = tenthsText(laterMs + awaitedMs(testnet, startMs))
  const place = { call, file, ...(occurrence > 1 && { occurrence }), ...(hold && { hold }) }
  return { event: 'disk', ...place, during, nodes: { names }, within } as const
}

/** Returns a stage that crashes the node at the point. */
export function crashAt(point: CrashPoint, node: string, mayLosePower: boolean, testnet: TestnetFacts): WrittenFault[] {
  // A node reaches a point of its start or its catch-up only after it was down, so a plain kill comes first.
  const downMs = { start: DOWN_MS, 'catch-up': BEHIND_BLOCKS * testnet.blockIntervalMs, run: 0, stop: 0 }[point.during]
  const select = { names: [node] }
  const when = failpointOf(point, [node], testnet, downMs)
  const crash = { ...crashFor(point, mayLosePower, 2), when, duration: tenthsText(DOWN_MS), select }
  return downMs > 0
    ? [{ name: 'kill-1', at: tenthsText(FAILPOINT_LEAD_MS), duration: tenthsText(downMs), select, kill: {} }, crash]
    : [crash]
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

/** Notes that the run with this number crashes nodes at some of the points, so that concurrent runs take others. */
export function reservePoints(points: readonly CrashPoint[], { faults, testnet }: CheckedCandidate, run: number): void {
  for (const point of faults.flatMap(fault => pointOf(points, fault, testnet) ?? [])) point.run = run
}

/** Returns the points in the calls that a node has made during a run. */
function pointsIn(history: RunHistory, node: string, calls: readonly CountedCall[]): CrashPoint[] {
  const { group, weight } = required(
    history.record.testnet.nodes.find(({ name }) => name === node),
    'node',
    node,
  )
  // Count the blocks that the node has taken one by one. The height of the chain would be too much, because the node
  // may have been down, and the chain may be older than the run.
  const followed = history.events('block').flatMap(it => (it.node === node && !isSynced(it.event) ? it.event.hash : []))
  const blocks = Math.max(1, new Set(followed).size)
  const restarts = timelinesOf(history).get(node)?.processes.slice(1) ?? []
  const startMs = Math.max(0, ...restarts.map(({ startedAt, answers }) => (answers[0]?.at ?? startedAt) - startedAt))
  const mostVisits = Math.max(...calls.map(({ visits }) => visits))
  return calls.flatMap(({ count, visits, during, call, file }) => {
    if (visits < LEAST_VISITS) return []
    // This is how often the call comes for each block, or in each visit. For example, 1.1 calls a block count as one,
    // 1.2 as two, and 0.1 as none.
    const times = during === 'run' ? Math.ceil(count / blocks - RARE_BELOW_SHARE) : Math.floor(count / visits)
    // The counted patterns have `*` in place of numbers, so `db/000012` is `db/*`. That would match every file of the
    // folder, so it becomes `db/*[0-9]*`.
    const point = {
      group,
      during,
      call,
      file: file.replace(/(?<=^|\/)\*$/, '*[0-9]*'),
      startMs,
      misses: 0,
      doubts: 0,
      ...(weight === 0 && { isOfFollower: true as const }),
    }
    // The average can mislead: one compaction makes as many calls as dozens of blocks. So a call is also rare if it
    // came in only a few visits.
    if (times < 1 || (during === 'run' && visits < RARE_BELOW_SHARE * mostVisits))
      return { ...point, occurrence: 1, isRare: true }
    const before = Array.from(
      { length: Math.min(times, MAX_OCCURRENCES) },
      (_, index): CrashPoint => ({ ...point, occurrence: index + 1 }),
    )
    // The moment after a call is usually the point before the next call. After a rename, that next call is mostly one
    // of many writes to a log, and no fixed `occurrence` would pick it. So a rename also gets points after the call.
    const after = during === 'run' && call === 'rename' ? before : []
    return [...before, ...after.map((each): CrashPoint => ({ ...each, hold: 'after' }))]
  })
}

/** Returns those of the groups that have shown no point. */
export const groupsWithoutPoints = (groups: readonly string[], points: readonly CrashPoint[] = []): string[] =>
  groups.filter(name => points.every(({ group }) => group !== name))

/** Adds the new points that a run has shown to `points`, and updates the outcome of those that the run has tried. */
export function noteCrashPoints(points: CrashPoint[], history: RunHistory, verdict: Verdict): void {
  const { record, compiled } = history
  const known = new Set(points.map(keyOf))
  const shown = (record.diskCalls ?? []).flatMap(({ node, calls }) => pointsIn(history, node, calls))
  points.push(...shown.filter(point => !known.has(keyOf(point))).slice(0, MAX_CRASH_POINTS - points.length))
  // A point was tried if the node came to it (`cause`), or if the fault waited for it in vain (`failure`).
  const tried = (record.starts ?? []).flatMap(({ fault: name, cause, failure }) => {
    const current = required(compiled.get(name), 'compiled fault', name)
    const point = pointOf(points, current, record.testnet)
    // A vain wait does not count against the point if the fault had to wait for another one first. Its failpoint may
    // then never have been armed, or the nodes may have spent the whole wait on their recovery.
    const isMissed = failure && !current.fault.when?.after
    if (!point || !(cause || isMissed)) return []
    const isHit = effectsOf(history).some(({ window, holds }) => holds && window.record.fault === name)
    const lacksPowerLoss = point.call === 'sync' && current.traits.loses !== 'unsynced-writes'
    return { point, isHit, hasCome: cause !== undefined, lacksPowerLoss }
  })
  const hit = verdict.result === 'failed' ? tried.filter(({ isHit }) => isHit) : []
  const isAlone = tried.length === 1 && new Set(history.windows.flatMap(({ compiled }) => compiled.targets)).size === 1
  // The last two crashes of a failed run may be its cause, because the damage of one crash may show only at the start
  // after the next. The point is known to be the cause only if the run has tried no other and hit no other node.
  for (const { point } of hit.slice(-2))
    if (isAlone) point.outcome = 'failed'
    else point.isSuspect = true
  const isPassed = verdict.findings.every(({ id, passed }) => passed || id === 'effect')
  for (const { point, isHit, hasCome, lacksPowerLoss } of tried)
    if (!hasCome) point.misses++
    // Only a run of its own clears a suspect.
    else if (isHit && isPassed && (isAlone || !point.isSuspect)) {
      if (!lacksPowerLoss) delete point.lacksPowerLoss
      else if (!point.outcome) point.lacksPowerLoss = true
      point.outcome ??= 'survived'
    } else if (!isHit || verdict.result !== 'failed') point.doubts++
}
