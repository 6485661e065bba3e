// Reads the tracer's *shadows*. While the tracer watches a node's writes, it keeps a shadow of each file with unsynced
// changes, which records what a real disk would have of that file. native/faults/shadow.c defines the format. The
// tracer also leaves small *notes*, which are files about the watch itself, such as since when it runs.

import {
  type BigIntStats,
  closeSync,
  existsSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { join } from 'node:path'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'
import type { LostData } from '../../api/control/host-faults.ts'
import type { Rng } from '../../foundation/math/random.ts'
import { required } from '../../foundation/required.ts'
import { chooseTornSize, tearPage } from './crash-model.ts'

const PAGE_BYTES = 4_096
const HEADER_BYTES = 4 * 8
const UNSAVED = 0
const SAVED = 1
/**
 * A mapped file may have a terabyte of holes. Beyond this many pages, what was written is dropped without
 * being counted.
 */
const COUNTED_PAGES = 16_384
/** This note exists from a power loss until the watch continues. */
const SETTLED = 'settled'
/** The notes that stay true when nothing is unsynced. */
const LASTING = /^(since|settled|written|outside-\d+)$/
/**
 * Matches the files that are not a client's data: those of the kernel, the logs of the system, the caches that Python,
 * Java and Node.js write by themselves, shared libraries, and pid and lock files.
 */
export const NOT_CLIENT_DATA =
  /^\/(proc|sys|var\/log)\/|\/(__pycache__|hsperfdata_[^/]*|v\d+\.\d+\.\d+-\w+-\w{8}(-\d+)?)\/|\.(so|pid|lock)$/

/** Returns the folder of the shadows and notes. It exists only while the node's writes are watched. */
export const watchFolderOf = (dataDir: string): string => join(dataDir, HOST_FOLDER, 'unsynced')
const unwatchedNoteOf = (dataDir: string): string => join(dataDir, HOST_FOLDER, 'ran-unwatched')
export const hasRunUnwatched = (dataDir: string): boolean => existsSync(unwatchedNoteOf(dataDir))

/** Makes all that a stopped node has in its folder count as synced. */
export function forgetUnsynced(dataDir: string): void {
  const folder = watchFolderOf(dataDir)
  if (existsSync(folder))
    for (const name of readdirSync(folder)) if (!LASTING.test(name)) rmSync(join(folder, name), { recursive: true })
}

/**
 * Removes the watch, whose records become wrong as soon as an untraced process writes. It also notes permanently that
 * the node has run unwatched.
 */
export function forgetWatch(dataDir: string): void {
  if (existsSync(watchFolderOf(dataDir))) rmSync(watchFolderOf(dataDir), { recursive: true })
  try {
    mkdirSync(join(dataDir, HOST_FOLDER), { recursive: true, mode: 0o700 })
    writeFileSync(unwatchedNoteOf(dataDir), '')
  } catch {
    // If the folder is not writable, the node itself reports that.
  }
}

/**
 * Returns what the tracer has noted about its watch, or undefined if there is no watch. If the tracer has not noted the
 * start of the watch yet, `watchedSince` is `now`.
 */
export function readWatch(dataDir: string, now: number): Omit<LostData, 'bytes' | 'files'> | undefined {
  const folder = watchFolderOf(dataDir)
  if (!existsSync(folder)) return undefined
  const names = readdirSync(folder)
  const read = (name: string) => (names.includes(name) ? readFileSync(join(folder, name), 'utf8') : undefined)
  const [since, blind, written] = ['since', 'blind', 'written'].map(read)
  const outside = names.filter(name => name.startsWith('outside-')).map(read)
  const wroteOutside = outside.find(path => path && !NOT_CLIENT_DATA.test(path))
  return {
    watchedSince: Number(since || now),
    ...(hasRunUnwatched(dataDir) && { ranUnwatched: true }),
    ...(blind !== undefined && { blind }),
    ...(written === undefined && { wroteNothing: true }),
    ...(wroteOutside && { wroteOutside }),
  }
}

/** Notes that a power loss has left nothing unsynced. */
export function settleWatch(dataDir: string): void {
  forgetUnsynced(dataDir)
  writeFileSync(join(watchFolderOf(dataDir), SETTLED), '')
}

/** Whether the node has lost power, and has not been watched since. */
export const hasSettled = (dataDir: string): boolean => existsSync(join(watchFolderOf(dataDir), SETTLED))

interface Shadow {
  /** The path of the file with the saved pages. */
  readonly image: string
  /** The size of the file at its last sync. */
  readonly size: number
  /** The smallest size that the file has had since its last sync. */
  readonly shortest: number
  readonly isMapped: boolean
  /** One byte for each page. SAVED means that `image` has the page's old content. */
  readonly marks: Uint8Array
}

/** Returns the shadow of the file; undefined when it has no unsynced change. */
export function shadowOf(dataDir: string, stats: BigIntStats): Shadow | undefined {
  const { dev, ino, birthtimeMs } = stats
  const path = join(watchFolderOf(dataDir), `${dev}-${ino}`)
  const index = existsSync(path) ? readFileSync(path) : undefined
  if (!index || index.length < HEADER_BYTES) return undefined
  const openedAt = index.readDoubleLE(0)
  const size = index.readDoubleLE(8)
  const isMapped = index.readDoubleLE(16) === 1
  // A file that is younger than the shadow has only reused the inode of a deleted one.
  if (size < 0 || birthtimeMs > openedAt) return undefined
  const marks = index.subarray(HEADER_BYTES, HEADER_BYTES + Math.ceil(size / PAGE_BYTES))
  const shortest = Math.min(index.readDoubleLE(24), Number(stats.size))
  return { image: `${path}.pages`, size, shortest, isMapped, marks }
}

/**
 * Gives the open file the content that it has on the disk, which with `rng` includes some unsynced sectors. Returns
 * the number of written bytes that this drops.
 */
export function writeBack(file: number, stats: BigIntStats, shadow: Shadow, rng?: Rng): number {
  const { image, shortest, isMapped, marks } = shadow
  const { size, newFrom } = rng
    ? chooseTornSize(shadow.size, shortest, Number(stats.size), rng)
    : { size: shadow.size, newFrom: shadow.size }
  const saved = marks.includes(SAVED) ? openSync(image, 'r') : undefined
  try {
    // The allocated blocks bound the time for a file that has grown by a hole.
    let dropped = countAppended(file, size, Math.min(Number(stats.size), size + 512 * Number(stats.blocks)))
    const compared = isMapped ? Math.min(COUNTED_PAGES, Math.ceil(newFrom / PAGE_BYTES)) : 0
    const pages = Math.min(Math.max(marks.length, compared), Math.ceil(newFrom / PAGE_BYTES))
    // The pages of a mapped file that were not saved are zeros on the disk.
    if (isMapped && compared * PAGE_BYTES < newFrom) ftruncateSync(file, compared * PAGE_BYTES)
    for (let page = 0; page < pages; page++) {
      const position = page * PAGE_BYTES
      if (page >= compared && marks[page] === UNSAVED) continue
      const old = Buffer.alloc(Math.min(PAGE_BYTES, newFrom - position))
      if (marks[page] === SAVED) readSync(required(saved, 'the saved pages'), old, { position })
      const buffer = Buffer.alloc(old.length)
      const present = buffer.subarray(0, readSync(file, buffer, { position }))
      const content = rng && position + old.length <= shortest ? tearPage(old, present, rng) : old
      if (content.equals(present)) continue
      dropped += present.reduce((count, byte, at) => count + Number(byte !== content[at]), 0)
      writeSync(file, content, 0, content.length, position)
    }
    ftruncateSync(file, size)
    return dropped
  } finally {
    if (saved !== undefined) closeSync(saved)
  }
}

/** Counts the appended bytes. Pages of zeros do not count, because a client may have allocated them without writing. */
function countAppended(file: number, from: number, to: number): number {
  const buffer = Buffer.alloc(PAGE_BYTES)
  const zeros = Buffer.alloc(PAGE_BYTES)
  let count = 0
  for (let position = from; position < to; position += PAGE_BYTES) {
    const length = readSync(file, buffer, { position })
    if (buffer.compare(zeros, 0, length, 0, length) !== 0) count += length
  }
  return count
}
