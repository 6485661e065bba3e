// The placeholders in the texts of a draft, which is a generated transaction or query before it is signed.
// They stand for what differs between two runs. The code is pure.
// A draft's *label* is its number within the run. A *family* is a kind of chain, such as Cosmos or Ethereum.
import { didYouMean } from '../parsing/explain.ts'
import { milliseconds } from '../values/units.ts'
import type { Draft, DraftValue } from './generator.ts'

export type DraftPlaceholder =
  /** `{account.2}` and `{validator.0}` stand for an item of a list. A family may have further lists. */
  | { readonly kind: 'item'; readonly list: string; readonly index: number }
  /** `{12.order_id}` stands for the value `order_id` in the result of the draft with the label 12. */
  | { readonly kind: 'shown'; readonly label: number; readonly name: string }
  /** `{now}`, `{now+30s}` and `{now-1h}` stand for a time. */
  | { readonly kind: 'time'; readonly offsetMs: number }
  /** `{height}`, `{height+5}` and `{height-1}` stand for a height. */
  | { readonly kind: 'height'; readonly offset: number }

/** The lists that the families have. */
const LISTS = ['account', 'operator', 'validator']

const IN_BRACES = /\{([\w.+-]{1,128})\}/g

function parsePlaceholder(text: string): DraftPlaceholder | undefined {
  const [, label, name] = /^(\d{1,9})\.([A-Za-z_][\w.-]*)$/.exec(text) ?? []
  if (label && name) return { kind: 'shown', label: Number(label), name }
  const [, list, index] = /^([A-Za-z]+)\.(\d{1,9})$/.exec(text) ?? []
  if (list && index) return { kind: 'item', list, index: Number(index) }
  const [isHeight, offset = '0'] = /^height([+-]\d{1,15})?$/.exec(text) ?? []
  if (isHeight) return { kind: 'height', offset: Number(offset) }
  const [isTime, sign, duration = '0s'] = /^now(?:([+-])((?:\d{1,6}(?:ms|[smhd])){1,4}))?$/.exec(text) ?? []
  if (isTime) return { kind: 'time', offsetMs: (sign === '-' ? -1 : 1) * milliseconds(duration) }
  return undefined
}

type Replacer = (placeholder: DraftPlaceholder, text: string) => string

function replaceInValue(value: DraftValue, replace: Replacer): DraftValue {
  if (typeof value === 'string')
    return value.replace(IN_BRACES, (text, inner: string) => {
      const placeholder = parsePlaceholder(inner)
      return placeholder ? replace(placeholder, text) : text
    })
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(item => replaceInValue(item, replace))
  return replacePlaceholders(value as Draft['content'], replace)
}

/** Returns the content with each placeholder in its texts replaced. Other text in braces stays as it is. */
export function replacePlaceholders(content: Draft['content'], replace: Replacer): Draft['content'] {
  return Object.fromEntries(Object.entries(content).map(([field, value]) => [field, replaceInValue(value, replace)]))
}

/** Returns the labels of the drafts without which this one cannot be carried out. */
export function labelsNeededBy({ content }: Pick<Draft, 'content'>): number[] {
  const labels = new Set<number>()
  replacePlaceholders(content, (placeholder, text) => {
    if (placeholder.kind === 'shown') labels.add(placeholder.label)
    return text
  })
  return [...labels]
}

const textsIn = (value: DraftValue): string[] =>
  typeof value === 'string' ? [value] : Object.values(value ?? {}).flatMap(textsIn)

/**
 * Returns the texts in braces that would be placeholders if their first word were spelled correctly, each with a
 * suggestion. A word alone, such as `{weight}`, counts as ordinary text.
 */
export function misspelledPlaceholders({ content }: Pick<Draft, 'content'>): { text: string; fix: string }[] {
  const inBraces = textsIn(content).flatMap(text => [...text.matchAll(IN_BRACES)])
  return inBraces.flatMap(([text, inner = '']) => {
    const [, word, rest] = /^([A-Za-z]+)([.+-].+)$/.exec(inner) ?? []
    if (!word || !rest) return []
    const words = (rest.startsWith('.') ? LISTS : ['now', 'height']).filter(each => parsePlaceholder(each + rest))
    const meant = words.includes(word) ? undefined : words.find(each => didYouMean(word, [each]))
    return meant ? { text, fix: `did you mean \`{${meant}${rest}}\`?` } : []
  })
}
