// Follows the references between the drafts of a written list. A *draft* is one transaction or query, and its *label*
// is its number. A draft refers to another through a placeholder, for example to use the id of an object that the other
// has created. Pure.

import { labelsNeededBy } from '../../../api/workload/draft-placeholders.ts'
import type { WrittenDraft } from './action.ts'

export type DraftLabels = ReadonlySet<number>

/** The graph of the references between drafts, by their labels. */
export class References {
  readonly labels: DraftLabels
  readonly #needs: ReadonlyMap<number, readonly number[]>
  readonly #neededBy = new Map<number, number[]>()

  constructor(drafts: readonly WrittenDraft[], needsOf: (draft: WrittenDraft) => number[] = labelsNeededBy) {
    this.#needs = new Map(drafts.map(draft => [draft.label, needsOf(draft)]))
    this.labels = new Set(this.#needs.keys())
    for (const [label, needed] of this.#needs)
      for (const other of needed) this.#neededBy.getOrInsert(other, []).push(label)
  }

  /** Returns the labels of the drafts that this one refers to directly. */
  needsOf(label: number): readonly number[] {
    return this.#needs.get(label) ?? []
  }

  /** Returns these labels, and those of all drafts that they refer to, directly or not. */
  withNeeded(labels: Iterable<number>): DraftLabels {
    return reachableFrom(labels, this.#needs).intersection(this.labels)
  }

  /** Returns these labels, and those of all drafts that refer to them, directly or not. */
  withDependent(labels: Iterable<number>): DraftLabels {
    return reachableFrom(labels, this.#neededBy)
  }

  /** Returns the labels of the drafts whose references, direct or indirect, are all in the list. */
  get complete(): DraftLabels {
    return this.labels.difference(this.withDependent(new Set(this.#neededBy.keys()).difference(this.labels)))
  }

  /**
   * Returns the labels by their depth: first those that refer to no draft, then those that refer only to these, and
   * so on.
   */
  get levels(): number[][] {
    const depths = new Map<number, number>()
    for (const [label, needed] of this.#needs)
      depths.set(label, Math.max(-1, ...needed.map(other => depths.get(other) ?? 0)) + 1)
    const byDepth = Map.groupBy(this.labels, label => depths.get(label) ?? 0)
    return [...byDepth].sort(([a], [b]) => a - b).map(([, labels]) => labels)
  }
}

function reachableFrom(start: Iterable<number>, links: ReadonlyMap<number, readonly number[]>): Set<number> {
  const reached = new Set(start)
  // The loop also visits what it adds.
  for (const label of reached) for (const next of links.get(label) ?? []) reached.add(next)
  return reached
}
