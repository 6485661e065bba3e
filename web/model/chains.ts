// Keeps the last minutes of a testnet's chains for the page's chart, in the shapes that the HTML report draws too. Each
// *picture*, which is a snapshot of the testnet, adds one sample. This file is pure.
import type { Branch } from '../../api/observing/branch.ts'
import type { BranchSample } from '../../chaos/model/chain/branch-history.ts'
import { branchByNode } from '../../chaos/model/chain/branches.ts'
import { required } from '../../foundation/required.ts'
import { faultsInForce, type TestnetPicture, type WatchedNode } from '../../sdk/watch/picture.ts'
import { finalityStillMs } from './finality.ts'

export const HISTORY_MS = 300_000
/** A testnet with more nodes gets rows for an even selection of them. */
const MAX_ROWS = 16

/** The chains at one moment. `nodes` has only the nodes that get a row. */
export interface ChainSample extends BranchSample {
  readonly finalized: number | null
  /** Finality had stood still for this long. It is undefined while it advanced as usual. */
  readonly stillMs: number | undefined
  readonly hasFault: boolean
}

/** Returns at most `most` items, evenly spaced over the list. */
export const evenSelection = <T>(all: readonly T[], most: number): T[] =>
  Array.from({ length: Math.min(all.length, most) }, (_, index) =>
    required(all[Math.floor(index * Math.max(1, all.length / most))], 'item', index),
  )

/** Returns the history with a sample of this picture, and without the samples that are too old. */
export function withSample(history: readonly ChainSample[], picture: TestnetPicture): ChainSample[] {
  const { at, nodes, report } = picture
  const { heads, finalized, conditions } = report
  const branches = branchByNode(heads)
  const kept = history.filter(sample => sample.at < at && sample.at >= at - HISTORY_MS)
  const sample = {
    at,
    branches: heads.map(({ members: _members, ...branch }) => branch),
    nodes: new Map(evenSelection(nodes, MAX_ROWS).map(({ name }) => [name, branches.get(name)?.name])),
    finalized,
    stillMs: finalityStillMs([...kept, { at, finalized }], conditions),
    hasFault: faultsInForce(picture).length > 0,
  }
  return [...kept, sample]
}

/** Splits the history wherever the value changes. A period lasts until the next one begins. */
export function periodsOf<T>(history: readonly ChainSample[], read: (sample: ChainSample) => T) {
  const periods: { value: T; from: number; to: number; samples: ChainSample[] }[] = []
  for (const sample of history) {
    const last = periods.at(-1)
    const value = read(sample)
    if (last) last.to = sample.at
    if (last && last.value === value) last.samples.push(sample)
    else periods.push({ value, from: sample.at, to: sample.at, samples: [sample] })
  }
  return periods
}

/**
 * Returns the ready nodes that have whole blocks. The order alternates between branches, so that the first few nodes
 * cover every branch.
 */
export function nodesToAsk(nodes: readonly WatchedNode[], branches: readonly Branch[]): string[] {
  const branchOf = branchByNode(branches)
  const full = nodes.filter(({ state, role }) => state === 'ready' && role !== 'light')
  return [...Map.groupBy(full, ({ name }) => branchOf.get(name)).values()]
    .flatMap(members => members.map(({ name }, turn) => ({ name, turn })))
    .sort((a, b) => a.turn - b.turn)
    .map(({ name }) => name)
}
