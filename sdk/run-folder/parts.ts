// Packs and unpacks the parts of a run's folder for the store of results. A part is one file or subfolder, as an
// archive.
import { mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { create, extract, type ReadEntry } from 'tar'
import { RESULT_PART } from '../../operator/results/protocol.ts'

/** This is the size of the largest journal. */
const MAX_UNPACKED_BYTES = 2 * 1024 ** 3
const MAX_UNPACKED_FILES = 10_000

/** Returns the names of the parts of a folder. Hidden files belong to no part. */
export const listParts = (folder: string): string[] => readdirSync(folder).filter(name => RESULT_PART.test(name))

/** Writes the archive of a part. It is synchronous, so that this process cannot change the folder meanwhile. */
export function packPart(folder: string, part: string, file: string): void {
  create({ cwd: folder, file, gzip: true, portable: true, sync: true }, [part])
}

/**
 * Replaces the part in the folder. It accepts only files and folders below the part's name.
 * @throws Error if the archive is damaged or too large
 */
export async function unpackPart(folder: string, part: string, archive: AsyncIterable<Uint8Array>): Promise<void> {
  rmSync(join(folder, part), { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  let bytes = 0
  let files = 0
  const fits = (): boolean => bytes <= MAX_UNPACKED_BYTES && files <= MAX_UNPACKED_FILES
  const filter = (path: string, entry: unknown): boolean => {
    const { type, size } = entry as ReadEntry
    bytes += size
    files++
    return fits() && (type === 'File' || type === 'Directory') && path.split('/')[0] === part
  }
  // Extraction is synchronous, because the asynchronous form reports its end before the files are written.
  const unpack = extract({ cwd: folder, sync: true, strict: true, preserveOwner: false, filter })
  let failure: unknown
  unpack.on('error', error => {
    failure ??= error
  })
  for await (const chunk of archive) {
    unpack.write(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength))
    if (failure || !fits()) break
  }
  unpack.end()
  if (!fits()) throw new Error(`${part} has more than ${MAX_UNPACKED_FILES} files or ${MAX_UNPACKED_BYTES} bytes`)
  if (failure) throw failure
}
