// Reads the input file of a command.
import { isUtf8 } from 'node:buffer'
import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { isManifest } from '../api/parsing/file-kind.ts'
import { MAX_INPUT_CHARS } from '../api/parsing/parse.ts'
import { UsageError } from './errors.ts'
import { kindOfBytes, wrongKindError } from './file-kind.ts'

/** UTF-8 takes at most four bytes a character. */
const MAX_BYTES = MAX_INPUT_CHARS * 4
const PIPE_POLL_MS = 10

/** The texts of pipes by their names. A pipe can be read only once, and a command may need its file twice. */
const piped = new Map<string, string>()

/**
 * Returns the text of a file or a pipe, or of standard input for `-`. It waits for the end of a pipe.
 * @throws UsageError
 */
export function readInput(file: string): string {
  const known = piped.get(file)
  if (known !== undefined) return known
  let fd: number | undefined
  try {
    fd = file === '-' ? 0 : openSync(file, 'r')
    const stat = fstatSync(fd)
    if (stat.isDirectory()) throw new UsageError(`${file} is a folder`, 'name a YAML file in it')
    const text = decode(readAtMost(fd, MAX_BYTES + 1), file === '-' ? 'standard input' : file)
    if (fd === 0 || !stat.isFile()) piped.set(file, text)
    return text
  } catch (error) {
    if (error instanceof UsageError) throw error
    const { code, message } = error as NodeJS.ErrnoException
    if (code === 'ENOENT')
      throw new UsageError(`${file} does not exist`, 'check the path; examples are in examples/', 'not-found')
    throw new UsageError(`${file} cannot be read: ${message}`, 'check the path and its permissions')
  } finally {
    if (fd !== undefined && fd !== 0) closeSync(fd)
  }
}

function readAtMost(fd: number, maxBytes: number): Buffer {
  const buffer = Buffer.allocUnsafe(maxBytes)
  let length = 0
  while (length < maxBytes) {
    try {
      const bytes = readSync(fd, buffer, length, maxBytes - length, null)
      if (bytes === 0) break
      length += bytes
    } catch (error) {
      // Node.js makes standard input non-blocking, so an empty pipe gives this error until its writer goes on.
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PIPE_POLL_MS)
    }
  }
  return buffer.subarray(0, length)
}

/** @throws UsageError, which names the kind of the file, if it is too large or no text */
function decode(bytes: Buffer, name: string): string {
  if (bytes.length <= MAX_BYTES && isUtf8(bytes)) return new TextDecoder().decode(bytes)
  const kind = kindOfBytes(bytes)
  if (kind && !isManifest(kind))
    throw wrongKindError(name, kind, kind.id === 'utf-16' ? 'UTF-8 text' : 'a document for Trellis')
  if (bytes.length <= MAX_BYTES) throw new UsageError(`${name} is not UTF-8 text`, 'save it as UTF-8')
  throw new UsageError(
    `${name} has more than ${MAX_BYTES} bytes`,
    `a file may have at most ${MAX_INPUT_CHARS} characters`,
  )
}
