// Makes a tar archive of files that Trellis did not write itself.
import { create } from 'tar'

/** Returns the archive as a stream. A file with several hard links is stored in full under each name. */
export const packFiles = (paths: readonly string[], options: { cwd: string; prefix?: string; portable?: boolean }) =>
  create(
    {
      ...options,
      // The filter hides hard links from the library `tar`, which has otherwise hung on a large folder.
      filter: (_path, stats) => Boolean(Object.assign(stats, { nlink: 1 })),
    },
    [...paths],
  )
