// Splits a record with many operations, because V8 cannot make a string of more than 512 MiB. Pure.

import type { EntryOf } from './entries.ts'
import type { RunRecord } from './record.ts'

const PIECE_OPERATIONS = 1_000

export type WorkloadPiece = EntryOf<'operations' | 'block-reading'>
export type WorkloadLists = Pick<RunRecord, 'operations' | 'blockReadings'>

/** Returns the record without its operations and the results of blocks, and the entries that put them back. */
export function splitRecord({ operations = [], blockReadings = [], ...rest }: RunRecord) {
  const pieces: WorkloadPiece[] = blockReadings.map(reading => ({ kind: 'block-reading', reading }))
  for (let from = 0; from < operations.length; from += PIECE_OPERATIONS)
    pieces.push({ kind: 'operations', operations: operations.slice(from, from + PIECE_OPERATIONS) })
  return { rest, pieces }
}

/** Appends a piece from `splitRecord` to the lists. */
export function addPiece(lists: WorkloadLists, piece: WorkloadPiece): void {
  if (piece.kind === 'operations') {
    lists.operations ??= []
    for (const operation of piece.operations) lists.operations.push(operation)
  } else {
    lists.blockReadings ??= []
    lists.blockReadings.push(piece.reading)
  }
}

/** Yields the text of a record's file: one JSON document, or the lines of a journal if that would be too long. */
export function* recordTexts(record: RunRecord, toDocument: (record: RunRecord) => string): Generator<string> {
  try {
    yield toDocument(record)
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    const { rest, pieces } = splitRecord(record)
    for (const [index, entry] of [{ kind: 'run', record: rest }, ...pieces, { kind: 'end' }].entries())
      yield `${JSON.stringify({ line: index + 1, ...entry })}\n`
  }
}
