// Writes the files that the user has asked for (ADR 15). An output replaces only an empty file, or an earlier output of
// its own kind that the command does not read.

import {
  accessSync,
  chmodSync,
  constants,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  renameSync,
  writeFileSync,
} from 'node:fs'
import { basename, dirname, join, parse, resolve } from 'node:path'
import { readAt, sizeOf } from '../local/state/log-file.ts'
import { draftOf } from '../local/state/temporary.ts'
import { UsageError } from './errors.ts'
import { type OutputKind, outputKinds, recognizeOutput } from './output-kinds.ts'
import { appendToStream, isStream, packedFor, statIfPossible, writePieces } from './output-stream.ts'

const PIECE_BYTES = 4 * 1_024 ** 2

export interface Output {
  /** Messages call the output by this name, such as `--report`. */
  readonly option: string
  readonly kind: OutputKind
  readonly file: string
}

/**
 * Checks the outputs of a command before it does its work, and changes nothing. `inputs` are the files that it reads.
 * @throws UsageError
 */
export function checkOutputs(outputs: readonly Output[], inputs: readonly (string | undefined)[] = []): void {
  const read = new Set(inputs.flatMap(file => (file ? identityOfFile(file) : [])))
  const written = new Map<string, Output>()
  for (const output of outputs) {
    const { option, file } = output
    if (isStream(file)) continue
    const identity = identityOfFile(file)
    if (read.has(identity))
      throw new UsageError(`${option} would overwrite ${file}, which is an input`, 'name another file')
    const other = written.get(identity)
    if (other) throw new UsageError(`${other.option} and ${option} both name ${file}`, 'give each its own file')
    written.set(identity, output)
    assertReplaceable(output)
    attempt(file, () => accessSync(statIfPossible(file) ? file : `${dirname(targetOf(file))}/`, constants.W_OK))
  }
}

/**
 * Writes an output. It checks the file again, because another may have taken its place during a run. A record is
 * compressed if its name ends with `.gz`.
 * @throws UsageError
 */
export function writeOutput(output: Output, content: string | Iterable<string>): void {
  const { kind, file } = output
  const texts = typeof content === 'string' ? [content] : content
  const pieces = kind === 'record' ? packedFor(file, texts) : texts
  if (isStream(file)) {
    attempt(file, () => appendToStream(file, pieces))
    return
  }
  assertReplaceable(output)
  attempt(file, () => replaceFile(targetOf(file), pieces))
}

/**
 * Writes a regular file, so that a process that is killed leaves either the earlier content or the new one.
 * @throws the system's error
 */
export function replaceFile(file: string, pieces: Iterable<string | Uint8Array>): void {
  const earlier = statIfPossible(file)
  // A file may be writable in a folder that is not.
  if (earlier && !isWritable(dirname(file))) {
    writePieces(file, 'w', pieces)
    return
  }
  using draft = draftOf(file)
  writePieces(draft.path, 'wx', pieces, earlier?.mode)
  if (earlier) chmodSync(draft.path, earlier.mode)
  try {
    renameSync(draft.path, file)
  } catch (error) {
    // No rename replaces a file that is mounted into a container, or that of another user in /tmp.
    if (!['EBUSY', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error
    writeFileSync(file, readFileSync(draft.path))
  }
}

/** Appends a file of any size to a stream. @throws UsageError */
export function copyToStream(file: string, stream: string): void {
  function* pieces(): Generator<Uint8Array> {
    for (let from = 0; from < sizeOf(file); from += PIECE_BYTES) yield readAt(file, from, PIECE_BYTES)
  }
  attempt(stream, () => appendToStream(stream, pieces()))
}

/** Creates the missing folders above a file. @throws UsageError */
export const createFolderOf = (file: string): void => attempt(file, () => mkdirSync(dirname(file), { recursive: true }))

/** Creates a folder that only this user can enter. An empty one may exist already. @throws UsageError */
export function createOutputFolder(option: string, folder: string): void {
  const stats = statIfPossible(folder)
  if (!stats) attempt(folder, () => mkdirSync(folder, { mode: 0o700 }))
  else if (!stats.isDirectory() || readdirSync(folder).length > 0)
    throw new UsageError(`${folder} already exists`, `name another folder with ${option}, or remove it`)
}

/**
 * Returns the file of one of several runs: `run.json` of the third run is `run-3.json`, and `run.json.gz` is
 * `run-3.json.gz`. A device, such as `/dev/stdout`, gets all runs.
 */
export function numberedFile(file: string, number: number): string {
  if (/^\/(dev|proc)\//.test(file) && isStream(file)) return file
  const packing = /\.gz$/i.exec(file)?.[0] ?? ''
  const { dir, name, ext } = parse(file.slice(0, file.length - packing.length))
  return join(dir, `${name}-${number}${ext}${packing}`)
}

function assertReplaceable({ option, kind: wanted, file }: Output): void {
  const stats = statIfPossible(file)
  if (stats?.isDirectory() || file.endsWith('/') || file === '')
    throw new UsageError(`${option} needs a file, but ${file || 'the empty name'} is a folder`, 'name a file in it')
  if (!stats?.size) return
  const { isOne, kind } = recognizeOutput(file, wanted)
  if (isOne) return
  throw new UsageError(
    `${option} would overwrite ${file}${kind ? `, which is ${kind.name}` : ''}, and replaces only ${outputKinds[wanted].name} that Trellis wrote`,
    'name another file, or delete that one',
  )
}

/** Returns the same text for all names of a file, also if it does not exist yet. */
function identityOfFile(file: string): string {
  const stats = statIfPossible(file)
  return stats ? `${stats.dev}:${stats.ino}` : targetOf(file)
}

/** Linux follows at most this many symbolic links (path_resolution(7)). */
const MAX_LINKS = 40

/** Follows symbolic links, also to a file that does not exist yet. */
function targetOf(file: string): string {
  let path = file
  try {
    for (let links = 0; links < MAX_LINKS; links++) {
      path = join(realpathSync.native(dirname(path)), basename(path))
      path = resolve(dirname(path), readlinkSync(path))
    }
  } catch {
    // The path is no link, or its folder is missing.
  }
  return resolve(path)
}

function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK)
    return true
  } catch {
    return false
  }
}

/** Calls `write`, and explains its failure with a fix. @throws UsageError */
function attempt(file: string, write: () => void): void {
  try {
    write()
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    const isFull = code === 'ENOSPC' || code === 'EDQUOT'
    throw new UsageError(
      `${file} cannot be written: ${message}`,
      isFull ? 'free some space' : 'name a file in a folder that exists, and that you may write to',
    )
  }
}
