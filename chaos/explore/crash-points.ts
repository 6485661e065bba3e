// The crash points of a client: the distinct calls with which it changes its files. They are learned from the records of runs, and each
// becomes a stage with a failpoint (ADR 121).

import { type CountedCall, failpointText } from '../../api/failpoints.ts'
import type { SearchKind } from '../../api/search.ts'
import type { Verdict } from '../../api/verdict.ts'
import type { Chance } from '../../foundation/chance.ts'
import { shuffled } from '../../foundation/random.ts'
import { type FaultChoices, tenthsText } from '../faults/choices.ts'
import { isolation } from '../faults/partition/partition.ts'
import type { RunHistory } from '../history/history.ts'
import { heightAt } from '../history/rounds.ts'
import { canSpare } from '../model/quorum.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import { endsProcess } from '../model/traits.ts'
import { effectsOf } from '../verdict/effects.ts'
import type { WrittenFault } from './candidate.ts'

export interface CrashPoint extends Pick<CountedCall, 'during' | 'call' | 'file'> {
  readonly group: string
  readonly occurrence: number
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
/** The peers are then still in the same round. */
const BRIEFLY_DOWN_MS = 200
const POINTS_IN_STAGE = { bare: 8, needed: 3, together: 3, cut: 4, ahead: 1 }
/** Block intervals in which a node reaches a point, crashes and is back. */
const PAUSED_BLOCKS = 3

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
const crashFor = ({ call }: CrashPoint, mayLosePower: boolean, number: number) =>
  call === 'sync' && mayLosePower
    ? { name: `power-loss-${number}`, powerLoss: {} }
    : { name: `kill-${number}`, kill: {} }

function failpointOf(point: CrashPoint, names: string[], { blockIntervalMs }: TestnetFacts, laterMs = 0) {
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

interface CrashRun {
  readonly run: number
  readonly unfinished: readonly number[]
  readonly kinds: readonly SearchKind[]
  readonly chance: Chance
}

/**
 * Returns the stages of a run of the ordinary search, and gives it its points: those that wait, or else any. Points of a running node
 * come first, because they decide what it has promised to its peers.
 */
export function crashStages(points: readonly CrashPoint[], { run, unfinished, kinds, chance }: CrashRun) {
  const order = [
    ...new Set([...shuffled(waitingPoints(points, unfinished, run), chance.rng), ...shuffled(points, chance.rng)]),
  ]
  const isRunning = ({ during }: CrashPoint): boolean => during === 'run'
  const [running, others] = [order.filter(isRunning), order.filter(point => !isRunning(point))]
  const mayLosePower = kinds.includes('powerLoss')
  const takeRunning = (count: number): CrashPoint[] => {
    const taken = running.filter(({ group }) => group === running[0]!.group).slice(0, count)
    for (const point of taken) running.push(...running.splice(running.indexOf(point), 1))
    return taken
  }
  const stageOf = (form: 'alone' | keyof typeof crashForms) => {
    if (form === 'cut' && !(kinds.includes('partition') && kinds.includes('latency'))) return []
    const taken = form === 'alone' ? others.splice(0, 1) : takeRunning(POINTS_IN_STAGE[form])
    if (taken.length === 0) return []
    for (const point of taken) point.run = run
    return (choose: FaultChoices, attempt: number): WrittenFault[] => {
      const { chance, present, space } = choose
      // A variation may have split the group, or left it out.
      const group = present.filter(({ group }) => group === taken[0]!.group).map(({ name }) => name)
      if (group.length === 0) return []
      if (form === 'alone' || attempt > 1) return crashAt(taken[0]!, chance.pick(group), mayLosePower, space.testnet)
      return crashForms[form](taken, { group, kinds, mayLosePower }, choose)
    }
  }
  const closing = (['bare'] as const).flatMap(stageOf)
  return { stages: CRASH_RUN.flatMap(stageOf), closing }
}

interface CrashTerms {
  /** The nodes that have the points. */
  readonly group: string[]
  readonly kinds: readonly SearchKind[]
  readonly mayLosePower: boolean
}

/** Returns one fault after the other, each at its point. A node is at a point of its `run` only after a new block, so it has recovered by then. */
const atPoints = (
  points: readonly CrashPoint[],
  faults: readonly WrittenFault[],
  group: string[],
  testnet: TestnetFacts,
): WrittenFault[] =>
  faults.map((fault, index) => ({
    ...fault,
    when: { ...(index > 0 && { after: faults[index - 1]!.name }), ...failpointOf(points[index]!, group, testnet) },
  }))

const crashesFor = (
  points: readonly CrashPoint[],
  { mayLosePower }: CrashTerms,
  select?: WrittenFault['select'],
): WrittenFault[] =>
  points.map((point, index) => ({
    ...crashFor(point, mayLosePower, index + 1),
    duration: tenthsText(BRIEFLY_DOWN_MS),
    ...(select && { select }),
  }))

/**
 * Crashes nodes while the spare validators are `absent`. A node then returns to the very round in which it crashed, and its peers
 * remember what it sent.
 */
function whileNeeded(
  points: readonly CrashPoint[],
  terms: CrashTerms,
  choose: FaultChoices,
  absent: WrittenFault | undefined,
): WrittenFault[] {
  const { chance, space } = choose
  const node = chance.pick(terms.group)
  const spare = choose.spareBesides([node])
  const names = absent && canSpare(spare, space.testnet) ? spare : []
  // The first node at a point is mostly the proposer.
  const group = chance.is(0.6) ? terms.group.filter(name => !names.includes(name)) : [node]
  const crashes = atPoints(points, crashesFor(points, terms, { pick: 'event-node' }), group, space.testnet)
  return absent && names.length > 0 ? [{ ...absent, select: { names } }, ...crashes] : crashes
}

/** What happens to the other nodes while one is at its points. */
const crashForms = {
  /** The spare validators never return, so they cannot end a halt. */
  bare: (points: readonly CrashPoint[], terms: CrashTerms, choose: FaultChoices): WrittenFault[] =>
    whileNeeded(points, terms, choose, { name: 'kill-0', kill: {} }),
  needed(points: readonly CrashPoint[], terms: CrashTerms, choose: FaultChoices): WrittenFault[] {
    const pause = { name: 'pause-0', duration: tenthsText(choose.blocks(PAUSED_BLOCKS * points.length)), pause: {} }
    return whileNeeded(points, terms, choose, terms.kinds.includes('pause') ? pause : undefined)
  },
  /** Over slow and uneven links, the first node at a point is cut off. The others go on without what only it has seen. */
  cut(points: readonly CrashPoint[], { group }: CrashTerms, choose: FaultChoices): WrittenFault[] {
    const delayMs = Math.round(choose.blocks(choose.chance.between(0.3, 0.9)))
    const latency = { delay: `${delayMs}ms`, jitter: `${Math.round(delayMs / 2)}ms` }
    const cut = { duration: tenthsText(choose.blocks(4)), select: { pick: 'event-node' }, ...isolation } as const
    const cuts = points.map((_, index) => ({ name: `partition-${index + 1}`, ...cut }))
    const slow = { name: 'latency-0', duration: tenthsText(choose.blocks(6 * points.length)), latency }
    return [slow, ...atPoints(points, cuts, group, choose.space.testnet)]
  },
  /** With all nodes down, no peer has a later step that could repair this one. */
  together: (points: readonly CrashPoint[], terms: CrashTerms, { space }: FaultChoices): WrittenFault[] =>
    atPoints(points, crashesFor(points, terms), terms.group, space.testnet),
  /** The others have slow disks and crash too, but come back sooner. They must not decide against what the node has already stored. */
  ahead(
    [point]: readonly CrashPoint[],
    { group, kinds, mayLosePower }: CrashTerms,
    choose: FaultChoices,
  ): WrittenFault[] {
    const { chance, present, space } = choose
    const node = chance.pick(group)
    const others = { names: present.flatMap(({ name }) => (name === node ? [] : name)) }
    const when = { ...failpointOf(point!, [node], space.testnet), hold: 'after' } as const
    const slow = { name: 'disk-3', duration: tenthsText(choose.blocks(4)), select: others, disk: { delay: '100ms' } }
    return [
      { name: 'kill-1', when, duration: tenthsText(choose.blocks(7)), select: { names: [node] }, kill: {} },
      { ...crashFor(point!, mayLosePower, 2), when, duration: tenthsText(BRIEFLY_DOWN_MS), select: others },
      ...(kinds.includes('disk') ? [slow] : []),
    ]
  },
}

/** The stages of a run before its last one. `alone` is for the points of a start, a catch-up and a shutdown. */
const CRASH_RUN = [
  'needed',
  'together',
  'ahead',
  'alone',
  'cut',
  'alone',
  'together',
  'alone',
  'ahead',
  'alone',
] as const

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
  const tried = (record.starts ?? []).flatMap(({ fault: name, cause, failure }) => {
    const { traits, fault } = compiled.get(name)!
    const point = known.get(keyOf({ ...fault.when, group: groupOf(fault.when?.nodes?.names?.[0]) }))
    // One that waited for another fault may never have been armed.
    if (!point || fault.when?.hold || !endsProcess(traits) || !(cause || failure)) return []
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
