// Finds the power losses that kept writes which a real one might have dropped, because the tracer had not seen those
// writes.
//
// The *tracer* is the program that watches a client's system calls. A *gap* is something that the run did not test,
// which the verdict reports.

import type { Gap } from '../../../api/results/verdict.ts'
import { required } from '../../../foundation/required.ts'
import { span } from '../../../foundation/text/format.ts'
import type { RunHistory, Window } from '../../history/history.ts'

type PowerLossHit = NonNullable<Window['record']['hits']>[number]

/** Returns why the power loss of this node could drop nothing, or undefined. */
export function whyNothingDropped({ node, lost }: PowerLossHit): string | undefined {
  if (!lost) return `the writes of ${node} were not watched`
  return lost.blind === undefined ? undefined : `${node} ${lost.blind}`
}

/**
 * Returns a gap for each power loss that could not take all that its model allows. `only` restricts this to one node.
 */
export function unseenWrites(history: RunHistory, only?: string): Gap[] {
  return history.windows
    .filter(({ compiled }) => compiled.traits.loses === 'unsynced-writes')
    .flatMap(({ record }) => record.hits ?? [])
    .filter(({ node }) => node === (only ?? node))
    .flatMap(hit => findGap(history, hit) ?? [])
}

/** Returns the gap of one node's power loss, or undefined if the tracer had seen all its writes. */
function findGap(history: RunHistory, hit: PowerLossHit): Gap | undefined {
  const { node, at, lost } = hit
  const watchAll = 'start a new testnet with `spec.chaos.watchWrites: true`'
  const blind = whyNothingDropped(hit)
  if (blind) return { reason: blind, fix: lost ? 'change how the client stores its data' : watchAll }
  const elsewhere = whyElsewhere(history, hit)
  if (elsewhere)
    return {
      reason: elsewhere,
      fix: 'let the client keep its files in `{home}`, or in a container name their folder in `client.dataPaths`',
    }
  const { watchedSince = 0, ranUnwatched, hasOverflowed } = required(lost, 'the lost data of', node)
  if (ranUnwatched) {
    const time = span(Math.max(0, at - watchedSince))
    const reason = `the writes of ${node} were watched only for the last ${time} before its power loss`
    return { reason, fix: watchAll }
  }
  const reason = `${node} changed more in its folders without a sync than a power loss can undo`
  return hasOverflowed && { reason, fix: 'let the power loss come earlier' }
}

/** Returns a sign that the node keeps its data where a power loss does not reach, or undefined if there is none. */
function whyElsewhere({ rounds, full }: RunHistory, { node, at, lost }: PowerLossHit): string | undefined {
  const outside = lost?.wroteOutside
  if (outside) return `${node} wrote to ${outside}, which a power loss does not cover`
  if (!lost?.wroteNothing || !full.includes(node)) return undefined
  const watched = rounds.filter(round => (lost.watchedSince ?? 0) <= round.at && round.at < at)
  const heads = new Set(watched.flatMap(({ digests }) => digests.get(node)?.head.hash ?? []))
  return heads.size > 1 ? `${node} got new blocks without a write to its folder` : undefined
}
