// When the network healed after the last fault, and how long each step took.

import { cutUnder } from '../connectivity.ts'
import { firstStable, highestHead, isOneHead, type SampleRound } from '../convergence.ts'
import type { TestnetFacts } from '../record.ts'
import type { Observations, RunRound, Window } from './observations.ts'
import type { EventOf } from './rounds.ts'
import { distance } from './slots.ts'

/** More time than this without one head is a relapse; forks of the last blocks and late answers end sooner. */
const RELAPSE_MS = 5_000
const RELAPSE_BLOCKS = 5
/** A reorg of so many blocks ends a fork that lasted as long as a relapse. */
export const DEEP_FORK_BLOCKS = RELAPSE_BLOCKS

export const relapseMs = (blockIntervalMs: number): number => Math.max(RELAPSE_MS, RELAPSE_BLOCKS * blockIntervalMs)

/**
 * The round from which the network counts as healed: one head, stable, without a later relapse that ended; undefined when it
 * never did.
 */
export const healedRound = (observations: Observations): RunRound | undefined => healedRounds(observations).at(-1)

/** The same for each time that it healed: after the faults, and after each relapse. Empty when no stable head follows the last one that ended. */
export function healedRounds(observations: Observations, reorgs = deepReorgTimes(observations)): readonly RunRound[] {
  const { after, record, faults, rounds } = observations
  const { samples } = record.experiment.heal
  const longest = relapseMs(record.testnet.blockIntervalMs)
  const all: RunRound[] = []
  let rest = afterNewBlock(after, record.testnet, faults ? heightAt(rounds, faults.to) : 0)
  for (;;) {
    const healed = firstStable(rest, samples, longest) as RunRound | undefined
    if (healed === undefined) return []
    all.push(healed)
    rest = rest.slice(rest.indexOf(healed))
    const reorgAt = reorgs.find(at => at > healed.at)
    const reorged = reorgAt === undefined ? -1 : rest.findIndex(({ at }) => at >= reorgAt)
    const back = endOfRelapse(rest, longest, round => isApart(observations, round, longest)) ?? reorged
    if (back < 0) return all
    rest = rest.slice(back)
  }
}

/** Returns when nodes reverted more blocks than ordinary forks explain, in order. One head before that was not the last word. */
function deepReorgTimes(observations: Observations): number[] {
  // Two branches share the slots, so each has fewer blocks.
  const isDeep = ({ depth, from, ancestor }: EventOf<'reorg'>): boolean =>
    depth >= DEEP_FORK_BLOCKS ||
    (observations.record.testnet.blocks === 'duties' &&
      depth > 1 &&
      distance(observations, from, ancestor) >= DEEP_FORK_BLOCKS)
  const deep = observations.events('reorg').filter(({ event }) => isDeep(event))
  return deep.map(({ event }) => event.at).sort((a, b) => a - b)
}

/** The nodes have different heads, or one of them gives no sign of life. */
export function isApart({ record }: Observations, round: RunRound, nearMs: number): boolean {
  if (isOneHead(round)) return false
  if (round.views.length > 0 && !isOneHead({ ...round, silent: [] })) return true
  // The runner may miss answers of a node that runs: its events show that.
  return round.silent.some(
    name => !record.events.some(({ node, event }) => node === name && Math.abs(event.at - round.at) <= nearMs / 2),
  )
}

/**
 * The rounds in which the network can count as healed. With instant finality a network without the quorum stands still, and all
 * its nodes may have the same head: it is healed when every node has a block above `height`, that of the end of the faults.
 */
export function afterNewBlock<R extends SampleRound>(
  rounds: readonly R[],
  { finality }: Pick<TestnetFacts, 'finality'>,
  height: number,
): readonly R[] {
  if (finality !== 'instant') return rounds
  const first = rounds.findIndex(({ views }) => views.length > 0 && views.every(view => view.height > height))
  return first < 0 ? [] : rounds.slice(first)
}

/** Returns the height of the highest head at a time. */
export const heightAt = (rounds: readonly SampleRound[], time: number): number =>
  highestHead(rounds.findLast(({ at, views }) => at <= time && views.length > 0))

/** Index of the first round with one head after a relapse; undefined when there was none, or it has not ended. */
function endOfRelapse(
  rounds: readonly RunRound[],
  longest: number,
  isApart: (round: RunRound) => boolean,
): number | undefined {
  let since: number | undefined
  for (const [index, round] of rounds.entries()) {
    if (isApart(round)) since ??= round.at
    else if (since !== undefined) {
      if (round.at - since >= longest) return index
      since = undefined
    }
  }
  return undefined
}

/** Milliseconds after the last fault. */
export interface HealParts {
  /** When nodes closed the last connection that the fault had broken; 0 when that was during the fault, or there was none. */
  readonly noticedMs?: number
  /** When the first connection or block crossed the former cut. */
  readonly reconnectedMs?: number
  /** When every node had reached the height of the highest head at the end of the fault. */
  readonly caughtUpMs?: number
}

export function healParts(observations: Observations): HealParts {
  const { faults, after, rounds } = observations
  if (!faults) return {}
  const first = firstAcross(observations)
  const lastGivenUp = givenUp(observations, first?.at)
  const height = heightAt(rounds, faults.to)
  const caughtUp = after.find(({ views, silent }) => silent.length === 0 && views.every(view => view.height >= height))
  return {
    ...(first && {
      noticedMs: Math.max(0, (lastGivenUp ?? faults.to) - faults.to),
      reconnectedMs: first.at - faults.to,
    }),
    ...(caughtUp && { caughtUpMs: caughtUp.at - faults.to }),
  }
}

/** Whether a partition cut the two from each other. */
function acrossCuts(observations: Observations): (node: string, peer: string) => boolean {
  const cuts = partitions(observations).map(({ compiled }) => compiled)
  return (node, peer) => {
    const other = observations.nodeOf(peer)?.name
    return other !== undefined && (cutUnder(cuts, other, node) || cutUnder(cuts, node, other))
  }
}

/** The first connection or block between nodes that a partition had cut from each other. */
export function firstAcross(observations: Observations): { at: number; what: string } | undefined {
  const { faults, events, nodeOf } = observations
  if (!faults) return undefined
  const across = acrossCuts(observations)
  let first: { at: number; what: string } | undefined
  const add = (at: number, node: string, peer: string, what: (name: string) => string): void => {
    if (at < faults.to || (first && at >= first.at) || !across(node, peer)) return
    first = { at, what: `${node} ${what(nodeOf(peer)!.name)}` }
  }
  for (const { node, event } of events('peer'))
    if (event.change === 'connected') add(event.at, node, event.peer, name => `connected to ${name}`)
  for (const { node, event } of events('block'))
    add(event.receivedAt ?? event.at, node, event.from, name => `received block ${event.height} from ${name}`)
  return first
}

/** When the last broken connection across was closed, before the first new one. */
function givenUp(observations: Observations, until: number | undefined): number | undefined {
  const across = acrossCuts(observations)
  const times = observations
    .events('peer')
    .filter(
      ({ node, event }) => event.change === 'disconnected' && event.at <= (until ?? 0) && across(node, event.peer),
    )
    .map(({ event }) => event.at)
  return times.length > 0 ? Math.max(...times) : undefined
}

/** Partitions that were in force, one-way ones included. */
export const partitions = ({ windows }: Observations): Window[] =>
  windows.filter(({ compiled }) => compiled.traits.splitsNetwork)
