// Makes the names of a store's files survive a power loss, also where a file system reorders their changes.
import { link, open, readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'

const SPARE = '.spare'

const namesIn = (directory: string): Promise<string[]> => readdir(directory).catch(() => [])

/** Puts the names of a directory on the disk. Until then a power loss may undo a creation, a rename or a deletion. */
export async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r')
  await handle.sync().finally(() => handle.close())
}

/**
 * Gives each manifest and log a spare name, and restores those that have only that one. While LevelDB opens a store,
 * it replaces CURRENT and deletes these files without a sync in between (Pillai et al., OSDI 2014).
 */
export async function addSpareNames(directory: string): Promise<void> {
  for (const name of await namesIn(directory)) {
    const [, mainName, spare] = /^(MANIFEST-\d+|\d+\.log)(\.spare)?$/.exec(name) ?? []
    // The other name may exist, and some file systems have no links.
    if (mainName)
      await link(join(directory, name), join(directory, spare ? mainName : mainName + SPARE)).catch(() => {})
  }
}

/** Syncs the directory, after which the spare names are no longer needed, and removes them. */
export async function removeSpareNames(directory: string): Promise<void> {
  await syncDirectory(directory)
  for (const name of await namesIn(directory))
    if (name.endsWith(SPARE)) await rm(join(directory, name), { force: true })
}
