// Copies files into a container and its volumes, and reads small ones, through the engine's API. The container need
// not run.

import { once } from 'node:events'
import { createReadStream, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { Header, type HeaderData, Parser, Pax, type ReadEntry } from 'tar'
import { required } from '../../foundation/required.ts'
import type { Engine } from './engine.ts'

const BLOCK_BYTES = 512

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

/** Yields the tar blocks of a file, or of a folder with all its content. Special files are left out. */
async function* blocksOf(file: ContainerFile): AsyncGenerator<Uint8Array> {
  const { content, from, uid = 0, gid = 0 } = file
  const stats = from === undefined ? undefined : statSync(from)
  const isFolder = stats?.isDirectory() ?? content === undefined
  if (stats && !isFolder && !stats.isFile()) return
  const path = file.path.replace(/^\/+/, '')
  const size = isFolder ? 0 : (stats?.size ?? Buffer.byteLength(required(content, 'the content of', path)))
  const mode = (file.mode ?? stats?.mode ?? (isFolder ? 0o755 : 0o644)) & 0o7777
  const fields: HeaderData = { path, size, mode, uid, gid, mtime: new Date(), type: isFolder ? 'Directory' : 'File' }
  const header = new Header(fields)
  if (header.encode()) yield new Pax(fields).encode()
  yield required(header.block, 'the tar header of', path)
  if (size > 0)
    yield* from ? createReadStream(from, { end: size - 1 }) : [Buffer.from(required(content, 'the content of', path))]
  if (size % BLOCK_BYTES > 0) yield Buffer.alloc(BLOCK_BYTES - (size % BLOCK_BYTES))
  if (!from || !isFolder) return
  for (const name of readdirSync(from)) yield* blocksOf({ ...file, path: join(path, name), from: join(from, name) })
}

/** Returns the files as a tar archive. */
export function tarOf(files: readonly ContainerFile[]): Readable {
  async function* blocks() {
    for (const file of files) yield* blocksOf(file)
    yield Buffer.alloc(2 * BLOCK_BYTES)
  }
  return Readable.from(blocks())
}

/** Writes the files below `folder`, which must exist. For Podman, files of a volume need a `folder` in that volume. */
export async function putFiles(engine: Engine, id: string, folder: string, files: readonly ContainerFile[]) {
  // Without the option, Podman gives all files to the container's user.
  await engine.docker.getContainer(id).putArchive(tarOf(files), { path: folder, copyUIDGID: false })
}

/** Returns the text of a file. @throws Error if it is missing or has more than `maxBytes`, or is a link or a folder */
export async function readSmallFile({ docker }: Engine, id: string, path: string, maxBytes = 4_096): Promise<string> {
  const archive = (await docker.getContainer(id).getArchive({ path })) as Readable
  const parser = new Parser()
  archive.on('error', error => parser.abort(error))
  try {
    const [entry] = (await once(archive.pipe(parser), 'entry')) as [ReadEntry]
    if (entry.type !== 'File' || entry.size > maxBytes)
      throw new Error(`it is no plain file of at most ${maxBytes} bytes`)
    return String(await entry.concat())
  } finally {
    archive.destroy()
  }
}
