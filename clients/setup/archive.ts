// The files of a setup as one document, which each node keeps in its folder, also through a wipe.
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { SetupError } from './error.ts'

export const ARCHIVE_FILE = '.setup.json'
const MAX_FILES = 10_000
const MAX_MEBIBYTES = 64
const MAX_BYTES = MAX_MEBIBYTES * 1_024 * 1_024
/** The size of an archive, which includes base64 and the paths. */
export const MAX_ARCHIVE_BYTES = 2 * MAX_BYTES

const archiveSchema = z
  .array(
    z.strictObject({
      path: z.string().refine(path => path.split('/').every(part => !['', '.', '..'].includes(part))),
      /** The content in base64; absent for a folder. */
      content: z.string().optional(),
      isProgram: z.boolean(),
    }),
  )
  .max(MAX_FILES)
export type SetupArchive = z.infer<typeof archiveSchema>

/** Returns all that is below the folder, with the content of each link in its place. @throws SetupError when it is too much */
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

/** @throws SyntaxError or ZodError */
export const parseArchive = (text: string): SetupArchive => archiveSchema.parse(JSON.parse(text))

/** Returns the archive in a node's folder; undefined when it has none yet. */
export function readSetupArchive(dataDir: string): SetupArchive | undefined {
  const file = join(dataDir, ARCHIVE_FILE)
  return existsSync(file) ? parseArchive(readFileSync(file, 'utf8')) : undefined
}

/** Writes it into a node's folder, whole or not at all. */
export function writeSetupArchive(dataDir: string, archive: SetupArchive): void {
  const file = join(dataDir, ARCHIVE_FILE)
  mkdirSync(dataDir, { recursive: true, mode: 0o700 })
  writeFileSync(`${file}.new`, JSON.stringify(archive), { mode: 0o600 })
  renameSync(`${file}.new`, file)
}
