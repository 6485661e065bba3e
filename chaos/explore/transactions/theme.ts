// Draws the runs of a search that are about generated transactions, and adds such transactions to the runs of other
// themes (ADR 32). A *theme* is what a run is about.

import type { SearchKind } from '../../../api/results/search.ts'
import { milliseconds } from '../../../api/values/units.ts'
import type { Chance } from '../../../foundation/math/chance.ts'
import { type FaultChoices, tenthsText, type WrittenAction } from '../../faults/choices.ts'
import { timeEvents } from '../../faults/life-events.ts'
import { isolation } from '../../faults/partition/partition.ts'
import type { LoadShape } from '../../model/shapes.ts'
import { nameOfKind, type WrittenFault } from '../candidate.ts'
import type { StageDraw } from '../draw.ts'
import { STRONG_ATTEMPTS, type Theme } from '../themes.ts'

export const TRANSACTIONS: SearchKind = 'transactions'

/** A fault that comes while the transactions go on. */
interface Interruption {
  readonly kind: SearchKind
  /** The fault lasts this many block intervals. */
  readonly blocks?: number
  draw(choose: FaultChoices): { readonly action: WrittenAction; readonly nodes?: readonly string[] }
}

/**
 * Chooses a node to interrupt. It avoids the first node, which has the generator, and prefers one that is no validator.
 */
function spareNode(choose: FaultChoices): string[] {
  const [first, ...others] = choose.present
  const spare = others.filter(({ weight, role }) => weight === 0 && role !== 'bootstrap' && role !== 'light')
  const node = choose.chance.pick(spare.length > 0 ? spare : others) ?? first
  return node ? [node.name] : []
}

const onSpareNode = (kind: SearchKind, action: WrittenAction, blocks: number): Interruption => ({
  kind,
  blocks,
  draw: choose => ({ action, nodes: spareNode(choose) }),
})

const interruptions = {
  /** A restart empties what the node keeps in memory. */
  restart: onSpareNode('restart', { restart: {} }, 1),
  /** The node executes all blocks again, at another time and without the queries that others have served. */
  wipe: onSpareNode('wipe', { kill: { wipe: true } }, 1),
  /** The node syncs afterwards. */
  absence: onSpareNode('kill', { kill: {} }, 8),
  crash: { kind: 'kill', blocks: 1, draw: choose => ({ action: { kill: {} }, nodes: [choose.validator()] }) },
  /** A chain with forks has a reorg afterwards, and any other a failed round. */
  cut: { kind: 'partition', blocks: 8, draw: choose => ({ action: isolation, nodes: choose.nodes('half') }) },
  /** All that the transactions have scheduled becomes due in one block. */
  jump: { kind: 'timeJump', draw: choose => ({ action: timeEvents.byDays.draw(choose, [])[0]?.action ?? {} }) },
} satisfies Record<string, Interruption>

/** One stage. Its interruptions divide it into equal parts. */
interface Episode {
  readonly shape: LoadShape
  readonly blocks: number
  readonly during: readonly Interruption[]
}

const { restart, wipe, absence, crash, cut, jump } = interruptions
const LONG_BLOCKS = 36
const SHORT_BLOCKS = 20

/** These are the stages of the first run. Those that find the most bugs come first. */
const FIRST_EPISODES: readonly Episode[] = [
  { shape: 'steady', blocks: LONG_BLOCKS, during: [restart, restart] },
  { shape: 'bursts', blocks: LONG_BLOCKS, during: [wipe] },
  { shape: 'steady', blocks: LONG_BLOCKS, during: [restart, jump] },
  { shape: 'full-blocks', blocks: SHORT_BLOCKS, during: [cut] },
  { shape: 'full-mempool', blocks: SHORT_BLOCKS, during: [absence] },
  { shape: 'silence', blocks: SHORT_BLOCKS, during: [cut] },
]

/** Draws the stages of a later run. In every second stage the state grows, and the others have any shape. */
function drawEpisodes(chance: Chance): Episode[] {
  return FIRST_EPISODES.map((_, index) => {
    // The first stage has no jump of the time, because a node that joins from a snapshot may still be syncing then.
    // After a jump, the header that it was told to trust may have expired.
    const second = chance.pick(index > 0 ? [restart, crash, jump] : [restart, crash])
    if (index % 2 === 0) return { shape: 'steady', blocks: LONG_BLOCKS, during: [restart, second] }
    const { shape, blocks } = chance.pick(FIRST_EPISODES)
    return { shape, blocks, during: [chance.pick([wipe, absence, cut])] }
  })
}

/** These are the transactions per second in this theme, and beside the faults of another theme. */
const RATES = { own: 20, beside: 5 }

/** Returns a `transactions` fault with these fields. */
const generating = (durationMs: number, fields: object, number: number): WrittenFault => ({
  name: `${TRANSACTIONS}-${number}`,
  duration: tenthsText(durationMs),
  transactions: fields,
})

function faultOf(
  { kind, blocks, draw }: Interruption,
  number: number,
  atMs: number,
  choose: FaultChoices,
): WrittenFault {
  const { action, nodes } = draw(choose)
  return {
    name: `${nameOfKind(kind)}-${number}`,
    ...(atMs > 0 && { at: tenthsText(atMs) }),
    ...(blocks && { duration: tenthsText(choose.blocks(blocks)) }),
    ...(nodes && { select: { names: [...nodes] } }),
    ...action,
  }
}

/**
 * Wipes a node, so that it executes the chain again. The spare node may be the only one that keeps all blocks, so later
 * attempts take any node.
 */
const replay: StageDraw = (choose, attempt) => {
  const fault = faultOf(wipe, 1, 0, choose)
  return [attempt < STRONG_ATTEMPTS ? fault : { ...fault, select: { names: choose.nodes('one') } }]
}

/**
 * Returns a run of the theme, which ends with a node that executes the chain from its genesis. `turn` counts the
 * theme's earlier runs, and `kinds` are the kinds of faults that the run may have.
 */
export function transactionsTheme(turn: number, kinds: readonly SearchKind[], chance: Chance): Theme {
  const isAllowed = ({ kind }: Interruption): boolean => kinds.includes(kind)
  const stageOf =
    ({ shape, blocks, during }: Episode): StageDraw =>
    (choose, attempt) => {
      // The search refuses a stage that the chain need not survive. After every few refusals the stage loses its last
      // interruption, because the transactions matter more.
      const own = during.filter(isAllowed).slice(0, Math.max(0, during.length - Math.floor(attempt / STRONG_ATTEMPTS)))
      const ms = choose.blocks(blocks)
      const fields = shape === 'steady' ? { rate: RATES.own } : { shape }
      const faults = own.map((each, index) => faultOf(each, index + 2, (ms * (index + 1)) / (own.length + 1), choose))
      return [generating(ms, fields, 1), ...faults]
    }
  return {
    name: 'transactions',
    stages: (turn === 0 ? FIRST_EPISODES : drawEpisodes(chance)).map(stageOf),
    closing: isAllowed(wipe) ? [replay] : [],
    isAsWritten: turn === 0,
    hasSnapshotNode: turn > 0,
  }
}

/** The transactions outlast the faults of a stage by this many block intervals, so that a block can execute them. */
const AFTER_FAULTS_BLOCKS = 5

/**
 * Returns when a fault ends at the earliest, in milliseconds since the start of its stage. A wait for an event or a
 * boundary makes that later by a time that is not known in advance.
 */
function earliestEndMs(fault: WrittenFault, stage: readonly WrittenFault[]): number {
  const { at = '0s', duration = '0s', when, repeat } = fault
  const previous = stage.find(({ name }) => name === when?.after)
  const dueMs = Math.max(milliseconds(at), previous ? earliestEndMs(previous, stage) : 0)
  const repeatsMs = repeat ? (repeat.times - 1) * milliseconds(repeat.every ?? duration) : 0
  return dueMs + milliseconds(when?.delay ?? '0s') + repeatsMs + milliseconds(duration)
}

/** Returns the theme with generated transactions in each stage, as far as the chain can have them there. */
export function withTransactions(theme: Theme): Theme {
  const beside =
    (draw: StageDraw): StageDraw =>
    (choose, attempt) => {
      const faults = draw(choose, attempt)
      if (faults.length === 0 || attempt >= STRONG_ATTEMPTS) return faults
      const endMs = Math.max(...faults.map(fault => earliestEndMs(fault, faults)))
      const durationMs = endMs + choose.blocks(AFTER_FAULTS_BLOCKS)
      return [...faults, generating(durationMs, { rate: RATES.beside }, faults.length + 1)]
    }
  return { ...theme, stages: theme.stages.map(beside) }
}
