// Packs and unpacks the parts of a run's folder for the store of results. A part is one file or subfolder, as an
// archive.
import {
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { createSync } from 'tar'
import { extractGzip } from '../../foundation/extract-gzip.ts'
import { RESULT_PART } from '../../operator/results/protocol.ts'

/** This is the size of the largest journal. */
const MAX_UNPACKED_BYTES = 2 * 1024 ** 3
const MAX_UNPACKED_FILES = 10_000
/** This limit leaves each file room for its headers, a long path and padding. */
const MAX_TAR_BYTES = MAX_UNPACKED_BYTES + MAX_UNPACKED_FILES * 8 * 1024
/** This much is compressed at a time. Small files would hardly shrink if each were compressed alone. */
const BATCH_BYTES = 1024 ** 2

/** Returns the names of the parts of a folder. Hidden files belong to no part. */
export const listParts = (folder: string): string[] => readdirSync(folder).filter(name => RESULT_PART.test(name))

/** Writes the archive of a part. It is synchronous, so that this process cannot change the folder meanwhile. */
export function packPart(folder: string, part: string, file: string): void {
  const chunks = createSync(
    {
      cwd: folder,
      portable: true,
      // The library only warns of a missing file. The option `strict` would also refuse special files, such as sockets.
      onwarn(code, message, data) {
        if (code === 'TAR_ENTRY_ERROR') throw data instanceof Error ? data : new Error(`${data.path}: ${message}`)
      },
    },
    [part],
  )
  const descriptor = openSync(file, 'w')
  try {
    // The option `gzip` would keep the whole part in memory. A gzip file may be a series of members (RFC 1952, 2.2).
    for (const batch of inBatches(chunks)) writeFileSync(descriptor, gzipSync(batch))
  } finally {
    closeSync(descriptor)
  }
}

/** Joins the chunks to batches of at least `BATCH_BYTES`. The last batch may be smaller. */
function* inBatches(chunks: Iterable<Uint8Array>): Generator<Uint8Array> {
  const batch: Uint8Array[] = []
  let bytes = 0
  for (const chunk of chunks) {
    batch.push(chunk)
    bytes += chunk.length
    if (bytes < BATCH_BYTES) continue
    yield Buffer.concat(batch.splice(0))
    bytes = 0
  }
  if (batch.length > 0) yield Buffer.concat(batch)
}

/**
 * Replaces the part in the folder, but only after it has unpacked and checked the whole archive. It accepts only files
 * and folders below the part's name. If the archive has none, the folder stays as it is.
 * @throws Error if the archive is damaged or too large
 */
export async function unpackPart(folder: string, part: string, archive: AsyncIterable<Uint8Array>): Promise<void> {
  mkdirSync(folder, { recursive: true })
  // The staging folder is hidden, so it is no part, and it is on the same file system, so the part can be renamed.
  using staging = mkdtempDisposableSync(join(folder, '.unpacking-'))
  let bytes = 0
  let files = 0
  const filter = (path: string, { size }: { size: number }): boolean => {
    bytes += size
    files++
    if (bytes > MAX_UNPACKED_BYTES || files > MAX_UNPACKED_FILES)
      throw new Error(`${part} has more than ${MAX_UNPACKED_FILES} files or ${MAX_UNPACKED_BYTES} bytes`)
    return path.split('/')[0] === part
  }
  await extractGzip(archive, { cwd: staging.path, filter, maxBytes: MAX_TAR_BYTES })
  const unpacked = join(staging.path, part)
  if (!existsSync(unpacked)) return
  rmSync(join(folder, part), { recursive: true, force: true })
  renameSync(unpacked, join(folder, part))
}
