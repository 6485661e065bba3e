// An object that its creator names, such as an account name or a code, needs no placeholder. Its drafts only share that text.

import type { DraftValue } from '../../../api/generator.ts'
import type { WrittenDraft } from '../../faults/transactions/action.ts'
import type { Labels } from './lists.ts'

/** A text in a larger share of the drafts is a denomination, an enum or the like, and not the name of one object. */
const RARE_SHARE = 0.05
/** In a short list, a text in so many drafts still counts as rare. */
const RARE_COUNT = 8

/** Returns the texts in a value that begin with a letter, and so are no amount, duration or placeholder. */
function wordsIn(value: DraftValue): string[] {
  if (typeof value === 'string') return /^\p{L}/u.test(value) ? [value] : []
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(wordsIn) : []
}

/** Returns these labels, and those of the drafts that share a rare text with one of them. */
export function withSameNames(drafts: readonly WrittenDraft[], labels: Labels): Labels {
  const types = new Set(drafts.map(({ type }) => type))
  const holders = new Map<string, Set<number>>()
  for (const { label, content } of drafts)
    for (const word of wordsIn(content)) if (!types.has(word)) holders.getOrInsert(word, new Set()).add(label)
  const most = Math.max(RARE_COUNT, RARE_SHARE * drafts.length)
  const sharing = [...holders.values()].filter(some => some.size <= most && !some.isDisjointFrom(labels))
  return sharing.reduce((all, some) => all.union(some), new Set(labels))
}
