// An object that its creator names, such as an account name or a code, needs no placeholder. Its drafts only share that text.

import { labelsNeededBy } from '../../../api/draft-placeholders.ts'
import type { DraftValue } from '../../../api/generator.ts'
import type { WrittenDraft } from '../../faults/transactions/action.ts'
import { type Labels, References } from '../../faults/transactions/references.ts'

/** A text in a larger share of the drafts is a denomination or the like, and not the name of one object. */
const RARE_SHARE = 0.25
/** The last word of a field that has the name of an object. */
const NAME_FIELD = /(?:^|_)(name|code|key|symbol|handle|slug)s?$/
/** An object may be made again, and its first making may have failed. */
const MOST_MAKERS = 2

/** Returns the texts in a value that begin with a letter, and so are no amount, duration or placeholder. */
export function wordsInDraft(value: DraftValue): string[] {
  if (typeof value === 'string') return /^\p{L}/u.test(value) ? [value] : []
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(wordsInDraft) : []
}

/** Returns these labels, and those of the drafts that share the rarest shared text of one of them. */
export function withSameNames(drafts: readonly WrittenDraft[], labels: Labels): Labels {
  const types = new Set(drafts.map(({ type }) => type))
  const holders = new Map<string, Set<number>>()
  for (const { label, content } of drafts)
    for (const word of wordsInDraft(content)) if (!types.has(word)) holders.getOrInsert(word, new Set()).add(label)
  const shared = [...holders.values()]
    .filter(({ size }) => size > 1 && size <= RARE_SHARE * drafts.length)
    .sort((a, b) => a.size - b.size)
  return new Set([...labels].flatMap(label => [label, ...(shared.find(some => some.has(label)) ?? [])]))
}

/** Returns the texts in fields such as `voucher_code`, each after the last word of its field. */
function objectNamesIn(value: DraftValue, field = ''): string[] {
  if (Array.isArray(value)) return value.flatMap(each => objectNamesIn(each, field))
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([name, each]) => objectNamesIn(each, name))
  const [, kind] = NAME_FIELD.exec(field) ?? []
  return kind ? [`${kind} ${value}`] : []
}

/**
 * Returns the references between the drafts, and also those from a draft that uses a name to the last ones before it that have made that
 * name. The type that has a name first is taken to make it. That is a guess, so use it to keep drafts, and never to remove any.
 */
export function referencesWithNames(drafts: readonly WrittenDraft[]): References {
  const makers = new Map<string, WrittenDraft[]>()
  return new References(drafts, draft => {
    const named = objectNamesIn(draft.content).flatMap(name => {
      const own = makers.getOrInsert(name, [])
      if (own.some(({ type }) => type !== draft.type)) return own.slice(-MOST_MAKERS).map(({ label }) => label)
      own.push(draft)
      return []
    })
    return [...labelsNeededBy(draft), ...named]
  })
}
