// A journal as text: one line of JSON for each entry. Each line has its number, so that a missing one is noticed. Pure.

import type { z } from 'zod'
import { compileLazily } from '../../foundation/json/compiled-schema.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { required } from '../../foundation/required.ts'
import type { StoredData } from '../../foundation/stored-format.ts'
import { entrySchema, type JournalEntry, type JournalSink } from './entries.ts'
import { RecordFold } from './fold.ts'
import { journalFormat } from './formats.ts'
import { MAX_RUN_BYTES, type RunRecord } from './record.ts'

export const RUNNER_LOST = 'the journal ends before the run did, so its runner was lost or is still running'

/** A journal of this length has room for the most operations that a run records, with the results of their blocks. */
const MAX_JOURNAL_CHARS = 4 * MAX_RUN_BYTES

/** Returns a journal that passes the line of each entry to `write`. */
export function journalInto(write: (line: string) => void, redact = (entry: JournalEntry) => entry): JournalSink {
  let line = 0
  return {
    append: entry => {
      const safe = redact(entry)
      write(`${JSON.stringify({ line: ++line, ...safe })}\n`)
      return safe
    },
  }
}

/** Returns whether the text is a journal, and not a record in one JSON document. */
export const isJournal = (text: string): boolean => /^\{\s*"line"/.test(text)

/**
 * Returns the record of a journal. If the journal has no end, the record is that of a run that was aborted after its
 * last whole line.
 * @throws NewerFormatError, or Error with the line that is damaged
 */
export function parseJournal(text: string): RunRecord {
  const reader = new JournalReader()
  reader.feed(text)
  return reader.finish()
}

/** The entries of these kinds hold the observations of the nodes, which make up nearly all of a journal. */
const OBSERVED_KINDS: readonly JournalEntry['kind'][] = [
  'round',
  'recent',
  'members',
  'missing',
  'event',
  'usage',
  'contention',
  'runner-stall',
  'reading',
  'operations',
  'block-reading',
  'answers',
  'drafts',
  'draft-results',
]
/** Matches the lines with observations, also those of another testnet. */
const OBSERVED = new RegExp(
  String.raw`^\{"line":\d+,(?:"kind":"other","testnet":"[^"]+","entry":\{)?"kind":"(${OBSERVED_KINDS.join('|')})"`,
)
/** Matches the lines with the workload's operations and the results of blocks. */
const OF_WORKLOAD = /^\{"line":\d+,"kind":"(operations|block-reading)"/

interface ReaderOptions {
  /** Names the journal if it is refused as that of a newer release. */
  readonly where?: string
  /** Called after each entry has changed the record. */
  readonly onEntry?: ((entry: JournalEntry, record: RunRecord) => void) | undefined
  /** Leaves the samples and events unread. Such a record is small, and cannot be judged. */
  readonly skipsObservations?: boolean
  /**
   * If the lines of the operations and of the results of blocks are longer than this, all of them are dropped. Such a
   * record can prove only the failures that need no workload.
   */
  readonly maxWorkloadChars?: number
}

/** Folds a journal that comes in pieces, which may end anywhere. */
export class JournalReader {
  readonly #options: ReaderOptions
  #fold: RecordFold | undefined
  /** The record of the first entry as it was stored, and its version. Only a journal of an older release has them. */
  #older: { readonly first: StoredData; readonly version: number } | undefined
  #lines = 0
  #chars = 0
  #workloadChars = 0
  #partial = ''

  constructor(options: ReaderOptions = {}) {
    this.#options = options
  }

  /** Reads the lines that this piece completes. @throws Error with the line that is damaged */
  feed(text: string): void {
    this.#chars += text.length
    if (this.#chars > MAX_JOURNAL_CHARS) throw new Error(`the journal has more than ${MAX_JOURNAL_CHARS} characters`)
    let from = 0
    for (let to = text.indexOf('\n'); to >= 0; to = text.indexOf('\n', from)) {
      this.#read(this.#partial + text.slice(from, to))
      this.#partial = ''
      from = to + 1
    }
    this.#partial += text.slice(from)
  }

  /** Returns the record after the last piece, as `parseJournal` does. */
  finish(): RunRecord {
    // A last line that is not JSON is ignored, because the runner was killed while it wrote that line.
    if (tryParseJson(this.#partial) !== undefined) this.feed('\n')
    if (!this.#fold) throw new Error('the journal has no entry, because its runner ended before the run began')
    const { record } = this.#fold
    return this.#fold.isEnded ? record : cutOff(record)
  }

  /** Parses one line and applies its entry to the record, unless the options leave that entry out. */
  #read(text: string): void {
    const line = ++this.#lines
    if (this.#options.skipsObservations && OBSERVED.test(text)) return
    if (this.#fold && OF_WORKLOAD.test(text)) {
      this.#workloadChars += text.length
      // All are dropped, also those already read. With only a part of them, the judge could see that a transaction is
      // missing, but not the operation that excuses it.
      if (this.#workloadChars > (this.#options.maxWorkloadChars ?? Infinity))
        return void Object.assign(this.#fold.record, { operations: [], blockReadings: [] })
    }
    const value = tryParseJson(text)
    if (line === 1) this.#readVersion(value)
    try {
      const entry = parseEntry(this.#upgrade(value), line)
      if (this.#fold) this.#fold.apply(entry)
      else this.#fold = new RecordFold(entry)
      this.#options.onEntry?.(entry, this.#fold.record)
    } catch (error) {
      const fix = line > 1 ? `; \`head -n ${line - 1}\` gives the part that can be judged` : ''
      throw new Error(`line ${line} of the journal is damaged: ${(error as Error).message}${fix}`)
    }
  }

  /** @throws NewerFormatError */
  #readVersion(entry: unknown): void {
    const first = (entry as StoredData | null | undefined)?.record
    const version = journalFormat.versionOf(first, this.#options.where)
    if (first && version < journalFormat.version) this.#older = { first, version }
  }

  #upgrade(entry: unknown): unknown {
    if (!this.#older || !entry) return entry
    return journalFormat.upgrade({ entry, first: this.#older.first }, this.#older.version).entry
  }
}

/**
 * Only the frequent kinds are compiled, and each by itself. The schema of all entries would become one function of
 * several megabytes, and V8 needs gigabytes of memory to optimize that.
 */
const compiledByKind = new Map<unknown, () => z.ZodType<JournalEntry>>(
  entrySchema.options
    .filter(({ shape }) => OBSERVED_KINDS.includes(shape.kind.value))
    .map(schema => [schema.shape.kind.value, compileLazily(schema)]),
)

function parseEntry(value: unknown, expected: number): JournalEntry {
  if (value === undefined) throw new Error('it is not JSON')
  const schema = compiledByKind.get((value as { kind?: unknown } | null)?.kind)?.() ?? entrySchema
  const { data, error } = schema.safeParse(value)
  if (!data) {
    const { path, message } = required(error.issues[0], 'the first problem of the entry')
    throw new Error(`${path.join('.') || 'the entry'}: ${message}`)
  }
  const { line } = value as { line?: unknown }
  if (line !== expected) throw new Error(`it was written as line ${line}, so lines were removed or added`)
  return data
}

/**
 * Returns the record of a run whose journal has no end. The record is cut off just after the last time on the runner's
 * clock.
 */
export function cutOff(record: RunRecord): RunRecord {
  const { phases, samples, windows, aborted } = record
  const ofFaults = windows.flatMap(({ plannedStart, injectedAt, liftedAt, endedAt, hits = [] }) => [
    plannedStart,
    injectedAt,
    liftedAt,
    endedAt,
    ...hits.map(({ at, until }) => until ?? at),
  ])
  const times = [...ofFaults, ...[...phases, ...samples].map(({ at }) => at)]
  const last = times.reduce((latest: number, at) => Math.max(latest, at ?? 0), 0)
  const others = record.others?.map(cutOff)
  return { ...record, ...(others && { others }), aborted: aborted ?? RUNNER_LOST, cutOffAt: last + 1 }
}
