// The samples of a record, as rounds.

import type { NodeEvent, NodeEventKind } from '../../../api/observation.ts'
import { listed } from '../../../foundation/listed.ts'
import { median } from '../../../foundation/statistics.ts'
import { highestHead, type NodeChain, type SampleRound } from '../../convergence.ts'
import type { RunRecord, StatusDigest } from '../../record.ts'

export type EventOf<K extends NodeEventKind> = Extract<NodeEvent, { kind: K }>

export interface RunRound extends SampleRound {
  readonly digests: ReadonlyMap<string, StatusDigest>
  /** When each node had the state that it reported. */
  readonly answeredAt: ReadonlyMap<string, number>
}

/** Returns the rounds in order. Each chain has the blocks of the last sample that listed them. */
export function roundsOf({ samples, testnet }: RunRecord, names: readonly string[]): RunRound[] {
  const rounds = new Map<
    number,
    {
      round: number
      at: number
      views: RunRound['views'][number][]
      silent: string[]
      digests: Map<string, StatusDigest>
      answeredAt: Map<string, number>
      blockIntervalMs: number
    }
  >()
  const lists = new Map<string, Pick<NodeChain, 'recent' | 'heights'>>()
  for (const { round, at, node, status } of samples) {
    let entry = rounds.get(round)
    if (!entry) {
      const { blockIntervalMs } = testnet
      entry = { round, at, views: [], silent: [], digests: new Map(), answeredAt: new Map(), blockIntervalMs }
      rounds.set(round, entry)
    }
    entry.at = Math.max(entry.at, at)
    if (!status) continue
    // The sample that listed the blocks of this head may be missing.
    const listed = lists.get(node)
    const { recent = [status.head.hash], heights } =
      !status.recent && listed?.recent[0] === status.head.hash ? listed : status
    const view = { name: node, height: status.head.height, recent, heights, seenAt: at }
    lists.set(node, view)
    entry.digests.set(node, status)
    entry.answeredAt.set(node, at)
    entry.views.push(view)
  }
  // A node without a sample in a round counts as silent.
  for (const entry of rounds.values()) entry.silent.push(...names.filter(name => !entry.digests.has(name)))
  return [...rounds.values()].sort((a, b) => a.round - b.round)
}

/** Returns the height of the highest head at a time. */
export const heightAt = (rounds: readonly SampleRound[], time: number): number =>
  highestHead(rounds.findLast(({ at, views }) => at <= time && views.length > 0))

/** Returns a function that gives the greatest height that any node had shown by a time. */
export function highestSoFar(rounds: readonly RunRound[]): (time: number) => number {
  const heights = rounds.map(round => ({ at: round.at, height: highestHead(round) }))
  return time => heights.reduce((most, { at, height }) => (at <= time ? Math.max(most, height) : most), 0)
}

/** Returns the height of the highest block that a node reported as final in these rounds. */
export function highestFinalized(rounds: readonly RunRound[]): number {
  let most = 0
  for (const { digests } of rounds)
    for (const { finalized } of digests.values()) most = Math.max(most, finalized.height)
  return most
}

/** Returns the usual time from one round to the next. */
export const usualRoundMs = (rounds: readonly RunRound[]): number =>
  median(rounds.slice(1).map(({ at }, before) => at - rounds[before]!.at)) ?? 0

/** Quotes the clients that answer but do not work, those with the same words together. */
export function problemTexts({ digests }: RunRound): string[] {
  const nodes = Map.groupBy(digests.keys(), node => digests.get(node)!.problem)
  return [...nodes].flatMap(([problem, names]) => (problem ? [`${listed(names, 3)}: "${problem}"`] : []))
}
