// Recognizes the kind of a file on disk, and words the refusal of a file of the wrong kind.
import { closeSync, openSync, readSync, statSync } from 'node:fs'
import { constants, gunzipSync } from 'node:zlib'
import { type FileKind, HEAD_BYTES, kindOfHead } from '../api/parsing/file-kind.ts'
import { UsageError } from './errors.ts'

/** This much of a gzip file is unpacked. It gives at most about a thousand times as many bytes. */
const PACKED_HEAD_BYTES = 8 * 1_024

/**
 * Returns the kind of a regular file, or undefined if it is unknown or cannot be read. It never opens a pipe or a
 * device.
 */
export function kindOfFile(file: string): FileKind | undefined {
  let opened: number | undefined
  try {
    if (!statSync(file).isFile()) return undefined
    opened = openSync(file, 'r')
    const head = Buffer.allocUnsafe(HEAD_BYTES)
    return kindOfBytes(head.subarray(0, readSync(opened, head)))
  } catch {
    return undefined
  } finally {
    if (opened !== undefined) closeSync(opened)
  }
}

/** Like `kindOfHead`, but it also recognizes a saved testnet, a record and a journal inside a gzip file. */
export function kindOfBytes(head: Uint8Array): FileKind | undefined {
  const outer = kindOfHead(head)
  if (outer?.id !== 'gzip') return outer
  const inner = kindOfHead(unpackedHead(head))
  return inner && ['saved', 'record', 'journal', 'archive'].includes(inner.id) ? inner : outer
}

/** Returns the first bytes of what a gzip file contains. Any other bytes are returned as they are. */
export function unpackedHead(head: Uint8Array): Uint8Array {
  try {
    return gunzipSync(head.subarray(0, PACKED_HEAD_BYTES), { finishFlush: constants.Z_SYNC_FLUSH })
  } catch {
    return head
  }
}

/** Returns the refusal of a file that is not what the command takes. `wanted` has its article: `a Testnet`. */
export const wrongKindError = (file: string, kind: FileKind, wanted: string): UsageError =>
  new UsageError(`${file} is ${kind.name}, not ${wanted}`, kind.use ?? `name ${wanted}`, 'invalid-input')
