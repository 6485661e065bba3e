// Finds the heal: when the nodes were back on one chain after the last fault, and whether they stayed there. A *round*
// is one sample of every node. A *relapse* means that the nodes split again after the heal, for longer than
// `followsWithinMs` allows.

import { milliseconds } from '../../api/values/units.ts'
import { median } from '../../foundation/math/statistics.ts'
import { required } from '../../foundation/required.ts'
import {
  chainOf,
  firstStable,
  highestHead,
  isOneHead,
  MAX_LAG_BLOCKS,
  withoutNodes,
} from '../model/chain/convergence.ts'
import type { TimeSpan } from '../model/network/connectivity.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import { ancestry } from './chain/blocks.ts'
import { DEEP_BLOCKS, RESPONDS_WITHIN_MS, SPELL_MS } from './constants.ts'
import { faultSpanOf } from './fault-span.ts'
import type { RunHistory } from './history.ts'
import { lateMs } from './lateness.ts'
import { hasEventGap } from './nodes/timeline.ts'
import { oncePerHistory } from './once.ts'
import { heightAt, type RunRound } from './rounds.ts'
import { isWithin, overruns, type Spell } from './spans.ts'

export interface Heal {
  /** The first round from which all nodes had one head while the chain grew. */
  readonly first: RunRound
  /** The first such round after the last relapse, or `first` if there was no relapse. */
  readonly last: RunRound
  /** When the last node joined the common head, according to the events before the round `last`. */
  readonly at: number
  /** The times since `first` in which the nodes that answered had different heads for longer than an ordinary fork. */
  readonly splits: readonly Spell[]
}

/** Returns `promises.respondsWithin` in milliseconds. */
export const respondsWithinMs = ({ respondsWithin }: TestnetFacts): number =>
  respondsWithin === undefined ? RESPONDS_WITHIN_MS : milliseconds(respondsWithin)

/** Returns for how many milliseconds a node may be behind the others, or on another branch. */
export const followsWithinMs = (testnet: TestnetFacts): number =>
  Math.max(respondsWithinMs(testnet), DEEP_BLOCKS * testnet.blockIntervalMs)

/**
 * Returns the rounds in which the network can count as healed. With instant finality, nodes that stand still have one
 * head too, so the rounds count only once all nodes have a new block.
 */
export function roundsOfHeal({ after, rounds, faults, record }: RunHistory): readonly RunRound[] {
  if (!faults || record.testnet.finality !== 'instant') return after
  const height = heightAt(rounds, faults.to)
  const first = after.findIndex(({ views }) => views.length > 0 && views.every(view => view.height > height))
  return first < 0 ? [] : after.slice(first)
}

/**
 * Returns the history as if ordinary load were not a fault, so that all time after the real disturbances counts as
 * observation.
 */
export const sinceCalm = oncePerHistory((history): RunHistory => {
  const { record, compiled, faults, calm, rounds, stopped } = history
  if (!faults || calm.from >= faults.to) return history
  const disturbing = record.experiment.faults.filter(({ name }) => !compiled.get(name)?.traits.isOrdinaryLoad)
  return {
    ...history,
    record: { ...record, experiment: { ...record.experiment, faults: disturbing } },
    faults: { ...faults, to: calm.from },
    deadline: calm.deadline,
    after: rounds.filter(({ at }) => at >= calm.from).map(round => withoutNodes(stopped, round)),
  }
})

/** Returns whether the nodes that answered have one head. Silent nodes are judged separately. */
const isTogether = (round: RunRound): boolean => isOneHead({ ...round, silent: [] })

/** Returns the heal, or undefined if the network has not healed. */
export const healOf = oncePerHistory((history): Heal | undefined => {
  const { testnet, experiment } = history.record
  const limitMs = followsWithinMs(testnet)
  const rounds = roundsOfHeal(history)
  const first = firstStable(rounds, experiment.heal.samples, limitMs) as RunRound | undefined
  if (!first) return undefined
  const later = rounds.slice(rounds.indexOf(first)).filter(({ views }) => views.length > 0)
  const splits = splitsIn(history, later)
  // This is the end of the last split that took the total time of recent splits over the limit.
  const relapsedUntil = overruns(splits, limitMs, 'ms').at(-1)?.at(-1)?.to
  const last =
    relapsedUntil === undefined
      ? first
      : (later.find(({ at }) => at > relapsedUntil) ?? required(later.at(-1), 'the last round of the heal'))
  return { first, last, at: healMoment(history, last), splits }
})

/** Returns the times in which the nodes had different heads for longer than an ordinary fork. */
function splitsIn(history: RunHistory, rounds: readonly RunRound[]): Spell[] {
  let stretch: RunRound[] = []
  const stretches = [stretch]
  for (const round of rounds) {
    if (!isTogether(round)) stretch.push(round)
    else if (stretch.length > 0) {
      stretch = []
      stretches.push(stretch)
    }
  }
  return stretches.flatMap(apart => {
    const time = { from: apart[0]?.at ?? 0, to: apart.at(-1)?.at ?? 0 }
    // A split is ordinary if it is short, or if the chain has hardly grown in it. Two competing blocks stay tied until
    // the next block comes, and in a lottery that may take long.
    const grown = history.blocksBetween(highestHead(apart[0]), highestHead(apart.at(-1)))
    const ms = time.to - time.from
    const isOrdinary = ms <= SPELL_MS + (history.record.testnet.latencyMs ?? 0) || grown <= MAX_LAG_BLOCKS
    return isOrdinary ? [] : { ...time, ms, certainMs: ms - lateMs(history, time) }
  })
}

/**
 * Returns the moment of the heal more exactly than the rounds show it. It starts from the heads in the round before
 * `healed`, replays the nodes' `head` events, and returns the time since which all nodes had one head. If events may be
 * missing, or do not lead to one head, it returns the time of `healed`.
 */
function healMoment(history: RunHistory, healed: RunRound): number {
  const { rounds, events, record } = history
  const previous = rounds.findLast(({ at }) => at < healed.at)
  const names = healed.views.map(({ name }) => name)
  const time = { from: previous?.at ?? 0, to: healed.at }
  if (!previous || names.some(name => !previous.digests.has(name) || hasEventGap(history, name, time))) return healed.at
  const views = new Map(previous.views.filter(({ name }) => names.includes(name)).map(view => [view.name, view]))
  const faultsEnd = faultSpanOf(history).to
  const leastHeight = record.testnet.finality === 'instant' ? heightAt(rounds, faultsEnd) + 1 : 0
  const isHealed = (): boolean => {
    // With equal times, `isOneHead` allows no further lag for a node that was seen earlier than the others.
    const now = [...views.values()].map(view => ({ ...view, seenAt: 0 }))
    return now.every(({ height }) => height >= leastHeight) && isOneHead({ ...healed, views: now })
  }
  const heads = events('head')
    .filter(
      ({ node, event: { at } }) =>
        views.has(node) && at > required(previous.answeredAt.get(node), 'the answer of node', node) && at <= healed.at,
    )
    .sort((a, b) => a.event.at - b.event.at)
  // The nodes may already have had one head in the previous round. If that round was during the faults, the heal can be
  // as early as their end. If it was later, `healOf` did not accept it as stable, so it does not count.
  let since = previous.at < faultsEnd && isHealed() ? faultsEnd : undefined
  for (const { node, event } of heads) {
    const chain = chainOf(node, ancestry(history, event, event.height - DEEP_BLOCKS - MAX_LAG_BLOCKS))
    views.set(node, { ...chain, seenAt: event.at })
    since = isHealed() ? (since ?? event.at) : undefined
  }
  // A node that reverted more than one block had not healed before that reorg.
  const reorgs = events('reorg').filter(({ event }) => event.depth > 1 && isWithin([time], event.at))
  return since === undefined ? healed.at : Math.max(since, faultsEnd, ...reorgs.map(({ event }) => event.at))
}

/** Returns the median number of the node's peers before the faults, minus the nodes that a fault keeps down. */
export function usualPeers({ before, stopped }: RunHistory, node: string): number {
  const usual = median(before.flatMap(({ digests }) => digests.get(node)?.peers ?? [])) ?? 0
  return Math.max(0, usual - stopped.size)
}

/**
 * Returns the node that answered longest without any peer in this time, counting only the rounds after the faults. The
 * node must have been alone for at least half of the time, and usually have peers. If `nodes` is not empty, only those
 * are considered.
 */
export function longestWithoutPeers(history: RunHistory, { from, to }: TimeSpan, nodes: readonly string[] = []) {
  const rounds = history.after.filter(({ at }) => at >= from && at <= to)
  const times = (nodes.length > 0 ? nodes : history.expected).map(node => {
    const isAlone = (index: number): boolean => rounds[index]?.digests.get(node)?.peers === 0
    const steps = rounds.map(({ at }, index) =>
      isAlone(index) && isAlone(index - 1) ? at - required(rounds[index - 1], 'round', index - 1).at : 0,
    )
    return { node, ms: steps.reduce((sum, ms) => sum + ms, 0) }
  })
  const leastMs = Math.max(SPELL_MS, (to - (rounds[0]?.at ?? from)) / 2)
  return times.sort((a, b) => b.ms - a.ms).find(({ node, ms }) => ms >= leastMs && usualPeers(history, node) > 0)
}
