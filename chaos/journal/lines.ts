// A journal as text: one line of JSON for each entry. Each line has its number, so that a missing one is noticed. Pure.

import { compileLazily } from '../../foundation/compiled-schema.ts'
import { tryParseJson } from '../../foundation/json.ts'
import { entrySchema, type JournalEntry, type JournalSink } from './entries.ts'
import { RecordFold } from './fold.ts'
import { MAX_RUN_BYTES, type RunRecord } from './record.ts'

export const RUNNER_LOST = 'the journal ends before the run did, so its runner was lost or is still running'

const compiledEntry = compileLazily(entrySchema)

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

/** Whether the text is a journal, and not a record as one JSON document. */
export const isJournal = (text: string): boolean => /^\{\s*"line"/.test(text)

/**
 * Returns the record of a journal. If the journal has no end, the record is that of a run that was aborted after its last whole line.
 * @throws Error with the line that is damaged
 */
export function parseJournal(text: string): RunRecord {
  if (text.length > MAX_RUN_BYTES) throw new Error(`the journal has more than ${MAX_RUN_BYTES} characters`)
  let fold: RecordFold | undefined
  for (let line = 1, from = 0; from < text.length; line++) {
    const to = text.indexOf('\n', from) + 1 || text.length
    const value = tryParseJson(text.slice(from, to))
    // The runner was killed while it wrote this line.
    if (value === undefined && text[to - 1] !== '\n') break
    try {
      const entry = parseEntry(value, line)
      if (fold) fold.apply(entry)
      else fold = new RecordFold(entry)
    } catch (error) {
      const fix = line > 1 ? `; \`head -n ${line - 1}\` gives the part that can be judged` : ''
      throw new Error(`line ${line} of the journal is damaged: ${(error as Error).message}${fix}`)
    }
    from = to
  }
  if (!fold) throw new Error('the journal has no entry, because its runner ended before the run began')
  return fold.isEnded ? fold.record : cutOff(fold.record)
}

function parseEntry(value: unknown, expected: number): JournalEntry {
  if (value === undefined) throw new Error('it is not JSON')
  const { data, error } = compiledEntry().safeParse(value)
  if (!data) throw new Error(`${error.issues[0]!.path.join('.') || 'the entry'}: ${error.issues[0]!.message}`)
  const { line } = value as { line?: unknown }
  if (line !== expected) throw new Error(`it was written as line ${line}, so lines were removed or added`)
  return data
}

/** Returns the record of a run that has no end. It is cut off just after the last time that the runner's clock gave. */
export function cutOff(record: RunRecord): RunRecord {
  const { phases, samples, windows, aborted } = record
  const ofFaults = windows.flatMap(({ plannedStart, injectedAt, liftedAt, endedAt, hits = [] }) => [
    ...[plannedStart, injectedAt, liftedAt, endedAt],
    ...hits.map(({ at, until }) => until ?? at),
  ])
  const times = [...ofFaults, ...[...phases, ...samples].map(({ at }) => at)]
  const last = times.reduce((latest: number, at) => Math.max(latest, at ?? 0), 0)
  return { ...record, aborted: aborted ?? RUNNER_LOST, cutOffAt: last + 1 }
}
