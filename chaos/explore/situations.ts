// Stages in which one long fault puts consensus under strain, while short ones hit the nodes. On a healthy network nearly every height
// is decided in its first round, and a spare validator covers for one that fails. Most code of consensus runs only when that is not so.

import type { SearchKind } from '../../api/search.ts'
import { type FaultChoices, tenthsText, type WrittenAction } from '../faults/choices.ts'
import { isolation } from '../faults/partition/partition.ts'
import { nameOfKind, type WrittenFault } from './candidate.ts'

/** The long fault of a stage. */
export interface StageSituation {
  readonly kind: SearchKind
  action(choose: FaultChoices): WrittenAction
  nodes(choose: FaultChoices): string[]
  /** Whether its nodes are stopped, so that no short fault can hit them. */
  readonly stops?: 'meanwhile' | 'for-good'
  /** Whether each short fault waits for a new block. At a fixed time it might cure a node, or hit one that is still starting. */
  readonly awaitsBlocks?: true
}

const JITTER_SHARE = 0.7

/** Returns a delay between so many block intervals, which varies widely from packet to packet. */
const unevenDelay =
  (fewest: number, most: number) =>
  (choose: FaultChoices): WrittenAction => {
    const delayMs = choose.blocks(choose.chance.between(fewest, most))
    return { latency: { delay: `${Math.round(delayMs)}ms`, jitter: `${Math.round(JITTER_SHARE * delayMs)}ms` } }
  }

export const situations = {
  /** Some messages arrive before the first timeout of a usual client and some after it, so the nodes disagree about each round. */
  unevenLinks: { kind: 'latency', action: unevenDelay(0.4, 0.9), nodes: choose => choose.nodes('all') },
  /** A height takes several rounds, until the timeouts have grown. */
  slowLinks: { kind: 'latency', action: unevenDelay(1.4, 1.8), nodes: choose => choose.nodes('all') },
  /** A block takes some ten writes, so most crashes fall between two of them. */
  slowDisks: {
    kind: 'disk',
    action: choose => ({ disk: { delay: `${Math.round(choose.blocks(0.1))}ms` } }),
    nodes: choose => choose.nodes('all'),
    awaitsBlocks: true,
  },
  /** No side has the quorum, so a validator returns to the very height at which it has signed. */
  noQuorum: {
    kind: 'partition',
    action: () => ({ partition: { shape: 'isolate', each: 'alone' } }),
    nodes: choose => choose.nodes('blocking'),
  },
  /** Each block needs every vote, and the rounds of the absent proposers fail. */
  bareQuorum: { kind: 'pause', action: () => ({ pause: {} }), nodes: choose => choose.unneeded(), stops: 'meanwhile' },
  /** The same, but no validator returns that could end a halt. Only the last stage of a run can have it. */
  lastingBareQuorum: {
    kind: 'kill',
    action: () => ({ kill: {} }),
    nodes: choose => choose.unneeded(),
    stops: 'for-good',
    awaitsBlocks: true,
  },
} as const satisfies Record<string, StageSituation>

/** Returns the nodes that run in the situation, and a function that gives its fault. That is none if it would have no nodes. */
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
  /** `each`: one validator, which is drawn anew for each repetition. */
  readonly targets: 'each' | 'same' | 'all'
  readonly lasts: number
  readonly every: number
  readonly times: number
}

const crash = { targets: 'each', lasts: 0.3, every: 4, times: 4 } as const
const silence = { targets: 'each', lasts: 3, every: 4.5, times: 4 } as const

/** Most have their plain form. A harsher one that fails without the situation would only end the run early. */
export const shortFaults = {
  kills: { ...crash, kind: 'kill', action: () => ({ kill: {} }) },
  powerLosses: { ...crash, kind: 'powerLoss', action: () => ({ powerLoss: {} }), times: 2 },
  tornWrites: {
    ...crash,
    kind: 'powerLoss',
    action: ({ space }) => ({ powerLoss: space.repairsTornLogs ? { torn: true } : {} }),
  },
  killOfAll: { ...crash, kind: 'kill', action: () => ({ kill: {} }), targets: 'all', every: 6, times: 1 },
  powerLossOfAll: {
    ...crash,
    kind: 'powerLoss',
    action: () => ({ powerLoss: {} }),
    targets: 'all',
    every: 6,
    times: 1,
  },
  pauses: { ...silence, kind: 'pause', action: () => ({ pause: {} }) },
  cuts: { ...silence, kind: 'partition', action: () => isolation },
  /** These outlast the connections, so the messages that were on their way are lost. */
  longCuts: { ...silence, kind: 'partition', action: () => isolation, lasts: 7, every: 10, times: 2 },
  /** One validator gets the messages of rounds that the others have left, and they get its own late. */
  lags: { ...silence, kind: 'latency', action: unevenDelay(0.8, 1.1), lasts: 11, every: 12, times: 2 },
  /** The end of each is a step back. Only one clock may be wrong. */
  clockSteps: { ...silence, kind: 'clock', action: () => ({ clock: { ahead: '1h' } }), targets: 'same', every: 6 },
} as const satisfies Record<string, Series>

export interface Strain {
  readonly situation: StageSituation
  readonly series: readonly Series[]
  /** Whether the situation alone is not worth a stage, so that no attempt leaves a series out. */
  readonly needsSeries?: boolean
}

/** The situation has so many block intervals to take effect before the first series, and lasts at least so many. */
const LEAD_BLOCKS = 4
const LEAST_BLOCKS = 24
/** From this attempt on, the chain may refuse one of the series, and each is left out by chance. */
const WHOLE_ATTEMPTS = 2
/** A node that is well has a new block within so many block intervals after a short fault. */
const RECOVERY_BLOCKS = 20

/**
 * Returns a `when` that waits for a new block of these nodes, so that a fault cannot cure what the one before has done to them.
 * Returns undefined for a chain whose blocks take longer to become final.
 */
export function atNextBlock(names: readonly string[], choose: FaultChoices): WrittenFault['when'] {
  if (choose.space.testnet.finality !== 'instant') return undefined
  const within = tenthsText(choose.blocks(RECOVERY_BLOCKS) + 2 * (choose.space.startMs ?? 0))
  const delay = tenthsText(choose.blocks(choose.chance.between(0, 1)))
  return { event: 'finalized', nodes: { names: [...names] }, within, delay }
}

/** Returns a stage with the situation, in which its series follow each other. */
export function drawStrain(strain: Strain, choose: FaultChoices, attempt: number): WrittenFault[] {
  const { chance } = choose
  const { running, faultsFor } = drawSituation(strain.situation, choose)
  const validators = running.flatMap(({ name, weight }) => (weight > 0 ? name : []))
  const text = (blocks: number): string => tenthsText(choose.blocks(blocks))
  const faults: WrittenFault[] = []
  let blocks = LEAD_BLOCKS
  for (const { kind, action, targets, lasts, every, times } of strain.series) {
    if (attempt >= WHOLE_ATTEMPTS && !strain.needsSeries && chance.is(0.3)) continue
    const after = faults.at(-1)?.name
    const block = strain.situation.awaitsBlocks && atNextBlock(validators, choose)
    faults.push({
      name: `${nameOfKind(kind)}-${faults.length + 1}`,
      ...(block ? { when: { ...(after && { after }), ...block } } : { at: text(blocks) }),
      duration: text(lasts),
      ...(times > 1 && { repeat: { times, every: text(every) } }),
      select: {
        each: { names: validators, count: 1 },
        same: { names: [chance.pick(validators)] },
        all: { names: running.map(({ name }) => name) },
      }[targets],
      ...action(choose),
    })
    blocks += times * every
  }
  return [...faultsFor(choose.blocks(faults.length > 0 ? blocks : LEAST_BLOCKS)), ...faults]
}
