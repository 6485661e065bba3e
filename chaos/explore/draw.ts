// Draws the faults of one stage. Each stage uses only a random part of the kinds, because some faults hide the bugs
// that others show: a restart clears what a reorg has left behind. Source: Groce et al., "Swarm Testing" (ISSTA 2012).
//
// A *variant* is one way to draw a kind of fault, such as a kill of one node. The faults that it `meets` are drawn
// together with it.

import type { SearchKind } from '../../api/results/search.ts'
import { isFinalByVotes } from '../../api/testnet/promises.ts'
import { milliseconds } from '../../api/values/units.ts'
import { Chance } from '../../foundation/math/chance.ts'
import { shuffled } from '../../foundation/math/random.ts'
import { required } from '../../foundation/required.ts'
import {
  FaultChoices,
  type FaultDraft,
  type SearchSpace,
  SHORTEST_MS,
  tenthsText,
  type Variant,
} from '../faults/choices.ts'
import { drawPowerLoss } from '../faults/host/power-loss.ts'
import { allVariants, typesIn, writtenTraits } from '../faults/table.ts'
import type { FaultTraits } from '../model/traits.ts'
import { actsOnProcesses, endsProcess, skewsClocks } from '../model/traits.ts'
import type { TriggerEvent } from '../model/values.ts'
import { nameOfKind, type WrittenFault } from './candidate.ts'
import { atEffect } from './situations.ts'

/**
 * Draws one stage. The search calls it again with the next `attempt` until the result is one that the chain must
 * survive. An empty list is no result.
 */
export type StageDraw = (choose: FaultChoices, attempt: number) => WrittenFault[]

/**
 * The number of faults in a stage is picked from this list. Most failures need at most three events (Yuan et al., OSDI
 * 2014).
 */
const FAULT_COUNTS = [1, 2, 2, 2, 3, 3, 3, 4, 5]
/** A variant that is refused this often does not suit the testnet, and another takes its place. */
const DEALT_ATTEMPTS = 10

/**
 * These say how closely the faults of a stage follow each other. `longestGap` and `eventWithin` are in block intervals,
 * and `pauseMs` is the time between repetitions. A fault that flaps is repeated a few times in a row.
 */
const paces = {
  usual: { overlapShare: 0.4, flapShare: 0.12, longestGap: 6, eventWithin: 20, pauseMs: [1_500, 4_000] },
  brief: { overlapShare: 0.7, flapShare: 0.3, longestGap: 1.5, eventWithin: 10, pauseMs: [200, 2_000] },
} as const
const paceOf = ({ isBrief }: SearchSpace) => paces[isBrief ? 'brief' : 'usual']

/**
 * A series repeats one of these actions many times, because a race shows in only a few of the crashes and pauses that
 * could show it.
 */
const seriesActions = {
  kill: () => ({ kill: {} }),
  powerLoss: drawPowerLoss,
  restart: () => ({ restart: {} }),
  pause: () => ({ pause: {} }),
} as const
const MAX_SERIES = 16
/**
 * A stage that repeats one fault lasts about this many block intervals. The time limit of every heal in a run grows
 * with its longest stage, so a longer one would delay the detection of each failure.
 */
const REPEATED_BLOCKS = 26
/** In this share of such stages, each repetition lasts longer than the drawn duration. */
const LONG_REPEAT_SHARE = 0.5
/**
 * Of the series that hit one node at a time, this share stays with the same node. That node falls behind, and is hit
 * again while it starts, recovers or catches up.
 */
const LOOP_SHARE = 0.4
/**
 * A block takes some ten writes. With a delay in this range a node spends much of its time in them, and the chain still
 * moves.
 */
const SERIES_DISK_DELAY_MS = [20, 300] as const

const faultsOf = (variant: Pick<Variant, 'kind' | 'meets'>) => [variant, ...(variant.meets ?? [])]

/** Returns whether the variant, and every fault that it meets, is of one of these kinds. */
export const isOfKinds = (variant: Pick<Variant, 'kind' | 'meets'>, kinds: readonly SearchKind[]): boolean =>
  faultsOf(variant).every(({ kind }) => kinds.includes(kind))

/** Returns the deck, which has the variants of these kinds, each as often as its weight says. */
const deckOf = (kinds: readonly SearchKind[]): Variant[] =>
  allVariants.filter(variant => isOfKinds(variant, kinds)).flatMap(variant => Array(variant.weight ?? 1).fill(variant))

const faultsIn = (chosen: readonly Variant[]): number => chosen.flatMap(faultsOf).length

/**
 * Returns the faults of the stage with this number. The last faults of successive stages are dealt from a shuffled
 * deck, so that even a short search tries every variant. Another `attempt` draws everything else anew.
 */
export function drawFaults(
  space: SearchSpace,
  kinds: readonly SearchKind[],
  { seed, number, attempt }: { readonly seed: string; readonly number: number; readonly attempt: number },
): WrittenFault[] {
  const deck = deckOf(kinds)
  const dealt = shuffled(deck, new Chance(`${seed}/deck/${Math.floor(number / deck.length)}`).rng)
  const chance = new Chance(`${seed}/${number}/${attempt}`)
  const last =
    attempt < DEALT_ATTEMPTS ? required(dealt[number % deck.length], 'the variant of stage', number) : chance.pick(deck)
  // The other faults of the stage come from a random half of the kinds, the *swarm*.
  const swarmKinds = kinds.filter(kind => kind === last.kind || chance.is(0.5))
  const swarm = deckOf(swarmKinds)
  const chosen = [last]
  for (const count = chance.pick(FAULT_COUNTS); faultsIn(chosen) < count;)
    chosen.unshift(chance.pick(swarm.filter(variant => faultsIn([variant, ...chosen]) <= count)))
  const placed = schedule(chosen, space, chance)
  const faults = placed.map(({ fault }) => fault)
  if (!space.isBrief) return faults
  const choose = new FaultChoices(chance, space)
  // A series hits only nodes that the other faults leave running. On a testnet with one validator there is hardly ever
  // such a node, so half of the stages without one have only the series instead.
  const alone = nodesLeftBy(placed, choose).length === 0 && chance.is(0.5) ? drawSeries([], swarmKinds, choose) : []
  return alone.length > 0 ? alone : [...faults, ...drawSeries(placed, swarmKinds, choose)]
}

/** Returns the nodes that these faults leave running, with a true clock and a disk that works. */
function nodesLeftBy(faults: readonly Placed[], { present }: FaultChoices): string[] {
  const taken = faults.filter(
    ({ traits }) => actsOnProcesses(traits) || skewsClocks(traits) || traits.loses === 'failed-writes',
  )
  return present.flatMap(({ name }) => (taken.some(({ nodes }) => nodes?.includes(name) ?? true) ? [] : name))
}

/**
 * Returns a series, which is a fault that ends or freezes processes again and again during the other faults of its
 * stage. It hits only nodes that those faults leave running. A slow disk for these nodes often comes with it.
 */
function drawSeries(others: readonly Placed[], kinds: readonly SearchKind[], choose: FaultChoices): WrittenFault[] {
  const { chance } = choose
  const [kind, drawAction] = chance.pick(Object.entries(seriesActions).filter(([kind]) => kinds.includes(kind))) ?? []
  const names = nodesLeftBy(others, choose)
  if (
    !kind ||
    !drawAction ||
    names.length === 0 ||
    others.some(({ traits, fault }) => traits.standsAlone || !fault.duration)
  )
    return []
  const action = drawAction(choose)
  const count = chance.is(0.6) ? 1 : chance.whole(1, names.length)
  // A pause matters only if it outlasts a timeout.
  const downMs = kind === 'pause' ? choose.duration(3, 4) : choose.duration(0, 3) / 2
  // If one node of several is hit, the chain goes on, so the hits may follow each other quickly. Otherwise the chain
  // may stop at each hit. It then needs two block intervals or more in between, or no hit would meet a commit.
  const isOneOfMany = count === 1 && choose.present.length > 1
  const everyMs = downMs + choose.blocks(isOneOfMany ? chance.logarithmic(0.5, 2.5) : chance.between(2, 3.5))
  const stageMs = Math.max(
    choose.blocks(others.length > 0 ? 10 : 16),
    ...others.map(({ span }) => (span ? endOfSpan(span) : 0)),
  )
  const times = Math.max(2, Math.min(MAX_SERIES, Math.floor(stageMs / everyMs)))
  const firstMs = chance.between(100, everyMs)
  const series: WrittenFault = {
    name: `${nameOfKind(kind)}-${others.length + 1}`,
    at: tenthsText(firstMs),
    duration: tenthsText(downMs),
    repeat: { times, every: tenthsText(everyMs), ...(count === 1 && chance.is(LOOP_SHARE) && { targets: 'same' }) },
    select: { names, count },
    ...action,
  }
  const isDiskFree = kinds.includes('disk') && others.every(({ traits }) => !traits.needs?.includes('disk'))
  if (!isDiskFree || !endsProcess(writtenTraits(action))) return [series]
  // On a fast disk hardly any crash falls between two writes, or between an answer and the write that it depends on.
  const slowDisk: WrittenFault = {
    name: `disk-${others.length + 2}`,
    duration: tenthsText(firstMs + times * everyMs),
    select: { names },
    disk: { delay: `${Math.round(chance.logarithmic(...SERIES_DISK_DELAY_MS))}ms` },
  }
  return [series, slowDisk]
}

/** Returns a stage with only this variant. */
export const drawVariant = (variant: Variant, space: SearchSpace, chance: Chance): WrittenFault[] =>
  schedule([variant], space, chance).map(({ fault }) => fault)

/**
 * Returns a stage in which one fault of this kind hits the victim again and again, with time to reconnect in between.
 * With `isAlone` it hits no other node, so that the chain goes on. With `once` it is not repeated, because some faults
 * must not follow each other so closely.
 */
export function drawRepeated(
  kind: SearchKind,
  { victim, isAlone, once }: { readonly victim: string; readonly isAlone: boolean; readonly once: boolean },
  choose: FaultChoices,
): WrittenFault[] {
  const { chance } = choose
  const variant = chance.pick(deckOf([kind]).filter(({ meets }) => !meets))
  const { action, nodes, durationMs } = variant.draw(choose)
  if (!nodes || !durationMs) return []
  let names: readonly string[] = [victim]
  if (!isAlone) names = nodes.includes(victim) ? nodes : nodes.with(0, victim)
  const draft = { action, nodes: names, durationMs }
  if (once || variant.afterwards) return drawVariant({ ...variant, draw: () => draft }, choose.space, chance)
  // After a short silence TCP delivers all that waited, and only a longer one makes a node connect again and sync.
  const onceMs = chance.is(LONG_REPEAT_SHARE) ? 1.7 * durationMs : durationMs
  const everyMs = onceMs + choose.blocks(chance.between(1.2, 2.2))
  const times = Math.max(2, Math.min(MAX_SERIES, Math.round(choose.blocks(REPEATED_BLOCKS) / everyMs)))
  const repeat = { times, every: tenthsText(everyMs), targets: 'same' } as const
  // Each crash waits until the victim has finalized a new block. Otherwise the next restart could repair a node that
  // the previous crash has left stuck, and the bug would go unnoticed.
  const when = endsProcess(writtenTraits(action)) && atEffect('finalized', [victim], choose)
  return [
    {
      name: `${nameOfKind(kind)}-1`,
      ...(when && { when }),
      duration: tenthsText(onceMs),
      repeat,
      select: { names: [...names] },
      ...action,
    },
  ]
}

/** Returns a stage with only this kind of fault. */
export const drawOne = (space: SearchSpace, kind: SearchKind, chance: Chance): WrittenFault[] =>
  drawVariant(chance.pick(deckOf([kind])), space, chance)

/** A time that counts from the end of the fault `after`, or without one from the start of the injection. */
interface Moment {
  readonly after?: string | undefined
  readonly ms: number
}

/** A drawn fault that has got its place in the time of its stage. */
interface Placed {
  readonly fault: WrittenFault
  readonly traits: FaultTraits
  readonly nodes: readonly string[] | undefined
  /** This is undefined if only the run can show when the fault is in force. */
  readonly span: { readonly from: Moment; readonly ms: number } | undefined
}

/** Places the faults in time. Each begins after the one before, during it, or at an event of the recovery from it. */
function schedule(chosen: readonly Variant[], space: SearchSpace, chance: Chance): Placed[] {
  const faults: Placed[] = []
  /** This is the fault that ends last among those so far. */
  let latest: Placed | undefined
  const add = (kind: SearchKind, draft: FaultDraft, start: Start, mayFlap = true): void => {
    const traits = writtenTraits(draft.action)
    const flaps =
      mayFlap &&
      (traits.splitsNetwork || actsOnProcesses(traits)) &&
      !traits.standsAlone &&
      chance.is(paceOf(space).flapShare)
    const placed = place(`${nameOfKind(kind)}-${faults.length + 1}`, traits, { ...draft, flaps }, start, space, chance)
    faults.push(placed)
    const own = placed.span
    const other = latest?.span
    const endsSooner = own && other && own.from.after === other.from.after && endOfSpan(own) < endOfSpan(other)
    if (!endsSooner) latest = placed
  }
  for (const [index, { kind, draw, meets, afterwards }] of chosen.entries()) {
    const choose = new FaultChoices(chance, space, latest?.nodes)
    const draft = draw(choose)
    // Only the last fault may stay until the end of the run.
    const fits = ({ durationMs }: FaultDraft): boolean => durationMs !== undefined || index === chosen.length - 1
    if (!fits(draft)) continue
    // A first fault with a fixed number of `times` begins with the stage (see `FaultDraft.times`).
    const start = draft.times && !latest ? { ms: 0 } : drawStart(writtenTraits(draft.action), latest, choose, !meets)
    add(kind, draft, start, !meets && draft.times === undefined)
    const after = required(faults.at(-1), 'the fault that was just added').fault.name
    for (const other of meets ?? []) {
      const { offsetMs, event, ...next } = other.draw(choose, draft)
      const otherStart = event
        ? { after, event, ms: offsetMs, nodes: draft.nodes, withinMs: choose.blocks(paceOf(space).eventWithin) }
        : { ...start, ms: start.ms + offsetMs }
      if (fits(next)) add(other.kind, next, otherStart, false)
    }
    const last = afterwards?.(choose, draft)
    if (last)
      add(
        required(typesIn(last.action)[0], 'the kind of a drawn fault').kind,
        last,
        afterEnd(latest, 1_000),
        last.times === undefined,
      )
  }
  return faults
}

const endOfSpan = ({ from, ms }: NonNullable<Placed['span']>): number => from.ms + ms

/** When a fault begins: at a moment, or with `event` that long after the event. */
type Start = Moment & {
  readonly event?: TriggerEvent
  /** The event counts at these nodes. */
  readonly nodes?: readonly string[] | undefined
  readonly withinMs?: number
}

/** Returns the moment `gapMs` after the end of the fault, or the start of the stage if there is no fault. */
function afterEnd(before: Placed | undefined, gapMs: number): Moment {
  if (!before) return { ms: 0 }
  const { span, fault } = before
  return span ? { after: span.from.after, ms: endOfSpan(span) + gapMs } : { after: fault.name, ms: gapMs }
}

/** Draws when a fault begins, relative to the fault `before`. Only with `mayWait` can it wait for an event. */
function drawStart(traits: FaultTraits, before: Placed | undefined, choose: FaultChoices, mayWait: boolean): Start {
  const { chance } = choose
  const { overlapShare, longestGap, eventWithin } = paceOf(choose.space)
  // A fault that must not overlap with others keeps a distance from them. If the previous one was such a kill, as a
  // wipe is, the next fault may follow it closely, and hit the node while it recovers.
  if (traits.standsAlone || (before?.traits.standsAlone && before.traits.process !== 'kill'))
    return afterEnd(before, choose.blocks(chance.between(4, 8)))
  // The fault begins in one of three ways: during the previous one, a short time after it, or at an event.
  if (before?.span && !before.traits.standsAlone && chance.is(overlapShare))
    return { after: before.span.from.after, ms: before.span.from.ms + chance.between(0.1, 1) * before.span.ms }
  if (!mayWait || chance.is(before ? 0.65 : 0.8))
    return afterEnd(before, chance.logarithmic(300, choose.blocks(longestGap)))
  const recovery = before ? recoveryEvents(before, choose) : []
  const after = before?.fault.name
  const ms = chance.pick([0, 0, 100, 500])
  if (!before || recovery.length === 0 || chance.is(0.3)) {
    const event = chance.pick(promisedEvents(choose.space))
    return event ? { after, ms, event } : afterEnd(before, choose.blocks(1))
  }
  // Such an event may not come, and the run should not wait long for it.
  return { after, ms, event: chance.pick(recovery), nodes: before.nodes, withinMs: choose.blocks(eventWithin) }
}

/**
 * Returns the events that the chain promises. A client that promises less may never report who signed or what is final,
 * and a run would wait for that in vain.
 */
const promisedEvents = ({ testnet: { blocks, finality } }: SearchSpace): TriggerEvent[] => [
  ...(blocks === 'unknown' || blocks === 'leader' ? [] : (['signed'] as const)),
  ...(isFinalByVotes(finality) ? (['finalized'] as const) : []),
]

/** Returns the events that the targets of the fault are likely to have after it. */
function recoveryEvents({ traits, nodes, fault }: Placed, { space, present }: FaultChoices): TriggerEvent[] {
  const isLong = milliseconds(fault.duration ?? '0s') >= 10 * space.testnet.blockIntervalMs
  // A node has to sync only if the chain went on without it. That takes a long fault on less than a third of the nodes.
  const isFew = nodes !== undefined && nodes.length < present.length / 3
  if (traits.process === 'kill')
    return traits.loses === 'chain' || (isLong && isFew) ? ['restarted', 'syncing'] : ['restarted']
  if (!traits.splitsNetwork || !isLong || !isFew) return []
  const produces = present.some(({ name, weight }) => weight > 0 && nodes.includes(name))
  return [produces && space.testnet.finality !== 'instant' && traits.mayFork ? 'reorged' : 'syncing']
}

/** Writes the drawn fault as an experiment has it, with its start and its repetitions. */
function place(
  name: string,
  traits: FaultTraits,
  { action, nodes, durationMs, flaps, times: givenTimes = 1 }: FaultDraft & { readonly flaps: boolean },
  start: Start,
  space: SearchSpace,
  chance: Chance,
): Placed {
  const { testnet, isBrief } = space
  const { after, event, withinMs } = start
  const ms = Math.round(start.ms / 100) * 100
  const isAll = nodes === undefined || nodes.length === testnet.nodes.length
  // With a stagger, the last target gets the fault this much later than the first.
  const turnsMs = (traits.staggerMs ?? 0) * ((nodes?.length ?? 1) - 1)
  const times = durationMs && !event && turnsMs === 0 && flaps ? chance.whole(2, 5) : givenTimes
  // Unless the faults are brief anyway, a repeated one gets shorter: four repetitions last half as long each.
  const onceMs = durationMs && (isBrief ? durationMs : Math.max(SHORTEST_MS, durationMs / Math.sqrt(times)))
  const [shortestPauseMs, longestPauseMs] = paceOf(space).pauseMs
  const everyMs = (onceMs ?? 0) + chance.between(shortestPauseMs, longestPauseMs)
  const watched = start.nodes ?? (event === 'signed' && !isAll ? nodes : undefined)
  const when = {
    ...(after !== undefined && { after }),
    ...(event && { event }),
    ...(event && watched && { nodes: { names: [...watched] } }),
    ...(ms > 0 && { delay: tenthsText(ms) }),
    ...(withinMs && { within: tenthsText(withinMs) }),
  }
  const fault: WrittenFault = {
    name,
    ...(after !== undefined || event ? { when } : ms > 0 && { at: tenthsText(ms) }),
    ...(onceMs && { duration: tenthsText(onceMs) }),
    ...(times > 1 && { repeat: { times, ...(!event && { every: tenthsText(everyMs) }), targets: 'same' } }),
    ...(!isAll && { select: { names: [...nodes] } }),
    ...action,
  }
  const isTimed = onceMs !== undefined && !event && traits.ends !== 'when-done'
  const span = isTimed ? { from: { after, ms }, ms: onceMs + turnsMs + (times - 1) * everyMs } : undefined
  return { fault, traits, nodes, span }
}
