// Chooses the fault of each round of a soak test, which is hours of load on one chain. All faults but a jump of the
// clocks hit one *spare node*, so that the other nodes run undisturbed.

import type { ValidatorChange } from '../../api/experiment/validator-changes.ts'
import { Chance } from '../../foundation/math/chance.ts'
import type { WrittenFault } from '../explore/candidate.ts'
import { SHORTEST_MS, tenthsText } from '../faults/choices.ts'
import { askedWeight } from '../faults/validator/action.ts'
import { SOAK_SYNC } from '../model/soak.ts'
import type { RunNode, TestnetFacts } from '../model/testnet-facts.ts'
import { entryBeyond } from './calendar.ts'
import { countRounds, type SoakState } from './state.ts'

/** A pause, a cut and a wipe last this many block intervals. */
const FAULT_BLOCKS = { least: 4, most: 6 }
/** Until a sync has been measured, it is expected to be this many times as fast as the chain. */
const ASSUMED_SYNC_SPEED = 4

export type MildFaultName = 'restart' | 'wipe' | 'pause' | 'cut' | 'change of validators' | 'unjail' | 'jump'

/** The faults of one round, and the time that a sync may add to its heal. */
export interface RoundDraft {
  readonly faults: readonly WrittenFault[]
  readonly syncMs?: number
}

/**
 * Returns the node that the faults hit: the last full node, or else the last of the lightest validators. It is always
 * the same node, so the times of its restarts and syncs are comparable. And the other nodes are never restarted, so a
 * leak in them has hours to show. It returns undefined for a single node.
 */
export function spareNodeOf({ nodes }: TestnetFacts): string | undefined {
  const present = nodes.filter(({ joins }) => !joins)
  const isFit = ({ role, weight }: RunNode): boolean => weight > 0 || role === 'full'
  const [spare] = present
    .filter(isFit)
    .toReversed()
    .toSorted((a, b) => a.weight - b.weight)
  return present.length > 1 ? spare?.name : undefined
}

/** Returns the faults that come in turns. `faultDueIn` relies on the first two being `restart` and `wipe`. */
export const regularFaults = ({ validatorChanges = [] }: TestnetFacts): MildFaultName[] => [
  'restart',
  'wipe',
  ...(validatorChanges.length > 0 ? (['change of validators'] as const) : []),
  'pause',
  'cut',
]

/**
 * Returns the fault of the next round, or undefined for a round without one. The first round has none. Of each three
 * later rounds, the first restarts the spare node, the second wipes it, and the third has one of the other faults.
 */
export function faultDueIn(state: SoakState, leftMs: number): MildFaultName | undefined {
  const { testnet, way, skipped } = state
  const roundsAfterFirst = countRounds(state) - 1
  if (roundsAfterFirst < 0) return undefined
  const [restart, wipe, ...others] = regularFaults(testnet)
  if (roundsAfterFirst % 3 === 0) return restart
  if (roundsAfterFirst % 3 === 1) return wipe
  // `turn` counts the third rounds. Every other one jumps the clocks, if the calendar has an entry that the soak would
  // not reach otherwise. A spare validator that the chain has removed from the set is unjailed next.
  const turn = Math.floor(roundsAfterFirst / 3)
  const mayJump = !skipped.jump && way !== undefined && entryBeyond(testnet.calendar ?? [], way, leftMs) !== undefined
  if (mayJump && turn % 2 === 0) return 'jump'
  if (isOutOfSet(state) && testnet.validatorChanges?.includes('unjail') && !skipped.unjail) return 'unjail'
  // The other faults rotate. Jumps take some of the turns, so that the rotation alone could skip a fault forever. One
  // that has never run therefore goes first. A change of validators is counted by its stage `leave`.
  const timesOf = (name: MildFaultName): number => state.faults[name === 'change of validators' ? 'leave' : name] ?? -1
  const open = others.filter(name => !skipped[name] && !(name === 'change of validators' && hasJoinedOrLeft(state)))
  return open.find(name => timesOf(name) < 0) ?? open[turn % open.length]
}

/** Returns the weight that the Testnet gives the spare node. */
export const writtenWeightOf = ({ testnet, spareNode }: SoakState): number =>
  testnet.nodes.find(({ name }) => name === spareNode)?.weight ?? 0

/** Tells whether the spare node has joined or left the validator set since the start. */
const hasJoinedOrLeft = (state: SoakState): boolean =>
  state.spareWeight !== undefined && Math.sign(state.spareWeight) !== Math.sign(writtenWeightOf(state))

const isOutOfSet = (state: SoakState): boolean => writtenWeightOf(state) > 0 && state.spareWeight === 0

/**
 * Returns the faults of the next round, or a text that says why the fault cannot be made. The seed chooses
 * their lengths.
 */
export function draftRound(name: MildFaultName, state: SoakState, seed: string, leftMs: number): RoundDraft | string {
  const { testnet, spareNode, way } = state
  if (name === 'jump') {
    const to = way && entryBeyond(testnet.calendar ?? [], way, leftMs)
    return { faults: to ? [{ name, timeJump: { to } }] : [] }
  }
  if (spareNode === undefined) return 'the testnet has no node to spare'
  const select = { names: [spareNode] }
  const blocks = new Chance(`${seed}/${countRounds(state)}`).between(FAULT_BLOCKS.least, FAULT_BLOCKS.most)
  const duration = tenthsText(Math.max(SHORTEST_MS, blocks * testnet.blockIntervalMs))
  switch (name) {
    case 'restart':
      return { faults: [{ name, select, duration: '1s', restart: {} }] }
    case 'pause':
      return { faults: [{ name, select, duration, pause: {} }] }
    case 'cut':
      return { faults: [{ name, select, duration, partition: { shape: 'isolate' } }] }
    case 'unjail':
      return { faults: [{ name, select, validator: { change: 'unjail' } }] }
    case 'change of validators':
      return { faults: changesOf(state, spareNode) }
    case 'wipe': {
      const measuredMs = state.series.find(({ figure }) => figure === 'syncPerBlock')?.points.at(-1)?.value
      const height = way?.to.height ?? 0
      const syncMs = height * (measuredMs ?? testnet.blockIntervalMs / ASSUMED_SYNC_SPEED)
      if (syncMs > SOAK_SYNC.expectedMs) return `from height ${height} on, a sync would take too long`
      return { faults: [{ name, select, duration, kill: { wipe: true } }], syncMs: SOAK_SYNC.factor * syncMs }
    }
  }
}

/** Returns changes of the validator set in stages, after which the set is as in the file again. */
function changesOf(state: SoakState, node: string): WrittenFault[] {
  const { testnet } = state
  const written = writtenWeightOf(state)
  const hasWeights = testnet.validatorChanges?.includes('weight')
  const usual = askedWeight({ change: 'join' }, node, testnet)
  const heavier = hasWeights ? [{ change: 'weight', weight: usual + 1 } as const] : []
  const leave = { change: 'leave' } as const
  const join = { change: 'join' } as const
  const changes: { change: ValidatorChange; weight?: number }[] =
    written > 0 ? [...heavier, leave, join] : [join, ...heavier, leave]
  return changes.map((validator, index) => ({
    name: validator.change,
    stage: index + 1,
    select: { names: [node] },
    validator,
  }))
}
