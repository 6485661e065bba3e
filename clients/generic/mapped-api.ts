// Reads any JSON API through the requests and expressions in `exec.api` (docs/guides/json-apis.md). It builds the same
// answer that a user's command would print (docs/guides/own-client.md).

import { type ApiSettings, blockFieldNames, headFieldNames } from '../../api/client/client-api.ts'
import { withLargeAsText } from '../../foundation/json/exact-json.ts'
import { required } from '../../foundation/required.ts'
import type { ApiClient } from '../observer/api-target.ts'
import { ContractError } from '../observer/contract-error.ts'
import { shownJson } from '../observer/json-request.ts'
import { AbsentItem, ApiRequests } from './api-requests.ts'
import type { AnswerSource } from './exec-api.ts'
import { type Evaluation, type Variables, wrongExpression } from './expressions.ts'

/**
 * This many heights are read together: with `api.block` by one request for each, and with `api.blocks` by one for all.
 */
const PAGE = { block: 16, blocks: 100 }
/** After this many pages without a block, the heights count as pruned and not as skipped. */
const MAX_EMPTY_PAGES = 32
/** A time below this is in seconds. One that is above it by a factor of 1,000 is in microseconds or nanoseconds. */
const LEAST_TIME_MS = 1e11

type FieldName = (typeof headFieldNames | typeof blockFieldNames)[number]
interface Ref {
  readonly height: number
  readonly hash?: string
}

/** The form that a field must have. `read` converts a value to that form, and returns undefined if it does not fit. */
interface Form {
  readonly expected: string
  readonly read: (value: unknown) => unknown
  readonly isList?: true
}

function numberOf(value: unknown): number | undefined {
  if (typeof value === 'number') return value
  return typeof value === 'string' && /^(\d+(\.\d+)?|0x[0-9a-f]+)$/i.test(value) ? Number(value) : undefined
}
const textOf = (value: unknown) => (typeof value === 'string' || typeof value === 'number' ? String(value) : undefined)
const objectOf = (value: unknown) =>
  typeof value === 'object' && !Array.isArray(value) ? { ...(value as Record<string, unknown>) } : undefined

/**
 * Reads a safe integer that is not negative, from a number or from a text in decimal or hex. Returns undefined for
 * anything else.
 */
export function wholeNumberOf(value: unknown): number | undefined {
  const height = numberOf(value) ?? -1
  return Number.isSafeInteger(height) && height >= 0 ? height : undefined
}

const ZONE = /:\d\d(\.\d+)?\s*(Z|[+-]\d)|\s[+-]\d{4}\b|\b(GMT|UTC?|[ECMP][SD]T)\b/i

/** Parses a date. One without a zone is in UTC, whatever the zone of this machine. */
const parseDate = (date: string): number =>
  Date.parse(ZONE.test(date) ? date : `${date}${/\dT\d/i.test(date) ? 'Z' : ' UTC'}`)

/** Reads a date, or a time since the epoch in any unit from seconds to nanoseconds, as milliseconds. */
function millisecondsOf(value: unknown): number | undefined {
  let ms = numberOf(value) ?? (typeof value === 'string' ? parseDate(value) : Number.NaN)
  if (!Number.isFinite(ms)) return undefined
  if (ms < LEAST_TIME_MS) ms *= 1_000
  while (ms >= 1_000 * LEAST_TIME_MS) ms /= 1_000
  return ms >= LEAST_TIME_MS ? Math.floor(ms) : undefined
}

/** Reads a height, or an object with `height` and `hash`. */
function refOf(value: unknown): Ref | undefined {
  const given = objectOf(value)
  const height = wholeNumberOf(given ? given.height : value)
  const hash = textOf(given?.hash)
  return height === undefined ? undefined : { height, ...(hash && { hash }) }
}

/** Reads a list of texts. JSONata gives a list of one item as that item. */
function textsOf(value: unknown): string[] | undefined {
  const texts = [value].flat().map(textOf)
  return texts.every(each => each !== undefined) ? texts : undefined
}

function transactionsOf(value: unknown): unknown[] | undefined {
  const items = [value].flat().map(item => (objectOf(item)?.id === undefined ? textOf(item) : objectOf(item)))
  return items.includes(undefined) ? undefined : items
}

function weightsOf(value: unknown): unknown {
  const weights = objectOf(value)
  return weights && Object.fromEntries(Object.entries(weights).map(([name, each]) => [name, numberOf(each) ?? each]))
}

function consensusOf(value: unknown): unknown {
  const { height, round, step, missing, ...others } = objectOf(value) ?? {}
  if (wholeNumberOf(round) === undefined) return undefined
  return {
    ...others,
    height: wholeNumberOf(height),
    round: wholeNumberOf(round),
    step: textOf(step),
    missing: textsOf(missing),
  }
}

const text: Form = { expected: 'a text', read: textOf }
const time: Form = { expected: 'a time since the epoch, or a date', read: millisecondsOf }
const list: Form = { expected: 'a list of texts', read: textsOf, isList: true }
const forms: Readonly<Record<FieldName, Form>> = {
  height: { expected: 'a whole number', read: wholeNumberOf },
  finalized: { expected: 'a height, or an object with `height` and `hash`', read: refOf },
  validators: { expected: 'an object with weights (`LIST{address: stake}` makes one of a list)', read: weightsOf },
  consensus: { expected: 'an object with `round`', read: consensusOf },
  transactions: { expected: 'a list of ids, or of objects with `id`', read: transactionsOf, isList: true },
  time,
  now: time,
  peers: list,
  signers: list,
  doubleSigners: list,
  hash: text,
  parent: text,
  producer: text,
  nextProposer: text,
  version: text,
  chainId: text,
  stateRoot: text,
  problem: text,
}

/** Returns the value of an expression in the form of its field; undefined where an optional one is null. */
export function readMappedField(name: FieldName, evaluation: Evaluation, value: unknown, isRequired = false): unknown {
  const { expected, read, isList } = forms[name]
  if (value === undefined && isList) return []
  if (value === null && !isRequired) return undefined
  const found = value === undefined || value === null ? undefined : read(withLargeAsText(value))
  if (found !== undefined) return found
  const fix = value === undefined && !isRequired ? ' (if it may be missing, add `?? null`)' : ''
  throw wrongExpression(evaluation, `gave ${shownJson(value)}, not ${expected}${fix}`)
}

/** Returns the source of the answers of a client whose `api` has `head`, and `block` or `blocks`. */
export function mappedSource(client: ApiClient): AnswerSource {
  const api = required(client.speaks, '`exec.api`')
  const requests = new ApiRequests(client)
  const kind = api.block ? 'block' : 'blocks'
  const mapping: ApiSettings['blocks'] = api[kind]
  const blockFields = { height: api.block ? '$height' : 'height', hash: 'hash', parent: 'parent', time: 'time ?? null' }
  const place = `api.${kind}`

  let hasListedTransactions = false

  async function readField(name: FieldName, evaluation: Evaluation, isRequired: boolean): Promise<unknown> {
    const value = await requests.evaluate(evaluation)
    hasListedTransactions ||= name === 'transactions' && value !== undefined && value !== null
    return readMappedField(name, evaluation, value, isRequired)
  }

  /** Sends the request `api.head`, and returns the fields that the file maps from its answer. */
  async function readHead(): Promise<Ref & { readonly finalized?: Ref }> {
    const { value: input, date } = await requests.send('api.head', required(api.head, '`api.head`'))
    const texts = { height: 'height', ...api.head }
    const head: Record<string, unknown> = { now: millisecondsOf(date) }
    for (const name of headFieldNames) {
      const text = texts[name]
      // A chain without blocks may have no hash and no state.
      if (text === undefined || (head.height === 0 && ['hash', 'stateRoot', 'finalized'].includes(name))) continue
      head[name] = await readField(name, { field: `api.head.${name}`, text, input, variables: {} }, name === 'height')
    }
    return head as unknown as Ref
  }

  /** Evaluates one field of a block. Returns undefined if the field has no expression. */
  const blockField = (name: (typeof blockFieldNames)[number], input: unknown, variables: Variables) => {
    const text = { ...blockFields, ...mapping }[name]
    const isRequired = ['height', 'hash', 'parent'].includes(name)
    return text && readField(name, { field: `${place}.${name}`, text, input, variables }, isRequired)
  }

  /** This says why the last request for blocks brought none. */
  let absence = ''

  /** Returns the client's objects for the blocks that one request asks for. */
  async function itemsOf(variables: Variables): Promise<unknown[]> {
    try {
      const blockRequest = required(mapping, 'the mapping', place)
      const { value: input } = await requests.send(place, blockRequest, {
        variables,
        missing: { absent: blockRequest.absent },
      })
      if (api.block) return [input]
      const evaluation = { field: `${place}.each`, text: blockRequest.each ?? '$', input, variables }
      const items = [(await requests.evaluate(evaluation)) ?? []].flat()
      absence = `\`${evaluation.text}\` found no such block in ${shownJson(input)}`
      return items
    } catch (error) {
      if (!(error instanceof AbsentItem)) throw error
      absence = error.message
      return []
    }
  }

  /** Returns the blocks of one request that are in the range, lowest first. */
  async function request(from: number, to: number, variables: Variables): Promise<Required<Ref>[]> {
    const items: { readonly input: unknown; readonly height: number }[] = []
    for (const input of await itemsOf(variables))
      items.push({ input, height: (await blockField('height', input, variables)) as number })
    items.sort((a, b) => a.height - b.height)
    const blocks: Required<Ref>[] = []
    for (const [index, { input, height }] of items.entries()) {
      if (height < from || height > to) continue
      const block: Record<string, unknown> = { height }
      const previous: unknown = items[index - 1]?.input
      for (const name of blockFieldNames) block[name] ??= await blockField(name, input, { ...variables, previous })
      blocks.push(block as unknown as Required<Ref>)
    }
    return blocks
  }

  async function readPage(from: number, to: number): Promise<Required<Ref>[]> {
    if (api.blocks) return await request(from, to, { from, to, limit: to - from + 1 })
    const heights = Array.from({ length: to - from + 1 }, (_, index) => from + index)
    return (await Promise.all(heights.map(height => request(height, height, { height })))).flat()
  }

  /** Returns the first page of the range that has blocks. */
  async function readBlocks(from: number, to: number): Promise<Required<Ref>[]> {
    const size = PAGE[kind]
    for (let low = from; low <= to && low < from + MAX_EMPTY_PAGES * size; low += size) {
      const blocks = await readPage(low, Math.min(to, low + size - 1))
      if (blocks.length > 0) return blocks
    }
    return []
  }

  return {
    name: '`exec.api`',
    whyNoTransactions: () =>
      hasListedTransactions
        ? undefined
        : `\`exec.${place}.transactions\` has never given a value, so its path is wrong or all blocks are empty`,
    async ask(from, to = Number.POSITIVE_INFINITY) {
      const { finalized, ...head } = await readHead()
      if (head.height === 0) return { ...head, blocks: [] }
      const blocks = await readBlocks(from, Math.min(to, head.height))
      const hashAt = async (height: number): Promise<string | undefined> =>
        (blocks.find(block => block.height === height) ?? (await readPage(height, height))[0])?.hash
      const hash = head.hash ?? (await hashAt(head.height))
      if (hash === undefined || (blocks.length === 0 && from === head.height))
        throw new ContractError(`exec.${place} gave no block for the head at height ${head.height}: ${absence}`, place)
      if (!finalized?.height) return { ...head, hash, blocks }
      const finalHash = finalized.hash ?? (finalized.height === head.height ? hash : await hashAt(finalized.height))
      if (finalHash === undefined)
        throw new ContractError(
          `exec.${place} gave no block for the final height ${finalized.height}: ${absence}`,
          place,
        )
      return { ...head, hash, blocks, finalized: { height: finalized.height, hash: finalHash } }
    },
  }
}
