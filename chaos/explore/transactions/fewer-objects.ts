// Helps to shrink the list of transactions with which a run has failed. A *draft* is one entry of the list, and its
// *label* is its number. A draft may refer to an object that an earlier draft has created, and the earlier one must
// then stay. This file changes drafts so that they refer to fewer others, which can then be removed.

import { labelsNeededBy, replacePlaceholders } from '../../../api/workload/draft-placeholders.ts'
import type { DraftValue } from '../../../api/workload/generator.ts'
import type { WrittenDraft } from '../../faults/transactions/action.ts'
import { References } from '../../faults/transactions/references.ts'
import { usedNames, withoutName } from './same-names.ts'

/** Only lists of at most this many drafts are changed here. Longer ones are cut down in other ways first. */
const MOST_DRAFTS = 48
/** These lists of placeholders have an address for each account. */
const ACCOUNT_LISTS = ['account', 'operator']

export interface ChangedList {
  readonly step: string
  readonly drafts: readonly WrittenDraft[]
}

/**
 * Returns the lists in which one draft has fewer entries or names, or in which one draft or account stands in for
 * another. Each is shorter than the given one.
 */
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

/** Returns the lists in which an array in the draft is shorter, without the drafts that it then no longer needs. */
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

/**
 * Returns the lists in which the draft lacks one name. An optional field may name what a draft of another type has
 * made, such as a discount code. Without the field, that other draft can go.
 */
function withFewerNames(drafts: readonly WrittenDraft[], draft: WrittenDraft): ChangedList[] {
  const references = new References(drafts)
  const needed = references.withNeeded([draft.label])
  return (usedNames(drafts).get(draft.label) ?? []).flatMap(({ name, makers }) => {
    if (makers.some(label => needed.has(label))) return []
    const gone = references.withDependent(references.withNeeded(makers).difference(needed))
    const content = withoutName(draft.content, name) as WrittenDraft['content']
    return {
      step: `draft ${draft.label} without the ${name}`,
      drafts: drafts
        .filter(({ label }) => !gone.has(label))
        .map(each => (each === draft ? { ...draft, content } : each)),
    }
  })
}

/** Returns the accounts that a draft names besides its sender. */
function otherAccountsIn({ content, from }: WrittenDraft): Set<number> {
  const accounts = new Set<number>()
  replacePlaceholders(content, (placeholder, text) => {
    if (placeholder.kind === 'item' && ACCOUNT_LISTS.includes(placeholder.list)) accounts.add(placeholder.index)
    return text
  })
  return accounts.difference(new Set([from]))
}

/** Returns the draft in which each of two accounts has taken the place of the other. */
function withSwappedAccounts(draft: WrittenDraft, one: number, other: number): WrittenDraft {
  const swapped = (index: number): number => {
    if (index === one) return other
    return index === other ? one : index
  }
  const content = replacePlaceholders(draft.content, (placeholder, text) =>
    placeholder.kind === 'item' && ACCOUNT_LISTS.includes(placeholder.list)
      ? `{${placeholder.list}.${swapped(placeholder.index)}}`
      : text,
  )
  return { ...draft, ...(draft.from !== undefined && { from: swapped(draft.from) }), content }
}

/**
 * Returns the lists without a handover. For example, account 1 creates a token, a draft hands it over to account 2, and
 * account 2 uses it. If the two accounts swap places in the drafts before the handover, account 2 owns the token from
 * the start, and all drafts of the handover's type can go.
 * Any draft is taken for a handover if it refers to a draft of its own sender, and names another account.
 */
function withoutHandover(drafts: readonly WrittenDraft[], handover: WrittenDraft): ChangedList[] {
  const { from: old, type } = handover
  const [maker] = drafts.filter(({ label, from }) => from === old && labelsNeededBy(handover).includes(label))
  if (old === undefined || !maker || otherAccountsIn(handover).size === 0) return []
  const references = new References(drafts)
  const gone = references.withDependent(drafts.flatMap(each => (each.type === type ? each.label : [])))
  const left = drafts.filter(({ label }) => !gone.has(label))
  const users = new Set(left.flatMap(each => (labelsNeededBy(each).includes(maker.label) ? (each.from ?? []) : [])))
  const earlier = new Set(drafts.slice(0, drafts.indexOf(handover)))
  return [...users.difference(new Set([old]))].map(user => ({
    step: `account ${user} in the place of ${old} before draft ${handover.label}, without ${type}`,
    drafts: left.map(each => (earlier.has(each) ? withSwappedAccounts(each, old, user) : each)),
  }))
}

/**
 * Returns the list in which all references to the draft go to an earlier draft instead. Returns undefined unless
 * something refers to the draft, and both have the same type, sender and action.
 */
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
