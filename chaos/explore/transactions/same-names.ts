// An object that its creator names, such as an account name or a code, needs no placeholder. Its drafts only share that text.

import type { DraftValue } from '../../../api/generator.ts'
import type { WrittenDraft } from '../../faults/transactions/action.ts'
import type { Labels } from './lists.ts'

/** A text in a larger share of the drafts is a denomination or the like, and not the name of one object. */
const RARE_SHARE = 0.25

/** Returns the texts in a value that begin with a letter, and so are no amount, duration or placeholder. */
export function namesIn(value: DraftValue): string[] {
  if (typeof value === 'string') return /^\p{L}/u.test(value) ? [value] : []
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(namesIn) : []
}

/** Returns these labels, and those of the drafts that share the rarest shared text of one of them. */
export function withSameNames(drafts: readonly WrittenDraft[], labels: Labels): Labels {
  const types = new Set(drafts.map(({ type }) => type))
  const holders = new Map<string, Set<number>>()
  for (const { label, content } of drafts)
    for (const word of namesIn(content)) if (!types.has(word)) holders.getOrInsert(word, new Set()).add(label)
  const shared = [...holders.values()]
    .filter(({ size }) => size > 1 && size <= RARE_SHARE * drafts.length)
    .sort((a, b) => a.size - b.size)
  return new Set([...labels].flatMap(label => [label, ...(shared.find(some => some.has(label)) ?? [])]))
}
