// Reads and writes files with the record of a run. It works in pieces, because such a file may exceed the maximum
// length of a JavaScript string.

import { closeSync, openSync, readSync, writeFileSync } from 'node:fs'
import { join, parse } from 'node:path'
import { StringDecoder } from 'node:string_decoder'
import { faultTypeOf } from '../chaos/faults/table.ts'
import { isJournal, JournalReader } from '../chaos/journal/lines.ts'
import type { RunRecord } from '../chaos/journal/record.ts'
import { parseRunRecord } from '../chaos/journal/record-file.ts'
import { recordTexts } from '../chaos/journal/record-pieces.ts'
import { runJson } from '../chaos/report/formats/json.ts'
import { NewerFormatError } from '../foundation/stored-format.ts'
import { UsageError } from './errors.ts'

const PIECE_BYTES = 4 * 1_024 ** 2

/** Returns the recorded run in a file. @throws UsageError */
export const readRun = (file: string): RunRecord => parseRun(readPieces(file), file)

/** Writes what `readRun` reads back. @throws the system's error */
export function writeRun(file: string, record: RunRecord): void {
  const opened = openSync(file, 'w')
  try {
    for (const text of recordTexts(record, runJson)) writeFileSync(opened, text)
  } finally {
    closeSync(opened)
  }
}

/** Parses the pieces of a journal or of an exported record. `source` is for messages only. @throws UsageError */
export function parseRun(pieces: Iterable<string>, source: string): RunRecord {
  try {
    let document = ''
    let journal: JournalReader | undefined
    for (const text of pieces) {
      if (document === '' && isJournal(text)) journal ??= new JournalReader({ where: source })
      if (journal) journal.feed(text)
      else document += text
    }
    const record = journal?.finish() ?? parseRunRecord(document, source)
    // The journal's reader does not know the kinds of fault, so an unknown kind is refused here.
    for (const { action } of record.experiment.faults) faultTypeOf(action)
    return record
  } catch (error) {
    if (error instanceof UsageError || error instanceof NewerFormatError) throw error
    const fix = 'name the journal of a run, or a file that `trellis chaos run --record` wrote'
    throw new UsageError(`${source}: ${(error as Error).message}`, fix, 'invalid-input')
  }
}

/** Returns how long a run took, from its first phase to its last. */
export function secondsOf(phases: readonly { readonly at: number }[]): number {
  const first = phases[0]
  const last = phases.at(-1)
  return first && last ? (last.at - first.at) / 1_000 : 0
}

function* readPieces(file: string): Generator<string> {
  let opened: number | undefined
  try {
    opened = openSync(file, 'r')
    const piece = Buffer.allocUnsafe(PIECE_BYTES)
    const decoder = new StringDecoder()
    for (let bytes = readSync(opened, piece); bytes > 0; bytes = readSync(opened, piece))
      yield decoder.write(piece.subarray(0, bytes))
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    if (code === 'ENOENT')
      throw new UsageError(
        `${file} does not exist`,
        '`trellis chaos list` shows the runs that have left a folder',
        'not-found',
      )
    throw new UsageError(`${file} cannot be read: ${message}`, 'check the path and its permissions')
  } finally {
    if (opened !== undefined) closeSync(opened)
  }
}

/** Returns the file of one of several runs: `run.json` of the third run is `run-3.json`. */
export function numberedFile(file: string, number: number): string {
  const { dir, name, ext } = parse(file)
  return join(dir, `${name}-${number}${ext}`)
}
