// Reads and follows log files, which another process may rotate at any moment (runtime/observe/log-rotation.ts).

import { existsSync } from 'node:fs'
import { pause } from '../../foundation/async/pause.ts'
import {
  BEGINNING_BYTES,
  beginsWith,
  firstBytesOf,
  logCopies,
  readAt,
  sizeOf,
} from '../../runtime/observe/log-rotation.ts'

const POLL_MS = 200
/** A longer line is split. */
const MAX_LINE_BYTES = 1024 * 1024

/** A place in a log. `head` tells whether it is still in the file itself, or by now in the older copy. */
export interface LogPlace {
  readonly path: string
  readonly offset: number
  readonly head: Buffer
}

/** Consecutive lines of a log. `isAfterGap` says that lines before them are lost. */
export interface LogPiece {
  readonly text: string
  readonly isAfterGap: boolean
}

/** Returns the present end of a log. */
export function endOfLog(path: string): LogPlace {
  const head = firstBytesOf(path)
  const place = { path, offset: head.length > 0 ? sizeOf(path) : 0, head }
  return beginsWith(path, head) ? place : endOfLog(path)
}

const readFrom = (file: string, offset = 0): Buffer => readAt(file, offset, Math.max(0, sizeOf(file) - offset))

/** Returns all that rotation has kept of a log up to a place: its beginning, the older copy and the file itself. */
export function readLogUpTo(end: LogPlace): LogPiece[] {
  const { beginning, older } = logCopies(end.path)
  const current = readAt(end.path, 0, end.offset)
  const earlier = readFrom(older)
  // Once a rotation has begun, the older copy has the lines of the file, and no longer those before them.
  const isCopied = end.head.length > 0 && beginsWith(older, end.head)
  const isTruncated = !beginsWith(end.path, end.head)
  const parts = isTruncated ? [readAt(older, 0, isCopied ? end.offset : 0)] : [...(isCopied ? [] : [earlier]), current]
  const text = Buffer.concat(parts).toString()
  if (!existsSync(beginning)) return [{ text, isAfterGap: false }]
  const first = readAt(beginning, 0, BEGINNING_BYTES)
  return [
    { text: first.toString('utf8', 0, first.lastIndexOf('\n') + 1), isAfterGap: false },
    { text, isAfterGap: true },
  ]
}

/** Calls `onRound` with the whole lines that each file has gained after its `end`, until the signal aborts. */
export async function followLogs<File extends { readonly end: LogPlace }>(
  files: readonly File[],
  signal: AbortSignal,
  onRound: (added: readonly (LogPiece & { readonly file: File })[]) => void,
): Promise<void> {
  const followers = files.map(file => ({ file, follower: new LogFollower(file.end) }))
  while (!signal.aborted) {
    onRound(followers.map(({ file, follower }) => ({ file, ...follower.read() })))
    await pause(POLL_MS, signal)
  }
}

export class LogFollower {
  #place: LogPlace
  #olderHead: Buffer
  /** This is the start of a line that has no end yet. */
  #unfinished: Buffer = Buffer.alloc(0)

  constructor(place: LogPlace) {
    this.#place = place
    this.#olderHead = firstBytesOf(logCopies(place.path).older)
  }

  /** Returns the lines that are new since the last call. */
  read(): LogPiece {
    const { bytes, isAfterGap } = this.#readBytes()
    const all = isAfterGap ? bytes : Buffer.concat([this.#unfinished, bytes])
    const length = all.lastIndexOf('\n') + 1 || (all.length >= MAX_LINE_BYTES ? all.length : 0)
    this.#unfinished = all.subarray(length)
    return { text: all.toString('utf8', 0, length), isAfterGap }
  }

  #readBytes(): { bytes: Buffer; isAfterGap: boolean } {
    const { path, offset, head } = this.#place
    const { older } = logCopies(path)
    if (head.length === 0) {
      // The file was empty, so only a change of the older copy shows that it was rotated meanwhile.
      const olderHead = this.#olderHead
      this.#beginAgain()
      if (!this.#olderHead.equals(olderHead)) return { bytes: Buffer.alloc(0), isAfterGap: true }
      return this.#place.head.length > 0 ? this.#readBytes() : { bytes: Buffer.alloc(0), isAfterGap: false }
    }
    const bytes = readFrom(path, offset)
    if (beginsWith(path, head)) {
      this.#place = { path, head, offset: offset + bytes.length }
      return { bytes, isAfterGap: false }
    }
    // The rest is in the older copy, unless the next rotation has begun.
    this.#beginAgain()
    const rest = readFrom(older, offset)
    return beginsWith(older, head) ? { bytes: rest, isAfterGap: false } : { bytes: Buffer.alloc(0), isAfterGap: true }
  }

  #beginAgain(): void {
    const { path } = this.#place
    this.#place = { path, offset: 0, head: firstBytesOf(path) }
    this.#olderHead = firstBytesOf(logCopies(path).older)
  }
}
