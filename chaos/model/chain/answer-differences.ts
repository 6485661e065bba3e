// Finds the differences between two whole answers, and says which of them are allowed. A whole answer is the complete
// JSON with which a client has answered a request about a block.

import type { GivenAnswer } from '../../../api/observing/answers.ts'
import { isLargeInteger, parseExactJson } from '../../../foundation/json/exact-json.ts'
import { tryParseJson } from '../../../foundation/json/json.ts'
import { truncated } from '../../../foundation/text/truncated.ts'

const MAX_DIFFERENCES = 100
const MAX_DEPTH = 64
const MAX_SHOWN_CHARS = 72

export interface AnswerDifference {
  /** Where the answers differ, such as `logs[0].logIndex`. It is empty if they differ as a whole. */
  readonly path: string
  /** With `field`, only one answer has the field. With `format`, both have the same value in different notations. */
  readonly sort: 'value' | 'field' | 'format'
  readonly first: unknown
  readonly second: unknown
}

type Compared = Pick<GivenAnswer, 'kind' | 'build' | 'json'>

/**
 * Returns the first differences between two answers, beginning with the differences of values. The order of fields is
 * ignored.
 */
export function differencesOf(first: Pick<Compared, 'json'>, second: Pick<Compared, 'json'>): AnswerDifference[] {
  if (first.json === second.json) return []
  const values: AnswerDifference[] = []
  const others: AnswerDifference[] = []
  // A secret that was taken out of a record may leave a text that is no JSON.
  const parse = ({ json }: Pick<Compared, 'json'>): unknown => {
    const value = tryParseJson(json, parseExactJson)
    return value === undefined ? json : value
  }
  for (const difference of compare(parse(first), parse(second), '', 0)) {
    const list = difference.sort === 'value' ? values : others
    if (list.length < MAX_DIFFERENCES) list.push(difference)
  }
  return [...values, ...others]
}

/**
 * Returns whether two answers may differ in this way. Values must never differ. A missing field or another notation is
 * allowed only between different builds of a client, or different kinds of request.
 */
export const isAllowed = ({ sort }: AnswerDifference, first: Compared, second: Compared): boolean =>
  sort !== 'value' && (first.build !== second.build || first.kind !== second.kind)

/** Returns the path without positions, as in `logs[].logIndex`. */
export const fieldOf = ({ path }: AnswerDifference): string => path.replaceAll(/\[\d+\]/g, '[]')

/** Returns both values as text. Long ones begin shortly before their first difference. */
export function shownValues({ first, second }: AnswerDifference): string[] {
  if (Array.isArray(first) && Array.isArray(second)) return [first, second].map(it => `a list of ${it.length}`)
  const one = JSON.stringify(first) ?? 'no such field'
  const other = JSON.stringify(second) ?? 'no such field'
  let alike = 0
  while (alike < one.length && one[alike] === other[alike]) alike++
  const from = alike < MAX_SHOWN_CHARS - 4 ? 0 : alike - MAX_SHOWN_CHARS / 4
  return [one, other].map(text => `${from > 0 ? '…' : ''}${truncated(text.slice(from), MAX_SHOWN_CHARS)}`)
}

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !isLargeInteger(value)

/** Yields the differences between two JSON values. Lists of different lengths count as one difference. */
function* compare(first: unknown, second: unknown, path: string, depth: number): Generator<AnswerDifference> {
  if (first === second) return
  if (depth === MAX_DEPTH && JSON.stringify(first) === JSON.stringify(second)) return
  if (depth < MAX_DEPTH && Array.isArray(first) && Array.isArray(second) && first.length === second.length) {
    for (const [index, item] of first.entries()) yield* compare(item, second[index], `${path}[${index}]`, depth + 1)
  } else if (depth < MAX_DEPTH && isRecord(first) && isRecord(second)) {
    for (const name of new Set([...Object.keys(first), ...Object.keys(second)]))
      yield* compare(fieldIn(first, name), fieldIn(second, name), path ? `${path}.${name}` : name, depth + 1)
  } else if (first === undefined || second === undefined) {
    yield { path, sort: 'field', first, second }
  } else {
    yield { path, sort: isSameValue(first, second) ? 'format' : 'value', first, second }
  }
}

const fieldIn = (record: Record<string, unknown>, name: string): unknown =>
  Object.hasOwn(record, name) ? record[name] : undefined

/**
 * Returns whether two values differ only in notation. CometBFT wrote the attributes of events in base64 until v0.34.
 */
const isSameValue = (first: unknown, second: unknown): boolean =>
  meaningOf(first) === meaningOf(second) || isBase64Of(first, second) || isBase64Of(second, first)

const isBase64Of = (encoded: unknown, text: unknown): boolean =>
  typeof text === 'string' && encoded === new TextEncoder().encode(text).toBase64()

/**
 * Returns whether the whole later answer is empty or zero. A client may give such an answer about data that it has
 * pruned.
 */
export const isEmptied = ({ path, second }: AnswerDifference): boolean =>
  path === '' && ['', '0'].includes(meaningOf(second))

/** Returns one text for all usual notations of the same number, of the same hex digits, or of an empty value. */
function meaningOf(value: unknown): string {
  const text = typeof value === 'string' ? value : JSON.stringify(value)
  if (['null', '', '[]', '{}'].includes(text)) return ''
  if (text === '0x') return '0'
  if (/^(0x[0-9a-f]{1,64}|\d{1,78})$/i.test(text)) return String(BigInt(text))
  return /^(0x)?[0-9a-f]+$/i.test(text) ? text.toLowerCase() : text
}
