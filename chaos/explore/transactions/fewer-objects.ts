// Changes drafts so that they refer to fewer others, which can then go. Without that, one draft with a long list keeps all that it names.

import { labelsNeededBy, replacePlaceholders } from '../../../api/draft-placeholders.ts'
import type { DraftValue } from '../../../api/generator.ts'
import type { WrittenDraft } from '../../faults/transactions/action.ts'
import { References } from '../../faults/transactions/references.ts'
import { wordsInDraft } from './same-names.ts'

/** Longer lists are cut down in other ways first. */
const MOST_DRAFTS = 48
/** A text that more drafts repeat is a denomination or the like. */
const MOST_USERS = 2

export interface ChangedList {
  readonly step: string
  readonly drafts: readonly WrittenDraft[]
}

/** Returns the lists in which one draft has fewer entries or names, or in which one draft or account stands in for another. Each is shorter than the given one. */
export function withFewerObjects(drafts: readonly WrittenDraft[]): ChangedList[] {
  if (drafts.length > MOST_DRAFTS) return []
  return drafts.flatMap((draft, index) => [
    ...withFewerEntries(drafts, draft),
    ...withFewerNames(drafts, draft),
    ...withoutHandover(drafts, draft),
    ...drafts.slice(0, index).flatMap(earlier => withStandIn(drafts, draft, earlier) ?? []),
  ])
}

/** Yields the value with one of its lists shortened: to each half, or by one entry. */
function* shorterValues(value: DraftValue): Generator<DraftValue> {
  if (typeof value !== 'object' || value === null) return
  if (!Array.isArray(value)) {
    for (const [field, each] of Object.entries(value))
      for (const shorter of shorterValues(each)) yield { ...value, [field]: shorter }
    return
  }
  const half = Math.ceil(value.length / 2)
  if (value.length > 2) yield* [value.slice(0, half), value.slice(half)]
  for (const [index, each] of value.entries()) {
    if (value.length > 1) yield value.toSpliced(index, 1)
    for (const shorter of shorterValues(each)) yield value.with(index, shorter)
  }
}

function withFewerEntries(drafts: readonly WrittenDraft[], draft: WrittenDraft): ChangedList[] {
  if (labelsNeededBy(draft).length < 2) return []
  const needed = new References(drafts).withNeeded([draft.label])
  return [...shorterValues(draft.content)].flatMap(content => {
    const changed = drafts.map(each =>
      each === draft ? { ...draft, content: content as WrittenDraft['content'] } : each,
    )
    const references = new References(changed)
    const freed = needed.difference(references.withNeeded([draft.label]))
    const gone = references.withDependent(freed)
    const step = `draft ${draft.label} without its entries about ${[...freed]}`
    return freed.size > 0 ? { step, drafts: changed.filter(({ label }) => !gone.has(label)) } : []
  })
}

/** Returns the value without the fields that have this text. */
function withoutText(value: DraftValue, text: string): DraftValue {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(each => withoutText(each, text))
  const fields = Object.entries(value).filter(([, each]) => each !== text)
  return Object.fromEntries(fields.map(([field, each]) => [field, withoutText(each, text)]))
}

/** An optional field may name what a draft of another type has made, such as a discount code. Without the field, that draft can go. */
function withFewerNames(drafts: readonly WrittenDraft[], draft: WrittenDraft): ChangedList[] {
  const references = new References(drafts)
  const needed = references.withNeeded([draft.label])
  return [...new Set(wordsInDraft(draft.content))].flatMap(name => {
    const [maker, ...users] = drafts.filter(({ content }) => wordsInDraft(content).includes(name))
    if (!maker || maker.type === draft.type || needed.has(maker.label) || users.length > MOST_USERS) return []
    const gone = references.withDependent(references.withNeeded([maker.label]).difference(needed))
    const content = withoutText(draft.content, name) as WrittenDraft['content']
    return {
      step: `draft ${draft.label} without the name from ${maker.label}`,
      drafts: drafts.flatMap(each => (gone.has(each.label) ? [] : each === draft ? { ...draft, content } : each)),
    }
  })
}

/** Returns the accounts that a draft names besides its sender. */
function otherAccountsIn({ content, from }: WrittenDraft): Set<number> {
  const accounts = new Set<number>()
  replacePlaceholders(content, (placeholder, text) => {
    if (placeholder.kind === 'item' && placeholder.list === 'account') accounts.add(placeholder.index)
    return text
  })
  return accounts.difference(new Set([from]))
}

/**
 * A draft about an object that names another account may hand the object over. If a later user of the object takes the place of this
 * sender in all drafts, then those of this type can go.
 */
function withoutHandover(drafts: readonly WrittenDraft[], handover: WrittenDraft): ChangedList[] {
  const { from: old, type } = handover
  const [maker] = drafts.filter(({ label, from }) => from === old && labelsNeededBy(handover).includes(label))
  if (!maker || otherAccountsIn(handover).size === 0) return []
  const references = new References(drafts)
  const gone = references.withDependent(drafts.flatMap(each => (each.type === type ? each.label : [])))
  const left = drafts.filter(({ label }) => !gone.has(label))
  const users = new Set(left.flatMap(each => (labelsNeededBy(each).includes(maker.label) ? (each.from ?? []) : [])))
  return [...users.difference(new Set([old]))].map(user => ({
    step: `account ${user} in the place of ${old}, without ${type}`,
    drafts: left.map(each => ({
      ...each,
      ...(each.from === old && { from: user }),
      content: replacePlaceholders(each.content, (_, text) =>
        text === `{account.${old}}` ? `{account.${user}}` : text,
      ),
    })),
  }))
}

/** Returns the list in which all that referred to the draft refer to an earlier one of the same type and sender; undefined if it is none. */
function withStandIn(
  drafts: readonly WrittenDraft[],
  draft: WrittenDraft,
  earlier: WrittenDraft,
): ChangedList | undefined {
  const isNeeded = drafts.some(other => labelsNeededBy(other).includes(draft.label))
  if (!isNeeded || earlier.type !== draft.type || earlier.from !== draft.from || earlier.action !== draft.action)
    return undefined
  const redirected = (content: WrittenDraft['content']): WrittenDraft['content'] =>
    replacePlaceholders(content, (placeholder, text) =>
      placeholder.kind === 'shown' && placeholder.label === draft.label
        ? `{${earlier.label}.${placeholder.name}}`
        : text,
    )
  return {
    step: `draft ${earlier.label} in the place of ${draft.label}`,
    drafts: drafts.flatMap(each => (each === draft ? [] : { ...each, content: redirected(each.content) })),
  }
}
