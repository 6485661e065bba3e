// Draws stages in which one long fault, the situation, puts consensus under strain while short faults hit the nodes. On
// a healthy network nearly every height is decided in its first round, and a spare validator covers for one that fails.
// Most of the consensus code runs only when that is not so.

import type { SearchKind } from '../../api/results/search.ts'
import { shuffled } from '../../foundation/math/random.ts'
import { type FaultChoices, tenthsText, type WrittenAction } from '../faults/choices.ts'
import { isolation } from '../faults/partition/partition.ts'
import type { TriggerEvent } from '../model/values.ts'
import { nameOfKind, type WrittenFault } from './candidate.ts'

type Effect = Extract<TriggerEvent, 'stalled' | 'later-round' | 'finalized'>

/** The long fault of a stage. */
export interface StageSituation {
  readonly kind: SearchKind
  action(choose: FaultChoices): WrittenAction
  nodes(choose: FaultChoices): string[]
  /** Present if the situation stops its nodes, so that no short fault can hit them. */
  readonly stops?: 'meanwhile' | 'for-good'
  /**
   * Each short fault waits for this event. At a fixed time it might come before the situation has had its effect, hit a
   * node that is still starting, or restart a node that is stuck and so hide that bug.
   */
  readonly effect: Effect
}

const JITTER_SHARE = 0.7

/** Returns a delay between `fewest` and `most` block intervals, which varies widely from packet to packet. */
const unevenDelay =
  (fewest: number, most: number) =>
  (choose: FaultChoices): WrittenAction => {
    const delayMs = choose.blocks(choose.chance.between(fewest, most))
    return { latency: { delay: `${Math.round(delayMs)}ms`, jitter: `${Math.round(JITTER_SHARE * delayMs)}ms` } }
  }

export const situations = {
  /**
   * Some messages arrive before the first timeout of a usual client and some after it, so the nodes disagree about
   * each round.
   */
  unevenLinks: {
    kind: 'latency',
    action: unevenDelay(0.4, 0.9),
    nodes: choose => choose.nodes('all'),
    effect: 'stalled',
  },
  /** A height takes several rounds, until the timeouts have grown. */
  slowLinks: {
    kind: 'latency',
    action: unevenDelay(1.4, 1.8),
    nodes: choose => choose.nodes('all'),
    effect: 'later-round',
  },
  /** A block takes some ten writes, so most crashes fall between two of them. */
  slowDisks: {
    kind: 'disk',
    action: choose => ({ disk: { delay: `${Math.round(choose.blocks(0.1))}ms` } }),
    nodes: choose => choose.nodes('all'),
    effect: 'finalized',
  },
  /** No side has the quorum, so a validator returns to the very height at which it has signed. */
  noQuorum: {
    kind: 'partition',
    action: () => ({ partition: { shape: 'isolate', each: 'alone' } }),
    nodes: choose => choose.nodes('blocking'),
    effect: 'stalled',
  },
  /** Each block needs every vote, and the rounds of the absent proposers fail. */
  bareQuorum: {
    kind: 'pause',
    action: () => ({ pause: {} }),
    nodes: choose => choose.unneeded(),
    stops: 'meanwhile',
    effect: 'finalized',
  },
  /**
   * This is like `bareQuorum`, but no validator returns that could end a halt. Only the last stage of a run can have
   * it.
   */
  lastingBareQuorum: {
    kind: 'kill',
    action: () => ({ kill: {} }),
    nodes: choose => choose.unneeded(),
    stops: 'for-good',
    effect: 'finalized',
  },
} as const satisfies Record<string, StageSituation>

/**
 * Returns the nodes that run in the situation, and a function that gives the situation's fault for a duration. The
 * function gives no fault if that would have no nodes.
 */
export function drawSituation({ kind, action, nodes, stops }: StageSituation, choose: FaultChoices) {
  const names = nodes(choose)
  const fault = { name: `${nameOfKind(kind)}-0`, select: { names }, ...action(choose) }
  return {
    running: choose.present.filter(({ name }) => !stops || !names.includes(name)),
    faultsFor: (ms: number): WrittenFault[] =>
      names.length === 0 ? [] : [{ ...fault, ...(stops !== 'for-good' && { duration: tenthsText(ms) }) }],
  }
}

/** A short fault that repeats. Its times are block intervals. */
interface Series {
  readonly kind: SearchKind
  action(choose: FaultChoices): WrittenAction
  /** With `each`, the fault hits one validator, which is drawn anew for each repetition. */
  readonly targets: 'each' | 'same' | 'all'
  readonly lasts: number
  readonly every: number
  readonly times: number
}

const crash = { targets: 'each', lasts: 0.3, every: 4 } as const
const crashOfAll = { ...crash, targets: 'all', every: 6, times: 1 } as const
const silence = { targets: 'each', lasts: 3, every: 4.5 } as const

export const shortCrashes = {
  kills: { ...crash, kind: 'kill', action: () => ({ kill: {} }), times: 3 },
  powerLosses: { ...crash, kind: 'powerLoss', action: () => ({ powerLoss: {} }), times: 2 },
  tornWrite: {
    ...crash,
    kind: 'powerLoss',
    action: ({ space }) => ({ powerLoss: space.repairsTornLogs ? { torn: true } : {} }),
    times: 1,
  },
  killOfAll: { ...crashOfAll, kind: 'kill', action: () => ({ kill: {} }) },
  powerLossOfAll: { ...crashOfAll, kind: 'powerLoss', action: () => ({ powerLoss: {} }) },
} as const satisfies Record<string, Series>

/**
 * These end no process. They get stages without crashes, because a restart would repair a node that one of them has
 * left stuck.
 */
export const shortSilences = {
  pauses: { ...silence, kind: 'pause', action: () => ({ pause: {} }), times: 3 },
  cut: { ...silence, kind: 'partition', action: () => isolation, times: 1 },
  /** This cut outlasts the connections, so the messages that were on their way are lost. */
  longCut: { ...silence, kind: 'partition', action: () => isolation, lasts: 7, every: 10, times: 1 },
  /** One validator gets the messages of rounds that the others have left, and they get its own late. */
  lag: { ...silence, kind: 'latency', action: unevenDelay(0.8, 1.1), lasts: 11, every: 12, times: 1 },
  /**
   * The clock is ahead, so it steps back when each repetition ends. All repetitions hit the same node, because a chain
   * need not survive wrong clocks on many validators.
   */
  clockSteps: {
    ...silence,
    kind: 'clock',
    action: () => ({ clock: { ahead: '1h' } }),
    targets: 'same',
    every: 6,
    times: 2,
  },
} as const satisfies Record<string, Series>

/** The plan of one stage: a situation, and the short faults that come during it. */
export interface Strain {
  readonly situation: StageSituation
  readonly series: readonly Series[]
}

/** Returns a strain for each situation with all these short faults, so that every pair of them meets in one run. */
export const everyPair = (among: readonly StageSituation[], series: Readonly<Record<string, Series>>): Strain[] =>
  among.map(situation => ({ situation, series: Object.values(series) }))

/** A situation takes about this many block intervals to have its effect, and a round takes as many to fail. */
export const EFFECT_BLOCKS = 4
/**
 * From this attempt on, each series may be left out by chance, because the chain may not have to survive one of them.
 */
const WHOLE_ATTEMPTS = 2
/** An effect comes within this many block intervals after a short fault, as does a new block at a healthy node. */
const RECOVERY_BLOCKS = 20

/**
 * Returns a `when` that waits for the effect at one of these nodes. If the nodes report no rounds, a stall stands in
 * for a later round. Returns undefined for a chain without instant finality, which goes on without a quorum.
 */
export function atEffect(effect: Effect, names: readonly string[], choose: FaultChoices): WrittenFault['when'] {
  const { testnet, startMs = 0, reportsRounds } = choose.space
  if (testnet.finality !== 'instant') return undefined
  const event = effect === 'later-round' && !reportsRounds ? 'stalled' : effect
  const within = tenthsText(choose.blocks(RECOVERY_BLOCKS) + 2 * startMs)
  const delay = tenthsText(choose.blocks(choose.chance.between(0, 1)))
  return { event, nodes: { names: [...names] }, within, delay }
}

/**
 * Returns a stage with the situation, in which its series follow each other in any order; an empty one if it has
 * no series.
 */
export function drawStrain({ situation, series }: Strain, choose: FaultChoices, attempt: number): WrittenFault[] {
  const { chance } = choose
  const { running, faultsFor } = drawSituation(situation, choose)
  const validators = running.flatMap(({ name, weight }) => (weight > 0 ? name : []))
  const text = (blocks: number): string => tenthsText(choose.blocks(blocks))
  const faults: WrittenFault[] = []
  // This adds up the block intervals that the series take, which is how long the situation must last.
  let blocks = EFFECT_BLOCKS
  for (const { kind, action, targets, lasts, every, times } of shuffled(series, chance.rng)) {
    if (attempt >= WHOLE_ATTEMPTS && chance.is(0.3)) continue
    const after = faults.at(-1)?.name
    const effect = atEffect(situation.effect, validators, choose)
    faults.push({
      name: `${nameOfKind(kind)}-${faults.length + 1}`,
      ...(effect ? { when: { ...(after && { after }), ...effect } } : { at: text(blocks) }),
      duration: text(lasts),
      ...(times > 1 && { repeat: { times, every: text(every) } }),
      select: {
        each: { names: validators, count: 1 },
        same: { names: [chance.pick(validators)] },
        all: { names: running.map(({ name }) => name) },
      }[targets],
      ...action(choose),
    })
    // Each repetition waits for the effect anew.
    const waitBlocks = effect ? EFFECT_BLOCKS * (effect.event === 'later-round' ? 2 : 1) : 0
    blocks += times * Math.max(every, lasts + waitBlocks)
  }
  return faults.length > 0 ? [...faultsFor(choose.blocks(blocks)), ...faults] : []
}
