// The file of a saved testnet: a gzipped tar archive of manifest.json and then nodes/NODE/, the data folder of each
// node. The data of containers are in nodes/_engine/ (containers/kept-data.ts).
// The other testnets of its file have theirs in others/TESTNET/NODE/.

import { createHash } from 'node:crypto'
import { createReadStream, createWriteStream } from 'node:fs'
import { readdir, readlink, realpath, symlink, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { constants, createGzip } from 'node:zlib'
import { entries } from 'tar'
import { extractGzip } from '../../foundation/extract-gzip.ts'
import { required } from '../../foundation/required.ts'
import { NewerFormatError } from '../../foundation/stored-format.ts'
import { fromSystemError, LocalError } from '../errors.ts'
import { packFiles } from '../pack-files.ts'
import { savedFormat } from './format.ts'
import { manifestSchema, type SavedFile, type SaveManifest } from './manifest.ts'

const MANIFEST = 'manifest.json'
const MAX_MANIFEST_BYTES = 16 * 2 ** 20
/** The limit on the files in an archive. It is generous, because a database has a few thousand. */
const MAX_ENTRIES = 1_000_000

/** Returns the place of a node's data in the folder that is packed or unpacked. */
export const stagedData = (staging: string, node: string, other?: string): string =>
  join(staging, other ? `others/${other}` : 'nodes', node)

/** Returns the size of the files in a folder, a SHA-256 hash of their names and contents, and its symbolic links. */
export async function measureFolder(folder: string): Promise<Omit<SaveManifest['nodes'][number], 'name'>> {
  const { files, links } = await listFolder(folder)
  const hash = createHash('sha256')
  let bytes = 0
  for (const file of files.sort()) {
    for await (const chunk of createReadStream(join(folder, file))) {
      hash.update(chunk)
      bytes += chunk.length
    }
    hash.update(`\0${file}\0${bytes}\0`)
  }
  return { bytes, checksum: hash.digest('hex'), ...(links.length > 0 && { links: Object.fromEntries(links) }) }
}

/** Returns the paths of the files in a folder, and those of its symbolic links with their targets. It follows no link. */
async function listFolder(folder: string): Promise<{ files: string[]; links: [string, string][] }> {
  const files: string[] = []
  const links: [string, string][] = []
  const folders = ['']
  for (const below of folders)
    for (const entry of await readdir(join(folder, below), { withFileTypes: true })) {
      const path = join(below, entry.name)
      if (entry.isDirectory()) folders.push(path)
      else if (entry.isFile()) files.push(path)
      else if (entry.isSymbolicLink()) links.push([path, await readlink(join(folder, path))])
    }
  return { files, links }
}

/** Creates the symbolic links of a folder. @throws Error if one would lie behind another link, or outside the folder */
async function createLinks(folder: string, links: Readonly<Record<string, string>>): Promise<void> {
  const root = await realpath(folder)
  for (const [path, target] of Object.entries(links)) {
    const link = join(root, path)
    if (!link.startsWith(`${root}/`) || (await realpath(dirname(link))) !== dirname(link))
      throw new Error('a symbolic link lies outside the data of its node')
    await symlink(target, link)
  }
}

/** Writes a new file that only this user can read, because the data contain keys. */
export async function packArchive(staging: string, { path, manifest }: SavedFile, signal: AbortSignal): Promise<void> {
  const stored = savedFormat.stamp({ ...manifest, others: manifest.others?.map(part => savedFormat.stamp(part)) })
  await writeFile(join(staging, MANIFEST), JSON.stringify(stored, null, 2))
  await pipeline(
    packFiles([MANIFEST, 'nodes', ...(manifest.others ? ['others'] : [])], { cwd: staging, portable: true }),
    createGzip({ level: constants.Z_BEST_SPEED }),
    createWriteStream(path, { flags: 'wx', mode: 0o600, flush: true }),
    { signal },
  )
}

/** Reads only the manifest. @throws NewerFormatError, or LocalError if the file is missing or is no saved testnet */
export async function openSaved(path: string): Promise<SavedFile> {
  try {
    const parsed = manifestSchema.safeParse(savedFormat.open(JSON.parse(await readManifestText(path)), path))
    if (!parsed.success)
      throw new Error(
        `${MANIFEST} has an invalid \`${required(parsed.error.issues[0], 'the first issue').path.join('.')}\``,
      )
    return { path, manifest: parsed.data }
  } catch (error) {
    throw error instanceof NewerFormatError ? error : unreadable(path, error)
  }
}

async function readManifestText(path: string): Promise<string> {
  for await (const entry of entries(createReadStream(path), { strict: true })) {
    if (entry.path === MANIFEST && entry.size <= MAX_MANIFEST_BYTES) return await entry.text()
    throw new Error(`it does not begin with ${MANIFEST}`)
  }
  throw new Error('it is empty')
}

/** Unpacks into an empty folder, and checks the data of each node. @throws LocalError when the file is damaged */
export async function unpackArchive({ path, manifest, other }: SavedFile, staging: string): Promise<void> {
  const left = {
    entries: MAX_ENTRIES,
    bytes: manifest.nodes.reduce((sum, { bytes }) => sum + bytes, MAX_MANIFEST_BYTES),
  }
  // If the filter leaves out a file of a node, the checksum below fails.
  const filter = (name: string, { size }: { size: number }): boolean => {
    if (name.startsWith('others/') ? name.split('/')[1] !== other : other) return false
    left.bytes -= size
    return --left.entries >= 0 && left.bytes >= 0
  }
  try {
    await extractGzip(createReadStream(path), { cwd: staging, filter })
    for (const { name, checksum, links } of manifest.nodes) {
      const found = await measureFolder(stagedData(staging, name, other)).catch(() => undefined)
      if (found?.checksum !== checksum) throw new Error(`the data of ${name} do not match their checksum`)
      if (links) await createLinks(stagedData(staging, name, other), links)
    }
  } catch (error) {
    const ofMachine = fromSystemError(error, staging)
    throw ofMachine instanceof LocalError ? ofMachine : unreadable(path, error)
  }
}

function unreadable(path: string, error: unknown): LocalError {
  const { code, message } = error as NodeJS.ErrnoException
  const what = ['ENOENT', 'EACCES', 'EISDIR'].includes(code ?? '')
    ? `cannot be read (${code})`
    : `is damaged, or is no testnet that Trellis has saved: ${message}`
  return new LocalError('refused', `${path} ${what}`, 'name a file that `trellis save` wrote')
}
