// Reads the folder in which the tracer keeps what the disk has of each file with unsynced changes. native/shadow.c defines its files.
import { randomInt } from 'node:crypto'
import {
  type BigIntStats,
  closeSync,
  existsSync,
  ftruncateSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  writeSync,
} from 'node:fs'
import { join } from 'node:path'
import { HOST_FOLDER, type LostData } from '../../api/host-faults.ts'

const PAGE_BYTES = 4_096
const HEADER_BYTES = 3 * 8
const [UNSAVED, SAVED] = [0, 1]
/** A mapped file may have a terabyte of holes. Beyond this many pages, what was written into a hole is dropped without being counted. */
const COUNTED_PAGES = 16_384
/** The note of when the watch began has this name once a power loss has left nothing unsynced. */
const SETTLED = 'settled'
/** The notes that the watch of the next process continues. */
const LASTING = [SETTLED, 'written', 'outside']

/** The folder exists while the node is watched. */
const folderOf = (dataDir: string): string => join(dataDir, HOST_FOLDER, 'unsynced')

/** Deletes the shadows, which become wrong as soon as an untraced process writes. */
export function forgetUnsynced(dataDir: string): void {
  const folder = folderOf(dataDir)
  if (existsSync(folder))
    for (const name of readdirSync(folder)) if (!LASTING.includes(name)) rmSync(join(folder, name))
}

/** Removes the watch, for a process that does not continue that of the one before it. */
export const forgetWatch = (dataDir: string): void => rmSync(folderOf(dataDir), { recursive: true, force: true })

/** Returns what the tracer has noted about its watch; undefined without one. `now` counts for a process whose watch has not begun yet. */
export function readWatch(dataDir: string, now: number): Omit<LostData, 'bytes' | 'files'> | undefined {
  const folder = folderOf(dataDir)
  if (!existsSync(folder)) return undefined
  const [since, blind, settled, written, outside] = ['since', 'blind', ...LASTING].map(name =>
    existsSync(join(folder, name)) ? readFileSync(join(folder, name), 'utf8') : undefined,
  )
  return {
    watchedSince: Number(since || settled || now),
    ...(blind !== undefined && { blind }),
    ...(written === undefined && { wroteNothing: true }),
    ...(outside && { syncedOutside: outside }),
  }
}

/** Notes that all shadows were written back, so that the next process continues the watch without a gap. */
export function settleWatch(dataDir: string): void {
  const since = join(folderOf(dataDir), 'since')
  if (existsSync(since)) renameSync(since, join(folderOf(dataDir), SETTLED))
  forgetUnsynced(dataDir)
}

/** Whether the node has lost power, and has not been watched since. */
export const hasSettled = (dataDir: string): boolean => existsSync(join(folderOf(dataDir), SETTLED))

interface Shadow {
  readonly image: string
  readonly size: number
  readonly isMapped: boolean
  readonly marks: Uint8Array
}

/** Returns the shadow of the file; undefined when it has no unsynced change. */
export function shadowOf(dataDir: string, { dev, ino, birthtimeMs }: BigIntStats): Shadow | undefined {
  const path = join(folderOf(dataDir), `${dev}-${ino}`)
  const index = existsSync(path) ? readFileSync(path) : undefined
  if (!index || index.length < HEADER_BYTES) return undefined
  const [openedAt, size, isMapped] = [index.readDoubleLE(0), index.readDoubleLE(8), index.readDoubleLE(16) === 1]
  // A younger file has only got the inode of the one with the shadow.
  if (size < 0 || birthtimeMs > openedAt) return undefined
  const marks = index.subarray(HEADER_BYTES, HEADER_BYTES + Math.ceil(size / PAGE_BYTES))
  return { image: `${path}.pages`, size, isMapped, marks }
}

/** Returns the shadow as if a part of what was appended had reached the disk. A file with other changes is not torn. */
export function torn(shadow: Shadow, stats: BigIntStats): Shadow {
  const appended = Number(stats.size) - shadow.size
  if (appended < 2 || shadow.isMapped || shadow.marks.some(mark => mark !== UNSAVED)) return shadow
  return { ...shadow, size: shadow.size + randomInt(1, appended) }
}

/** Gives the open file the content that it has on the disk. Returns the number of written bytes that this drops. */
export function writeBack(file: number, stats: BigIntStats, { image, size, isMapped, marks }: Shadow): number {
  const saved = marks.includes(SAVED) ? openSync(image, 'r') : undefined
  const onDisk = (page: number): Buffer => {
    const content = Buffer.alloc(Math.min(PAGE_BYTES, size - page * PAGE_BYTES))
    if (marks[page] === SAVED) readSync(saved!, content, { position: page * PAGE_BYTES })
    return content
  }
  const isMarked = (page: number): boolean => (marks[page] ?? UNSAVED) !== UNSAVED
  try {
    // The allocated blocks bound the time for a file that has grown by a hole.
    let dropped = countAppended(file, size, Math.min(Number(stats.size), size + 512 * Number(stats.blocks)))
    const counted = isMapped ? Math.min(COUNTED_PAGES, Math.ceil(size / PAGE_BYTES)) : 0
    for (let page = 0; page < Math.max(marks.length, counted); page++)
      if (page < counted || isMarked(page)) dropped += countChanges(file, page * PAGE_BYTES, onDisk(page))
    // The other pages of a mapped file are zeros on the disk.
    if (isMapped) ftruncateSync(file, 0)
    ftruncateSync(file, size)
    for (let page = 0; page < marks.length; page++) {
      const content = isMarked(page) && onDisk(page)
      if (content) writeSync(file, content, 0, content.length, page * PAGE_BYTES)
    }
    return dropped
  } finally {
    if (saved !== undefined) closeSync(saved)
  }
}

/** Pages of zeros do not count, because a client may have allocated them without writing. */
function countAppended(file: number, from: number, to: number): number {
  const [buffer, zeros] = [Buffer.alloc(PAGE_BYTES), Buffer.alloc(PAGE_BYTES)]
  let count = 0
  for (let position = from; position < to; position += PAGE_BYTES) {
    const length = readSync(file, buffer, { position })
    if (buffer.compare(zeros, 0, length, 0, length) !== 0) count += length
  }
  return count
}

function countChanges(file: number, position: number, old: Buffer): number {
  const buffer = Buffer.alloc(old.length)
  const content = buffer.subarray(0, readSync(file, buffer, { position }))
  return content.equals(old) ? 0 : content.reduce((count, byte, at) => count + Number(byte !== old[at]), 0)
}
