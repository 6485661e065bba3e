// Validators that made no block since the faults, or none that the chain kept, and whether that can be chance.

import type { BlockRef } from '../../api/observation.ts'
import { hasRotation } from '../../api/promises.ts'
import { isLasting } from '../link-rules.ts'
import { sumOfWeights } from '../quorum.ts'
import type { RunNode } from '../record.ts'
import { recordedHeights } from './block-history.ts'
import type { Observations } from './observations.ts'

export interface IdleProducers {
  readonly names: readonly string[]
  /** Their share of the weight of all that should make blocks. */
  readonly share: number
  /** Upper bound of the probability of this in a healthy testnet. */
  readonly chance: number
}

/** A validator can miss a turn on a healthy network, but not so many in a row. */
export const MISSED_TURNS = 3
/** The same for turns in which it proposed, but lost a fork. Those come in runs. */
export const LEFT_OUT_TURNS = 9
/** With more than this many turns since its last block, a validator may just have stopped. */
export const USUAL_TURNS = 1.5
/** Under one leader, fewer than this share of the blocks have another producer than their parent. */
const SHARED_BLOCKS = 1 / 5

const nobody: IdleProducers = { names: [], share: 0, chance: 1 }

/**
 * `due`: blocks expected since then. Nobody is idle when no block says who made it. Validators in a rotation have a finding of their
 * own.
 */
export function idleProducers(observations: Observations, since: number, due: number): IdleProducers {
  const { blocks, expected, newcomers, record } = observations
  const known = [...blocks.known.values()]
  if (hasRotation(record.testnet) || known.every(({ maker }) => maker === undefined)) return nobody
  const madeBy = Map.groupBy(
    known.filter(({ madeAt }) => madeAt >= since),
    ({ maker }) => maker,
  )
  const running = usualProducers(observations).filter(
    ({ name }) => expected.includes(name) && (newcomers.get(name)?.followsAt ?? Number.NEGATIVE_INFINITY) <= since,
  )
  const total = sumOfWeights(running)
  const honestDue = (due * total) / (total + (record.testnet.attackerWeight ?? 0))
  // The expected number is too low after an unlucky time before the faults. Each block that was made was a chance for all.
  const draws = Math.max(honestDue, running.flatMap(({ name }) => madeBy.get(name) ?? []).length)
  const validators = running.map(({ name, weight }) => {
    const share = weight / total
    return { name, share, idleChance: Math.max(Number.MIN_VALUE, Math.exp(-draws * share)), isIdle: !madeBy.has(name) }
  })
  const idle = validators.filter(({ isIdle }) => isIdle)
  if (idle.length === 0) return nobody
  const share = idle.reduce((sum, { share }) => sum + share, 0)
  // It could have been any of them.
  const single = validators.length * Math.min(...idle.map(({ idleChance }) => idleChance))
  return { names: idle.map(({ name }) => name), share, chance: Math.min(1, single, chanceOfShare(validators, share)) }
}

/** Returns the validators that must go on producing. Where nothing is promised: those that shared the work before the faults. */
function usualProducers({ blocks, nodes, record, injecting }: Observations): RunNode[] {
  const validators = nodes.filter(({ weight }) => weight > 0)
  if (record.testnet.blocks === 'leader') return []
  if (record.testnet.blocks !== 'unknown') return validators
  // A block that names no producer says nothing about who shares the work.
  const calm = [...blocks.known.values()]
    .filter(({ madeAt, maker }) => madeAt < injecting && maker !== undefined)
    .sort((a, b) => a.height - b.height)
  const handedOver = calm.filter(({ maker }, index) => maker !== (calm[index - 1] ?? { maker }).maker)
  const makers = new Set(calm.map(({ maker }) => maker))
  return handedOver.length >= SHARED_BLOCKS * calm.length ? validators.filter(({ name }) => makers.has(name)) : []
}

/** Whether, where nothing is promised, each usual producer has a block among the last ones. One that has none may have stopped. */
export function haveAllProducedLately(observations: Observations): boolean {
  const { record, finalChain, blocks, expected } = observations
  if (record.testnet.blocks !== 'unknown') return true
  const running = usualProducers(observations).filter(({ name }) => expected.includes(name))
  const total = sumOfWeights(running)
  const makers = [...finalChain.values()].map(hash => blocks.known.get(hash)?.maker)
  return running.every(({ name, weight }) => makers.slice(0, Math.ceil((USUAL_TURNS * total) / weight)).includes(name))
}

/** A validator of whose blocks the chain has kept none. */
export interface RejectedProducer {
  readonly name: string
  readonly weight: number
  readonly made: number
  /** Whether the chain has a block of it from before the faults. Otherwise it may only be far away from the others. */
  readonly wasKept: boolean
  /** The probability of that for any validator, if its blocks are left out as often as all others. */
  readonly chance: number
}

/** The highest blocks may still be replaced. */
const TIP_BLOCKS = 2

/**
 * Returns the validators whose blocks since that time are all off the final chain, unless most were so before the faults. A
 * fault that lasts, or an attacker, can cause that in a sound validator.
 */
export function rejectedProducers(observations: Observations, since: number): RejectedProducer[] {
  const { blocks, finalChain, injecting, windows, record, expected } = observations
  if (record.testnet.attackers?.length || windows.some(({ compiled }) => isLasting(compiled))) return []
  const [[top] = [0]] = finalChain
  const isRecorded = recordedHeights(finalChain)
  const judged = [...blocks.known.values()].filter(
    ({ madeAt, height }) =>
      (madeAt < injecting || madeAt >= since) &&
      observations.blocksBetween(height, top) >= TIP_BLOCKS &&
      isRecorded(height),
  )
  const isStale = ({ height, hash }: BlockRef): boolean => finalChain.get(height) !== hash
  const stale = judged.filter(isStale).length
  const byMaker = Map.groupBy(judged, ({ maker }) => maker)
  return [...byMaker].flatMap(([name, own]) => {
    const { calm = [], later = [] } = Object.groupBy(own, ({ madeAt }) => (madeAt < injecting ? 'calm' : 'later'))
    const wasOftenStale = 2 * calm.filter(isStale).length > calm.length
    if (!name || !expected.includes(name) || wasOftenStale || later.length === 0 || !later.every(isStale)) return []
    // Draws without replacement.
    const chance = later.reduce(
      (product, _, drawn) => (product * (stale - drawn)) / (judged.length - drawn),
      byMaker.size,
    )
    return [{ name, weight: observations.nodeOf(name)!.weight, made: later.length, wasKept: calm.length > 0, chance }]
  })
}

/** Chernoff's bound on the probability that validators with this share of the weight or more are idle at once. */
function chanceOfShare(
  validators: readonly { readonly share: number; readonly idleChance: number }[],
  share: number,
): number {
  const bound = (t: number): number =>
    validators.reduce((sum, each) => sum + Math.log(1 + each.idleChance * Math.expm1(t * each.share)), -t * share)
  let least = 0
  for (let t = 1; t < 10_000; t *= 1.2) least = Math.min(least, bound(t))
  return Math.exp(least)
}
