// Writes an output that is a *stream*: a pipe, a device, an open descriptor or the summary of a GitHub job. A stream is
// never replaced, only appended to. The library loads this file, so it imports only from Node.js.

import { closeSync, fstatSync, openSync, type Stats, statSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { gzipSync } from 'node:zlib'

const DESCRIPTOR = /^\/(dev|proc\/[^/]+)\/fd\/\d+$/

/** Tells whether the file is a stream. `/dev/stdout` is one even if the shell has redirected it to a regular file. */
export function isStream(file: string): boolean {
  const stats = statIfPossible(file)
  if (!stats || stats.isDirectory()) return false
  if (!stats.isFile() || DESCRIPTOR.test(resolve(file)) || ownStreamOf(stats)) return true
  const summary = process.env.GITHUB_STEP_SUMMARY
  return summary !== undefined && isSameFile(stats, statIfPossible(summary))
}

/** Appends the pieces to a stream. @throws the system's error */
export function appendToStream(file: string, pieces: Iterable<string | Uint8Array>): void {
  // Opening the file again would lose its position, and is impossible for a socket.
  const own = ownStreamOf(statSync(file))
  if (own) for (const piece of pieces) process[own].write(piece)
  else writePieces(file, 'a', pieces)
}

/** Opens the file with these flags, and writes the pieces. @throws the system's error */
export function writePieces(file: string, flags: string, pieces: Iterable<string | Uint8Array>, mode?: number): void {
  const opened = openSync(file, flags, mode)
  try {
    for (const piece of pieces) writeFileSync(opened, piece)
  } finally {
    closeSync(opened)
  }
}

/** Compresses the texts if the file's name ends with `.gz`. A gzip file may be a series of members (RFC 1952, 2.2). */
export function* packedFor(file: string, texts: Iterable<string>): Generator<string | Uint8Array> {
  for (const text of texts) yield /\.gz$/i.test(file) ? gzipSync(text) : text
}

/** Returns undefined for a path that does not exist or cannot be reached. */
export function statIfPossible(path: string): Stats | undefined {
  try {
    return statSync(path)
  } catch {
    return undefined
  }
}

const isSameFile = (a: Stats, b: Stats | undefined): boolean => a.dev === b?.dev && a.ino === b.ino

function ownStreamOf(stats: Stats): 'stdout' | 'stderr' | undefined {
  if (isSameFile(stats, fstatSync(1))) return 'stdout'
  return isSameFile(stats, fstatSync(2)) ? 'stderr' : undefined
}
