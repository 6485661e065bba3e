// Says where a power loss kept writes that a kernel might have dropped, because the tracer had not seen them.

import { span } from '../../foundation/format.ts'
import type { RunHistory, Window } from '../history/history.ts'

type PowerLossHit = NonNullable<Window['record']['hits']>[number]

/** Returns why the power loss of this node could drop nothing, or undefined. */
export function whyNothingDropped({ node, lost }: PowerLossHit): string | undefined {
  if (!lost) return `the writes of ${node} were not watched`
  return lost.blind === undefined ? undefined : `${node} ${lost.blind}`
}

/** Returns a reason for each power loss of a node that was not watched from the beginning of the faults' schedule on, or keeps its data elsewhere. */
export function unseenWrites(history: RunHistory): string[] {
  const { record, windows } = history
  const scheduledAt = record.phases.find(({ phase }) => phase === 'inject')?.at ?? 0
  const whyTooFew = ({ node, at, lost }: PowerLossHit): string | undefined => {
    const since = lost?.watchedSince ?? 0
    if (since <= scheduledAt) return undefined
    return `the writes of ${node} were watched only for the last ${span(Math.max(0, at - since))} before its power loss`
  }
  return windows
    .filter(({ compiled }) => compiled.traits.loses === 'unsynced-writes')
    .flatMap(({ record }) => record.hits ?? [])
    .flatMap(hit => whyNothingDropped(hit) ?? whyElsewhere(history, hit) ?? whyTooFew(hit) ?? [])
}

function whyElsewhere({ rounds, full }: RunHistory, { node, at, lost }: PowerLossHit): string | undefined {
  const fix = 'a power loss acts only on the files in `{home}`'
  if (lost?.syncedOutside) return `${node} synced ${lost.syncedOutside}, but ${fix}`
  if (!lost?.wroteNothing || !full.includes(node)) return undefined
  const watched = rounds.filter(round => (lost.watchedSince ?? 0) <= round.at && round.at < at)
  const heads = new Set(watched.flatMap(({ digests }) => digests.get(node)?.head.hash ?? []))
  return heads.size > 1 ? `${node} got new blocks without a write to its folder, and ${fix}` : undefined
}
