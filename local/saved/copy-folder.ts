// Copies the data folder of a node, so that the copy depends on nothing that the node may have written elsewhere.

import { constants } from 'node:fs'
import { access, cp, lstat, readlink, realpath, stat, symlink } from 'node:fs/promises'
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path'
import { HOST_FOLDER, PORTABLE_HOST_FILES } from '../../api/configs/host-folder.ts'

export interface CopyTerms {
  readonly signal: AbortSignal
  /** Is called with the size of each file or chunk before it is written, and may throw to end the copy. */
  readonly onBytes?: (bytes: number) => void
}

/**
 * Copies a folder to a place that does not exist. It leaves out sockets, and all of Trellis' own folder but the version
 * of the data. `outer` are the folders whose links have led to this one.
 * @throws the system's error
 */
export async function copyFolder(
  from: string,
  to: string,
  terms: CopyTerms,
  outer: readonly string[] = [],
): Promise<void> {
  const root = await realpath(from)
  const copyLink = async (link: string, copy: string): Promise<void> => {
    const written = await readlink(link)
    const aim = resolve(dirname(link), written)
    const base = [root, from].find(folder => contains(folder, aim))
    // The folder of the restored node has another path, so a link within the folder must be relative.
    if (base) return symlink(relative(dirname(link), join(root, relative(base, aim))) || '.', copy)
    // A restored node must not change the original, so it gets a copy of the data that lie elsewhere.
    const target = await dataBehind(link)
    const leadsBack = target !== undefined && [...outer, root].some(folder => contains(target, folder))
    return target === undefined || leadsBack
      ? symlink(written, copy)
      : copyFolder(target, copy, terms, [...outer, root])
  }
  await cp(root, to, {
    recursive: true,
    mode: constants.COPYFILE_FICLONE,
    filter: async (path, copy) => {
      terms.signal.throwIfAborted()
      if (basename(dirname(path)) === HOST_FOLDER && basename(path) !== PORTABLE_HOST_FILES.version) return false
      const entry = await lstat(path)
      if (entry.isSymbolicLink()) await copyLink(path, copy)
      if (entry.isFile()) terms.onBytes?.(entry.size)
      return entry.isFile() || entry.isDirectory()
    },
  })
}

function contains(folder: string, path: string): boolean {
  const way = relative(folder, path)
  return !isAbsolute(way) && way.split('/')[0] !== '..'
}

/** Returns the file or folder that a link leads to, if there is one and the node can write to it. */
async function dataBehind(link: string): Promise<string | undefined> {
  try {
    const target = await realpath(link)
    await access(target, constants.R_OK | constants.W_OK)
    const entry = await stat(target)
    // A link such as /dev/stdout leads each process to another file.
    const isOfSystem = /^\/(dev\/(std|fd)|proc\/|sys\/)/.test(await readlink(link))
    return (entry.isFile() || entry.isDirectory()) && !isOfSystem ? target : undefined
  } catch {
    return undefined
  }
}
