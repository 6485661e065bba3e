// Copies files into a container and its volumes, and reads small ones, through the engine's API. The container need
// not run.

import { createReadStream, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { create, entries, WriteEntry } from 'tar'
import type { Engine } from './engine.ts'

/**
 * A file or a folder to create in a container. With neither `content` nor `from`, it is an empty folder. Root owns it
 * by default.
 */
export interface ContainerFile {
  readonly path: string
  readonly content?: string | Uint8Array
  /** A file or a whole folder of this machine. Links are followed. */
  readonly from?: string
  readonly mode?: number
  readonly uid?: number
  readonly gid?: number
}

/** Yields the first `size` bytes of a file. It opens the file only when the first chunk is read. */
async function* chunksOf(path: string, size: number): AsyncGenerator<Uint8Array> {
  if (size > 0) yield* createReadStream(path, { end: size - 1 })
}

/** Yields the tar entry of a file, or those of a folder and all its content. Special files are left out. */
function* entriesOf(file: ContainerFile): Generator<WriteEntry> {
  const { content, from, uid = 0, gid = 0 } = file
  const stats = from === undefined ? undefined : statSync(from)
  const isFolder = stats?.isDirectory() ?? content === undefined
  const path = file.path.replace(/^\/+/, '')
  const mode = file.mode ?? stats?.mode ?? (isFolder ? 0o755 : 0o644)
  const fields = { path, mode, uid, gid, mtime: new Date() }
  if (isFolder) yield new WriteEntry({ ...fields, type: 'Directory' })
  else if (from === undefined) yield new WriteEntry(fields, content)
  else if (stats?.isFile()) yield new WriteEntry({ ...fields, size: stats.size }, chunksOf(from, stats.size))
  if (!from || !isFolder) return
  for (const name of readdirSync(from)) yield* entriesOf({ ...file, path: join(path, name), from: join(from, name) })
}

/** Returns the files as a tar archive. */
export const tarOf = (files: readonly ContainerFile[]): Readable =>
  Readable.from(create({ strict: true }, [files.values().flatMap(entriesOf)]), { objectMode: false })

/** Writes the files below `folder`, which must exist. For Podman, files of a volume need a `folder` in that volume. */
export async function putFiles(engine: Engine, id: string, folder: string, files: readonly ContainerFile[]) {
  // Without the option, Podman gives all files to the container's user.
  await engine.docker.getContainer(id).putArchive(tarOf(files), { path: folder, copyUIDGID: false })
}

/** Returns the text of a file. @throws Error if it is missing or has more than `maxBytes`, or is a link or a folder */
export async function readSmallFile({ docker }: Engine, id: string, path: string, maxBytes = 4_096): Promise<string> {
  const archive = (await docker.getContainer(id).getArchive({ path })) as Readable
  try {
    for await (const entry of entries(archive, { strict: true })) {
      if (entry.type === 'File' && entry.size <= maxBytes) return Buffer.from(await entry.bytes()).toString()
      break
    }
    throw new Error(`it is no plain file of at most ${maxBytes} bytes`)
  } finally {
    archive.destroy()
  }
}
