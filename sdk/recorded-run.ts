// Reads and writes files with the record of a run. It works in pieces, because such a file may exceed the maximum
// length of a JavaScript string.

import { closeSync, openSync, readSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { HEAD_BYTES, kindOfHead } from '../api/parsing/file-kind.ts'
import { faultTypeOf } from '../chaos/faults/table.ts'
import { isJournal, JournalReader } from '../chaos/journal/lines.ts'
import { MAX_RUN_BYTES, type RunRecord } from '../chaos/journal/record.ts'
import { parseRunRecord } from '../chaos/journal/record-file.ts'
import { recordTexts } from '../chaos/journal/record-pieces.ts'
import { runJson } from '../chaos/report/formats/json.ts'
import { NewerFormatError } from '../foundation/stored-format.ts'
import { UsageError } from './errors.ts'
import { unpackedHead, wrongKindError } from './file-kind.ts'

const PIECE_BYTES = 4 * 1_024 ** 2
/** A gzip file may give as many bytes as the longest journal has. */
const MAX_UNPACKED_BYTES = 4 * MAX_RUN_BYTES
const WANTED = 'the record of a run'
const FIX = 'name the journal of a run, or a file that `trellis chaos run --record` wrote'

/** Returns the recorded run in a file or a pipe, which may be compressed with gzip. @throws UsageError */
export function readRun(file: string): RunRecord {
  using raw = readPieces(file)
  const first = raw.next().value ?? Buffer.alloc(0)
  const isPacked = kindOfHead(first.subarray(0, 2))?.id === 'gzip'
  const head = isPacked ? unpackedHead(first) : first
  if (head.length === 0) throw new UsageError(`${file} is empty`, FIX, 'invalid-input')
  try {
    if (!/^\s*\{/.test(new TextDecoder().decode(head.subarray(0, HEAD_BYTES))))
      throw new UsageError(`${file} is not ${WANTED}`, FIX, 'invalid-input')
    const bytes = isPacked ? inPieces(unpack(file, Buffer.concat([first, ...raw]))) : withFirst(first, raw)
    return parseRun(decode(bytes), file)
  } catch (error) {
    const kind = kindOfHead(head)
    throw kind && kind.id !== 'record' && kind.id !== 'journal' ? wrongKindError(file, kind, WANTED) : error
  }
}

/** Returns the texts of a file that `readRun` reads back. */
export const textsOfRun = (record: RunRecord): Iterable<string> => recordTexts(record, runJson)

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
    throw new UsageError(`${source}: ${(error as Error).message}`, FIX, 'invalid-input')
  }
}

/** Returns how long a run took, from its first phase to its last. */
export function secondsOf(phases: readonly { readonly at: number }[]): number {
  const first = phases[0]
  const last = phases.at(-1)
  return first && last ? (last.at - first.at) / 1_000 : 0
}

function unpack(file: string, packed: Buffer): Buffer {
  try {
    return gunzipSync(packed, { chunkSize: PIECE_BYTES, maxOutputLength: MAX_UNPACKED_BYTES })
  } catch (error) {
    throw new UsageError(`${file} cannot be unpacked: ${(error as Error).message}`, 'copy it again', 'invalid-input')
  }
}

function* inPieces(bytes: Buffer): Generator<Buffer> {
  for (let from = 0; from < bytes.length; from += PIECE_BYTES) yield bytes.subarray(from, from + PIECE_BYTES)
}

function* withFirst(first: Buffer, rest: Iterable<Buffer>): Generator<Buffer> {
  yield first
  yield* rest
}

function* decode(pieces: Iterable<Buffer>): Generator<string> {
  const decoder = new TextDecoder()
  for (const piece of pieces) yield decoder.decode(piece, { stream: true })
}

/** Yields the bytes of a file. All pieces but the last are full, also if a pipe gives only a few bytes at a time. */
function* readPieces(file: string): Generator<Buffer, undefined> {
  let opened: number | undefined
  try {
    opened = openSync(file, 'r')
    for (let hasMore = true; hasMore;) {
      const piece = Buffer.allocUnsafe(PIECE_BYTES)
      let length = 0
      while (hasMore && length < PIECE_BYTES) {
        const bytes = readSync(opened, piece, { offset: length })
        hasMore = bytes > 0
        length += bytes
      }
      yield piece.subarray(0, length)
    }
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
