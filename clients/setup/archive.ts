// Packs the files of a *setup*, which makes shared files such as a genesis once for all nodes, into one JSON document.
// Each node keeps that document in its folder, even through a wipe.
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { SetupError } from './error.ts'

export const ARCHIVE_FILE = '.setup.json'
const MAX_FILES = 10_000
const MAX_MEBIBYTES = 64
const MAX_BYTES = MAX_MEBIBYTES * 1_024 * 1_024
/** An archive may be larger than its files, because of base64 and the paths. */
export const MAX_ARCHIVE_BYTES = 2 * MAX_BYTES

const archiveSchema = z
  .array(
    z.strictObject({
      path: z.string().refine(path => path.split('/').every(part => !['', '.', '..'].includes(part))),
      /** The content is in base64. A folder has none. */
      content: z.string().optional(),
      isProgram: z.boolean(),
    }),
  )
  .max(MAX_FILES)
export type SetupArchive = z.infer<typeof archiveSchema>

/**
 * Returns everything below the folder, with each link replaced by its content.
 * @throws SetupError if there are too many files or bytes
 */
export function pack(folder: string): SetupArchive {
  const tooMuch = new SetupError(
    `the setup made more than ${MAX_FILES} files or ${MAX_MEBIBYTES} MiB`,
    'let it delete what the nodes do not need, or make large files in `exec.prepare`',
  )
  const paths = readdirSync(folder)
  let bytes = 0
  const archive: SetupArchive = []
  for (const path of paths) {
    const entry = statSync(join(folder, path), { throwIfNoEntry: false })
    bytes += entry?.isFile() ? entry.size : 0
    if (paths.length > MAX_FILES || bytes > MAX_BYTES) throw tooMuch
    if (entry?.isFile())
      archive.push({ path, content: readFileSync(join(folder, path), 'base64'), isProgram: (entry.mode & 0o100) > 0 })
    if (!entry?.isDirectory()) continue
    archive.push({ path, isProgram: false })
    for (const name of readdirSync(join(folder, path))) paths.push(`${path}/${name}`)
  }
  return archive
}

/**
 * Parses the text of an archive.
 * @throws SyntaxError or ZodError
 */
export const parseArchive = (text: string): SetupArchive => archiveSchema.parse(JSON.parse(text))

/** Returns the archive in a node's folder; undefined when it has none yet. */
export function readSetupArchive(dataDir: string): SetupArchive | undefined {
  const file = join(dataDir, ARCHIVE_FILE)
  return existsSync(file) ? parseArchive(readFileSync(file, 'utf8')) : undefined
}

/** Writes the archive into a node's folder atomically. */
export function writeSetupArchive(dataDir: string, archive: SetupArchive): void {
  const file = join(dataDir, ARCHIVE_FILE)
  mkdirSync(dataDir, { recursive: true, mode: 0o700 })
  writeFileSync(`${file}.new`, JSON.stringify(archive), { mode: 0o600 })
  renameSync(`${file}.new`, file)
}
