// The *mark* of the folder of a run or a suite is a hidden file that says what Trellis has written there, and which
// process is still writing. It proves that a folder is Trellis' own and unchanged, and shows that a run was killed.

import { hash } from 'node:crypto'
import { lstatSync, readdirSync, readFileSync, type Stats } from 'node:fs'
import { basename, join } from 'node:path'
import { z } from 'zod'
import { StoredFormat } from '../../foundation/stored-format.ts'
import { thisMachine } from '../../local/state/ledger.ts'
import { identityOf, isAlive } from '../../local/state/process-identity.ts'
import { replaceFile } from '../output-file.ts'
import { statIfPossible } from '../output-stream.ts'

const MARK_FILE = '.trellis-files.json'
/** The process of another machine cannot be seen. It counts as ended this long after its last write. */
const WRITING_MS = 3_600_000

const markFormat = new StoredFormat({ name: 'mark of a folder' })
const markSchema = z.object({
  /** The name that Trellis gave the folder. */
  name: z.string(),
  /** The fingerprint of each file, by its path in the folder. */
  files: z.record(z.string(), z.string()),
  /** This process has not finished the folder. Only it may have changed the file `growing`. */
  writer: z
    .object({ machine: z.string(), pid: z.int(), identity: z.string(), growing: z.string().optional() })
    .optional(),
})
type Mark = z.infer<typeof markSchema>

/** Returns a text that changes when a file is written to. Git and rsync rely on the same two values. */
export const fingerprintOf = ({ size, mtimeMs }: Stats): string => `${size} ${mtimeMs}`

/** The name of the machine is hashed, because people share these folders. */
const machineId = (): string => hash('sha256', thisMachine()).slice(0, 16)

/**
 * Marks the files below the names `own` as Trellis' work, as they are now. With `writing`, this process goes on writing
 * the folder.
 * @throws the system's error
 */
export function markFolder(folder: string, own: readonly string[], writing?: { readonly growing?: string }): void {
  const files = filesIn(folder).filter(([path]) => own.some(name => `${path}/`.startsWith(`${name}/`)))
  const writer = writing && {
    machine: machineId(),
    pid: process.pid,
    identity: identityOf(process.pid) ?? '',
    ...writing,
  }
  const mark: Mark = {
    name: basename(folder),
    files: Object.fromEntries(files.map(([path, stats]) => [path, fingerprintOf(stats)])),
    writer,
  }
  replaceFile(join(folder, MARK_FILE), [JSON.stringify(markFormat.stamp(mark))])
}

/** Tells whether a live process is writing the folder. */
export function isBeingWritten(folder: string, now = Date.now()): boolean {
  const writer = readMark(folder)?.writer
  if (!writer) return false
  if (writer.machine === machineId()) return isAlive(writer)
  return [MARK_FILE, writer.growing ?? MARK_FILE].some(
    file => now - (statIfPossible(join(folder, file))?.mtimeMs ?? 0) < WRITING_MS,
  )
}

/**
 * Returns the bytes of a folder that has the name and exactly the files which Trellis gave it. Returns undefined for any
 * other folder, also for one of a release that wrote no mark.
 */
export function sizeIfUnchanged(folder: string): number | undefined {
  try {
    const mark = readMark(folder)
    if (mark?.name !== basename(folder) || !lstatSync(folder).isDirectory()) return undefined
    const missing = new Set(Object.keys(mark.files))
    let bytes = 0
    for (const [path, stats] of filesIn(folder)) {
      // The rounds of a soak test are folders with marks of their own.
      const size = stats.isDirectory() ? sizeIfUnchanged(join(folder, path)) : stats.size
      const isKnown = stats.isDirectory() || path === mark.writer?.growing || mark.files[path] === fingerprintOf(stats)
      if (size === undefined || !isKnown) return undefined
      missing.delete(path)
      bytes += size
    }
    return missing.size === 0 ? bytes : undefined
  } catch {
    // Another process is deleting the folder, or this user may not read it.
    return undefined
  }
}

function readMark(folder: string): Mark | undefined {
  try {
    return markSchema.parse(markFormat.open(JSON.parse(readFileSync(join(folder, MARK_FILE), 'utf8'))))
  } catch {
    // Without a mark that this release understands, the folder stays as it is.
    return undefined
  }
}

/** Lists all files but the mark. A subfolder with a mark of its own is one entry. It follows no symbolic link. */
function filesIn(folder: string, below = ''): [string, Stats][] {
  return readdirSync(join(folder, below)).flatMap((name): [string, Stats][] => {
    const path = join(below, name)
    const stats = lstatSync(join(folder, path), { throwIfNoEntry: false })
    if (!stats || path === MARK_FILE) return []
    const isPlainFolder = stats.isDirectory() && !statIfPossible(join(folder, path, MARK_FILE))
    return isPlainFolder ? filesIn(folder, path) : [[path, stats]]
  })
}
