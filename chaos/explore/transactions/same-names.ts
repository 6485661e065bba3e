// Finds drafts that belong together because they use the same name. An object that its creator names, such as an
// account name or a code, needs no placeholder, so its drafts share only that text.
//
// A *draft* is one entry in a written list of transactions, and its *label* is its number. A *maker* of a name is a
// draft that creates the object. Shrinking uses this file to keep such drafts together.

import { labelsNeededBy } from '../../../api/workload/draft-placeholders.ts'
import type { DraftValue } from '../../../api/workload/generator.ts'
import type { WrittenDraft } from '../../faults/transactions/action.ts'
import { type DraftLabels, References } from '../../faults/transactions/references.ts'
import { isSent } from '../../model/drafts.ts'

/** A name that is in a larger share of the drafts than this does not tell one object from the others. */
const RARE_SHARE = 0.25
/** Matches a field that holds the name of an object, by the field's last word. */
const NAME_FIELD = /(?:^|_)(name|code|key|symbol|handle|slug)s?$/
/** A name counts up to this many makers, because an object may be made again after its first making has failed. */
const MOST_MAKERS = 2

/**
 * Returns the name that a value is in this field, if it is one. The name begins with its kind, so `spring` gives
 * `code spring` both in `code` and in `voucher_codes`.
 */
function nameAt(field: string, value: DraftValue): string | undefined {
  const [, kind] = NAME_FIELD.exec(field) ?? []
  const isLiteral = typeof value === 'string' && value !== '' && !value.startsWith('{')
  return kind && isLiteral ? `${kind} ${value}` : undefined
}

function namesIn(value: DraftValue, field = ''): string[] {
  if (Array.isArray(value)) return value.flatMap(each => namesIn(each, field))
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([inner, each]) => namesIn(each, inner))
  const name = nameAt(field, value)
  return name === undefined ? [] : [name]
}

/** Returns the value without the fields and the entries of lists that have this name. */
export function withoutName(value: DraftValue, name: string, field = ''): DraftValue {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value))
    return value.filter(each => nameAt(field, each) !== name).map(each => withoutName(each, name, field))
  const fields = Object.entries(value).filter(([inner, each]) => nameAt(inner, each) !== name)
  return Object.fromEntries(fields.map(([inner, each]) => [inner, withoutName(each, name, inner)]))
}

/**
 * Returns these labels, and for each of them the drafts that have a name in common with it. If a draft shares several
 * names, only the one that the fewest drafts have counts, because that is most likely the name of its object.
 */
export function withSameNames(drafts: readonly WrittenDraft[], labels: DraftLabels): DraftLabels {
  const holders = new Map<string, Set<number>>()
  for (const { label, content } of drafts)
    for (const name of namesIn(content)) holders.getOrInsert(name, new Set()).add(label)
  const shared = [...holders.values()]
    .filter(({ size }) => size > 1 && size <= RARE_SHARE * drafts.length)
    .sort((a, b) => a.size - b.size)
  return new Set([...labels].flatMap(label => [label, ...(shared.find(holding => holding.has(label)) ?? [])]))
}

interface UsedName {
  readonly name: string
  /** These are the labels of the last drafts that made the name before this use. */
  readonly makers: readonly number[]
}

/**
 * Returns by label the names that each draft uses and others have made. This is a guess: the type of the first
 * transaction that has a name is taken to make it. Queries, simulations and the `failed` transactions make none.
 */
export function usedNames(drafts: readonly WrittenDraft[], failed: DraftLabels = new Set()): Map<number, UsedName[]> {
  const makers = new Map<string, WrittenDraft[]>()
  const used = new Map<number, UsedName[]>()
  for (const draft of drafts)
    for (const name of new Set(namesIn(draft.content))) {
      const own = makers.getOrInsert(name, [])
      if (own.some(({ type }) => type !== draft.type))
        used.getOrInsert(draft.label, []).push({ name, makers: own.slice(-MOST_MAKERS).map(({ label }) => label) })
      else if (isSent(draft) && !failed.has(draft.label)) own.push(draft)
    }
  return used
}

/** Returns the references between the drafts, and also those from a draft that uses a name to its makers. */
export function referencesWithNames(drafts: readonly WrittenDraft[], failed?: DraftLabels): References {
  const used = usedNames(drafts, failed)
  return new References(drafts, draft => [
    ...labelsNeededBy(draft),
    ...(used.get(draft.label) ?? []).flatMap(({ makers }) => makers),
  ])
}
