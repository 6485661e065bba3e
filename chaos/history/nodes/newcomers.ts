// A newcomer is a node that joins a testnet later and syncs from genesis. Until it has caught up with the chain for the
// first time, it only has to start when it is due and to make progress.

import { hasCome, type JoinTime } from '../../../api/testnet/join-time.ts'
import { required } from '../../../foundation/required.ts'
import type { StatusDigest } from '../../journal/record.ts'
import {
  blocksAbove,
  MAX_LAG_BLOCKS,
  type NodeChain,
  type SampleRound,
  sameChain,
  withoutNodes,
} from '../../model/chain/convergence.ts'
import type { RunNode } from '../../model/testnet-facts.ts'

/** A node must answer within this time once it is due. A cluster may have to pull its image first. */
export const JOIN_MS = 30_000

/** Returns whether the node should have answered by now. A height is converted to a time by the nominal block rate. */
export const isOverdue = (
  { height = 0, at }: JoinTime,
  highest: number,
  now: number,
  blockIntervalMs: number,
): boolean => (at === undefined ? (highest - height) * blockIntervalMs : now - at) >= JOIN_MS

/** The progress of a node that joins later. Times are those of the rounds, absent until they are reached. */
export interface Newcomer {
  readonly joins: JoinTime
  /** When it was due to start. */
  readonly dueAt?: number
  readonly answeredAt?: number
  /** The start of its first process, by its own clock. */
  readonly startedAt?: number
  /** The start of its newest process, which may have to sync from the beginning. */
  readonly restartedAt?: number
  /** The highest head of its newest process until it followed the chain, and when it first had that head. */
  readonly height: number
  readonly grewAt?: number
  /** When it first followed the chain. */
  readonly followsAt?: number
}

/** Returns the nodes without the newcomers that have never answered. No check has seen anything of those. */
export const withoutAbsent = (names: readonly string[], newcomers: ReadonlyMap<string, Newcomer>): string[] =>
  names.filter(name => !newcomers.has(name) || newcomers.get(name)?.answeredAt !== undefined)

type AnsweredRound = SampleRound & { readonly digests: ReadonlyMap<string, Pick<StatusDigest, 'startedAt'>> }

/** Tracks the progress of all newcomers through the rounds. A round is one sample of every node. */
export class Newcomers {
  readonly #byName: Map<string, Newcomer>

  constructor(nodes: readonly Pick<RunNode, 'name' | 'joins'>[]) {
    this.#byName = new Map(nodes.flatMap(({ name, joins }) => (joins ? [[name, { joins, height: 0 }]] : [])))
  }

  /** All nodes that join later, joined or not. */
  get byName(): ReadonlyMap<string, Newcomer> {
    return this.#byName
  }

  /** Returns whether the node joins later and has not answered yet. */
  isAwaited(node: string): boolean {
    const newcomer = this.#byName.get(node)
    return newcomer !== undefined && newcomer.answeredAt === undefined
  }

  /** Returns whether the node should have the same head as the others. */
  takesPart(node: string): boolean {
    const newcomer = this.#byName.get(node)
    return newcomer === undefined || newcomer.followsAt !== undefined
  }

  /** Updates the progress from the next round; returns the round without the nodes that do not take part yet. */
  next<R extends AnsweredRound>(round: R): R {
    const apart = [...this.#byName].filter(([name]) => !this.takesPart(name))
    if (apart.length === 0) return round
    const views = new Map(round.views.map(view => [view.name, view]))
    const others = round.views.filter(({ name }) => this.takesPart(name))
    const highest = others.length > 0 ? Math.max(...others.map(({ height }) => height)) : undefined
    for (const [name, before] of apart) {
      const due = hasCome(before.joins, highest, round.at) && { dueAt: before.dueAt ?? before.joins.at ?? round.at }
      const view = views.get(name)
      const now = view && progressAfter(before, view, round, others)
      this.#byName.set(name, { ...before, ...due, ...now })
    }
    return withoutNodes(new Set(apart.map(([name]) => name).filter(name => !this.takesPart(name))), round)
  }
}

/**
 * Returns a newcomer's progress after a round in which it showed the chain `view`. `others` are the chains of the nodes
 * that already take part.
 */
function progressAfter(
  { answeredAt, startedAt, restartedAt, height }: Newcomer,
  view: NodeChain,
  { at, digests }: AnsweredRound,
  others: readonly NodeChain[],
): Partial<Newcomer> {
  // The newcomer is compared with nodes that have blocks, if there are any. Otherwise two nodes that both wait for a
  // snapshot at height 0 would look caught up.
  const leaders = others.some(({ height }) => height > 0) ? others.filter(({ height }) => height > 0) : others
  const follows = leaders.some(other => blocksAbove(other, view.height) <= MAX_LAG_BLOCKS && sameChain(view, other))
  const process = required(digests.get(view.name), 'the status of node', view.name).startedAt
  const isNew = process !== restartedAt
  return {
    answeredAt: answeredAt ?? at,
    startedAt: startedAt ?? process,
    restartedAt: process,
    height: isNew ? view.height : Math.max(height, view.height),
    ...((isNew || view.height > height) && { grewAt: at }),
    ...(follows && { followsAt: at }),
  }
}
