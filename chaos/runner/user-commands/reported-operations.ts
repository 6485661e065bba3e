// Parses the lines that the user's own workload prints into operations, with the runner's names for nodes and the
// runner's times. Pure.

import { z } from 'zod'
import { formatPath } from '../../../api/parsing/errors.ts'
import { checkPlain } from '../../../api/parsing/parse.ts'
import { MAX_OPERATIONS, type Operation, OWN_KEY_PREFIX, operationSchema } from '../../../api/workload/operations.ts'
import { tryParseJson } from '../../../foundation/json/json.ts'
import { required } from '../../../foundation/required.ts'
import { listed } from '../../../foundation/text/listed.ts'

/**
 * Lines that arrive within this time form a *burst*. They may all have waited in one buffer, so their arrival does not
 * show when their operations ran.
 */
const BURST_MS = 100
/** An operation without `start` is assumed to have begun this long before the previous burst of lines. */
const ASSUMED_MS = 1_000
/**
 * The unit of a time is guessed from its size. A time below this value is in seconds, because as milliseconds it would
 * be before 1974. One that is 1,000 times as large or more is in microseconds or nanoseconds.
 */
const LEAST_TIME_MS = 1e11
const KIND = /"kind"\s*:\s*"(send|lookup|read|events)"/
/**
 * Many languages print null for a field without a value, so null usually counts as absent. These fields keep it. For
 * `value` it means that the key has no value. For `outcome` and `node` it is reported as a mistake, because their
 * defaults would be a guess.
 */
const KEEPS_NULL = ['value', 'outcome', 'node']

const text = z.union([z.string(), z.int().transform(String)], {
  error: 'expected a text, or a whole number below 2^53',
})
const time = z.union(
  [z.number().positive().transform(inMilliseconds), z.iso.datetime({ offset: true }).transform(Date.parse)],
  {
    error: 'expected a time since the epoch, or a text such as 2026-01-01T00:00:00.000Z',
  },
)
const [send, lookup, , events] = operationSchema.options
const lineSchema = z
  .strictObject({
    ...send.shape,
    ...lookup.shape,
    ...events.shape,
    id: text,
    key: text,
    value: text.nullable(),
    spends: text,
    start: time,
    end: time,
    kind: z.enum(['send', 'lookup', 'read', 'events']),
    changes: z.array(z.strictObject({ key: text, add: text.optional(), set: text.nullish() })),
    events: z.array(z.unknown()),
  })
  // Only Trellis sets these.
  .omit({ cost: true, price: true, isReported: true })
  .partial()
  .required({ kind: true })
type Line = z.infer<typeof lineSchema>

/** An operation of each kind needs this field, without which its answer could not be checked. */
const answerFields = { send: 'id', lookup: 'found', read: 'value', events: 'events' } as const

function inMilliseconds(time: number): number {
  let ms = time < LEAST_TIME_MS ? 1_000 * time : time
  while (ms >= 1_000 * LEAST_TIME_MS) ms /= 1_000
  return ms
}

/**
 * Validates the value against the schema.
 * @throws An `Error` that names the field and the fix.
 */
function checked<T>(schema: z.ZodType<T>, plain: unknown): T {
  const result = checkPlain({ kind: 'operation', schema }, plain)
  if ('value' in result) return result.value
  const { path, message, fix } = required(result.violations[0], 'the first violation')
  throw new Error(`\`${formatPath(path)}\`: ${message}; ${fix}`)
}

const hostOf = (url: string): string | undefined => URL.parse(url.includes('//') ? url : `http://${url}`)?.host

export interface ReportingPlace {
  /** This maps each node to its URLs. */
  readonly urls: ReadonlyMap<string, readonly string[]>
  /** A line that names no node is about this one. */
  readonly node: string
  /** The program was launched at this time. This and all other times are on the runner's clock. */
  readonly launchedAt: number
  /**
   * The fastest lines need this long to arrive from a machine with another clock. It is 0 on the runner's own machine.
   */
  readonly delayMs: number
}

export class ReportedOperations {
  readonly #place: ReportingPlace
  readonly #writtenKeys = new Set<string>()
  /** Finds a node by its name, by one of its URLs, or by a host that no other node has. */
  readonly #nodes = new Map<string | undefined, string>()
  /**
   * This is the least difference so far between a line's arrival and its time. The program's clock is at most this far
   * behind.
   */
  #behindMs = Infinity
  /** These are the times at which the previous and the latest burst of lines began. */
  #bursts: readonly [number, number]

  constructor(place: ReportingPlace) {
    this.#place = place
    this.#bursts = [place.launchedAt, place.launchedAt]
    const all = [...place.urls].flatMap(([node, urls]) =>
      [...new Set([node, ...urls, ...urls.flatMap(url => hostOf(url) ?? [])])].map(name => ({ name, node })),
    )
    for (const [name, [first, other]] of Map.groupBy(all, ({ name }) => name))
      if (first && !other) this.#nodes.set(name, first.node)
  }

  /**
   * Returns the operation in a line that arrived at this time, or undefined if the line is other output.
   * @throws An `Error` with the fix, if the line is meant as an operation and is wrong.
   */
  read(printed: string, at: number): Operation | undefined {
    const json = printed.trimStart().startsWith('{') ? (tryParseJson(printed) as object | undefined) : undefined
    // The program may also print logs as JSON. A line is meant as an operation if its `kind` is one of ours, or if it
    // has both a `kind` and an `outcome`.
    const isMeant = json && 'kind' in json && (Object.hasOwn(answerFields, `${json.kind}`) || 'outcome' in json)
    if (!json && KIND.test(printed))
      throw new Error('it is no JSON; print each operation alone on its line, and flush it')
    if (!isMeant) return undefined
    const fields = Object.entries(json).filter(([name, value]) => value !== null || KEEPS_NULL.includes(name))
    const line = checked(lineSchema, Object.fromEntries(fields))
    const { kind, reason, outcome = reason ? 'unknown' : 'ok' } = line
    if (outcome === 'ok' && line[answerFields[kind]] === undefined)
      throw new Error(`\`${answerFields[kind]}\` is missing; add it, or write \`"outcome": "unknown"\``)
    const placed = { node: this.#nodeOf(line), ...this.#timesOf(line, at) }
    return checked(operationSchema, { ...line, outcome, ...this.#keysOf(line), ...placed })
  }

  /** Returns the name of the node that the line names by its name or URL. Throws if there is no such node. */
  #nodeOf({ node = this.#place.node }: Line): string {
    const found = this.#nodes.get(node) ?? this.#nodes.get(hostOf(node))
    if (found) return found
    throw new Error(`\`node\` is unknown; write the name or the URL of one of ${listed([...this.#place.urls.keys()])}`)
  }

  /**
   * Returns the line's keys with the prefix of the user's workload. A read of a key that no `send` has named gets the
   * outcome `unknown`, because it cannot be checked.
   */
  #keysOf({ kind, key, value, changes = [] }: Line): object {
    if (kind === 'read' && key !== undefined) {
      const blind = { outcome: 'unknown', reason: 'no `send` of your workload has named this key' }
      return { key: OWN_KEY_PREFIX + key, ...(!this.#writtenKeys.has(key) && blind) }
    }
    if (kind !== 'send') return {}
    if (key === undefined ? typeof value === 'string' : value === undefined)
      throw new Error('it has only one of `key` and `value`; add the other')
    const all = key === undefined ? changes : [...changes, { key, set: value }]
    for (const change of all) if (this.#writtenKeys.size < MAX_OPERATIONS) this.#writtenKeys.add(change.key)
    return { changes: all.map(change => ({ ...change, key: OWN_KEY_PREFIX + change.key })) }
  }

  /**
   * Returns a span on the runner's clock that contains the operation, whose line arrived at `at`. The program's clock
   * may differ, so the span is widened. A wider span allows more answers, so it can weaken a check but not fail one.
   */
  #timesOf({ start, end }: Line, at: number): Pick<Operation, 'start' | 'end'> {
    const { launchedAt, delayMs } = this.#place
    if (at - this.#bursts[1] > BURST_MS) this.#bursts = [this.#bursts[1], at]
    this.#behindMs = Math.min(this.#behindMs, at - (end ?? start ?? -Infinity))
    // The end moves later by as much as the program's clock may be behind, and by a second if it may have been rounded
    // down to whole seconds. But the operation had ended when its line arrived.
    const latest = end === undefined ? at : end + Math.max(0, this.#behindMs) + (end % 1_000 === 0 ? 1_000 : 0)
    const to = Math.max(launchedAt, Math.min(at, Math.ceil(latest)))
    // The start moves earlier by as much as the program's clock may be ahead. If a line needs up to 50 ms (`delayMs`),
    // and one has arrived only 20 ms after its own time, the clock may be 30 ms ahead.
    const earliest =
      start === undefined
        ? Math.min(to, this.#bursts[0]) - ASSUMED_MS
        : Math.floor(start + Math.min(0, this.#behindMs - delayMs))
    return { start: Math.min(to, Math.max(launchedAt, earliest)), end: to }
  }
}
