// Makes a tar archive of files that Trellis did not write itself.
import { Readable } from 'node:stream'
import { create } from 'tar'

/**
 * Returns the archive as a stream, which fails if a file is missing or is replaced meanwhile. A file with several hard
 * links is stored in full under each name. Special files, such as sockets, are left out.
 */
export function packFiles(
  paths: readonly string[],
  options: { cwd: string; prefix?: string; portable?: boolean },
): Readable {
  const archive = create(
    {
      ...options,
      // The filter hides hard links from the library, because links are not unpacked from a saved testnet.
      filter: (_path, stats) => Boolean(Object.assign(stats, { nlink: 1 })),
      // This is used instead of the option `strict`, which would also refuse special files.
      onwarn(code, message, data) {
        if (code === 'TAR_ENTRY_ERROR') throw data instanceof Error ? data : new Error(`${data.path}: ${message}`)
      },
    },
    [...paths],
  )
  return Readable.from(archive, { objectMode: false })
}
