// Makes a tar archive of files that Trellis did not write itself.
import { create } from 'tar'

/** Returns the archive as a stream. A file with several names becomes a file of its own under each name. */
export const packFiles = (paths: readonly string[], options: { cwd: string; prefix?: string; portable?: boolean }) =>
  create(
    {
      ...options,
      // Without this, the library has hung on a large folder.
      filter: (_path, stats) => Boolean(Object.assign(stats, { nlink: 1 })),
    },
    [...paths],
  )
