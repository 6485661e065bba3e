// Groups the samples of a record into rounds. A round has one sample of each node, and its samples were requested
// together.

import type { NodeEvent, NodeEventKind } from '../../api/observing/observation.ts'
import { median } from '../../foundation/math/statistics.ts'
import { required } from '../../foundation/required.ts'
import { listed } from '../../foundation/text/listed.ts'
import type { RunRecord, Sample, StatusDigest } from '../journal/record.ts'
import { blocksAbove, highestHead, type NodeChain, type SampleRound } from '../model/chain/convergence.ts'
import { SPELL_MS } from './constants.ts'
import { Newcomers } from './nodes/newcomers.ts'

export type EventOf<K extends NodeEventKind> = Extract<NodeEvent, { kind: K }>

export interface RunRound extends SampleRound {
  /** The status of each node that answered. */
  readonly digests: ReadonlyMap<string, StatusDigest>
  /** When each node had the state that it reported. */
  readonly answeredAt: ReadonlyMap<string, number>
}

/** Groups samples into rounds as they come. Each chain has the blocks of the last sample that listed them. */
export class RoundLog {
  /** A node that joins later is left out until it has caught up for the first time. */
  readonly rounds: RunRound[] = []
  readonly newcomers: Newcomers
  readonly #testnet: RunRecord['testnet']
  readonly #lastChainByNode = new Map<string, Pick<NodeChain, 'recent' | 'heights'>>()

  constructor(testnet: RunRecord['testnet']) {
    this.#testnet = testnet
    this.newcomers = new Newcomers(testnet.nodes)
  }

  /** Adds the samples of whole rounds. */
  add(samples: readonly Sample[]): void {
    const byRound = [...Map.groupBy(samples, ({ round }) => round)].sort(([a], [b]) => a - b)
    for (const [round, ofRound] of byRound) this.rounds.push(this.newcomers.next(this.#buildRound(round, ofRound)))
  }

  /**
   * Builds a round from its samples. A sample omits an unchanged list of blocks, so the node's previous list is used.
   */
  #buildRound(round: number, samples: readonly Sample[]): RunRound {
    const { nodes } = this.#testnet
    const digests = new Map<string, StatusDigest>()
    const answeredAt = new Map<string, number>()
    const views = samples.flatMap(({ node, at, status }) => {
      if (!status) return []
      // The sample that listed the blocks of this head may be missing.
      const listed = this.#lastChainByNode.get(node)
      const { recent = [status.head.hash], heights } =
        !status.recent && listed?.recent[0] === status.head.hash ? listed : status
      const view = { name: node, height: status.head.height, recent, heights, seenAt: at }
      this.#lastChainByNode.set(node, view)
      digests.set(node, status)
      answeredAt.set(node, at)
      return view
    })
    // A node without a sample in a round counts as silent.
    const silent = nodes.flatMap(({ name }) => (digests.has(name) ? [] : name))
    const blockIntervalMs = this.#intervalUpTo(views)
    return { round, at: Math.max(...samples.map(({ at }) => at)), views, silent, digests, answeredAt, blockIntervalMs }
  }

  /**
   * Returns the block interval for a round in milliseconds, which is usually that of the testnet. A chain with one
   * leader may make a block for each write, so under load the heads of its nodes differ by more blocks. For such a
   * chain, the interval is also measured at the slowest node, over at least the last `SPELL_MS`. The shorter of the two
   * intervals is returned.
   */
  #intervalUpTo(views: SampleRound['views']): number {
    const { blockIntervalMs, blocks } = this.#testnet
    if (blocks !== 'leader') return blockIntervalMs
    const earlier = this.rounds.findLast(({ at }) => at <= (views[0]?.seenAt ?? Infinity) - SPELL_MS)
    const intervals = views.map(view => {
      const before = earlier?.views.find(({ name }) => name === view.name)
      return before ? (view.seenAt - before.seenAt) / Math.max(0, blocksAbove(view, before.height)) : Infinity
    })
    const slowestMs = Math.max(...intervals)
    return slowestMs > 0 ? Math.min(blockIntervalMs, slowestMs) : blockIntervalMs
  }
}

/** Returns the height of the highest head at a time. */
export const heightAt = (rounds: readonly SampleRound[], time: number): number =>
  highestHead(rounds.findLast(({ at, views }) => at <= time && views.length > 0))

/** Returns the height of the highest block that a node reported as final in these rounds. */
export function highestFinalized(rounds: readonly RunRound[]): number {
  let most = 0
  for (const { digests } of rounds)
    for (const { finalized } of digests.values()) most = Math.max(most, finalized.height)
  return most
}

/** Returns the usual time from one round to the next. */
export const usualRoundMs = (rounds: readonly RunRound[]): number =>
  median(rounds.slice(1).map(({ at }, before) => at - required(rounds[before], 'round', before).at)) ?? 0

/** Quotes the problems of the clients that answer but do not work. Clients with the same message share one line. */
export function problemTexts({ views, digests }: RunRound): string[] {
  const nodes = Map.groupBy(
    views.map(({ name }) => name),
    node => required(digests.get(node), 'the status of node', node).problem,
  )
  return [...nodes].flatMap(([problem, names]) => (problem ? [`${listed(names, 3)}: "${problem}"`] : []))
}
