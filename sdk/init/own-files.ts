// Finds each node's data folders and validator key file, from the files that its container uses. `trellis init` writes
// them into the Testnet, so that a fault can wipe the node and a run knows which validator it is.
import { posix } from 'node:path'
import type { ContainerMount, UsedFiles } from '../../local/containers/used-files.ts'
import { liesIn } from '../../runtime/host/data-files.ts'
import { NOT_CLIENT_DATA } from '../../runtime/host/shadows.ts'

/** A wipe must not delete one of these folders as a whole, because the image keeps much else there. */
const SYSTEM_FOLDER = /^\/(etc|home|opt|root|usr|usr\/local|var|var\/lib)?$/
/** These two are the limits that the schema of `dataPaths` sets. */
const MAX_PATHS = 8
const PLAIN_PATH = /^(\/\.?[\w@+-][\w@+.-]*)+$/
const NO_DATA = /^\/(dev|run|var\/run)(\/|$)/

const mountOf = ({ mounts }: UsedFiles, path: string): ContainerMount | undefined =>
  mounts
    .filter(({ target }) => liesIn(path, target))
    .sort((a, b) => a.target.length - b.target.length)
    .at(-1)

/** Returns the name that a file has for all containers that mount it. A file outside the mounts keeps its path. */
function placeOf(files: UsedFiles, path: string): string {
  const mount = mountOf(files, path)
  return mount ? mount.source + path.slice(mount.target.length) : path
}

/** Returns the path and all folders above it, outermost first. */
const pathsDownTo = (path: string): string[] => (path === '/' ? [] : [...pathsDownTo(posix.dirname(path)), path])

const outermost = (paths: readonly string[]): string[] =>
  [...new Set(paths)].filter(path => !paths.some(other => other !== path && liesIn(path, other))).sort()

/**
 * Returns the paths in a mount where a node keeps data. If the node has no file open for writing there, the folders
 * from its arguments are used.
 */
function dataIn(files: UsedFiles, mount: ContainerMount): string[] {
  const isInside = (path: string) => mountOf(files, path) === mount && !NOT_CLIENT_DATA.test(`${path}/`)
  const written = files.written.filter(path => isInside(path) && !NOT_CLIENT_DATA.test(path))
  return written.length > 0 ? written : files.folders.filter(path => isInside(path) && path !== mount.target)
}

/** Returns the largest parts of a shared mount in which this node keeps data, and none of the others does. */
function ownPartsOf(own: UsedFiles, mount: ContainerMount, otherNodes: readonly UsedFiles[]): string[] {
  const theirs = otherNodes.flatMap(other =>
    other.mounts.flatMap(each => dataIn(other, each)).map(path => placeOf(other, path)),
  )
  return dataIn(own, mount).flatMap(path => {
    // Services that are not nodes use the mount too. So the whole mount is taken only for a file that lies directly in
    // it.
    const mayTakeAll = posix.dirname(path) === mount.target && !own.folders.includes(path)
    const parts = pathsDownTo(path).filter(part => liesIn(part, mount.target) && (mayTakeAll || part !== mount.target))
    return parts.find(part => !theirs.some(place => liesIn(place, placeOf(own, part)))) ?? []
  })
}

/** Returns the folders outside all mounts in which a node has changed files. */
function changedFolders({ changes, mounts }: UsedFiles): string[] {
  const parents = new Set(changes.map(({ path }) => posix.dirname(path)))
  const added = new Set(changes.flatMap(({ path, isNew }) => (isNew ? path : [])))
  const isData = (path: string): boolean =>
    !parents.has(path) &&
    ![path, `${path}/`].some(each => NOT_CLIENT_DATA.test(each)) &&
    !NO_DATA.test(path) &&
    // The engine creates the targets of mounts.
    !mounts.some(({ target }) => liesIn(target, path))
  return changes.flatMap(({ path }) => {
    if (!isData(path)) return []
    // File names in /tmp are random, so the whole folder is taken.
    if (liesIn(path, '/tmp')) return '/tmp'
    const parent = posix.dirname(path)
    return pathsDownTo(parent).find(folder => added.has(folder)) ?? (SYSTEM_FOLDER.test(parent) ? path : parent)
  })
}

export interface OwnData {
  /** `client.dataPaths` must name these paths. */
  readonly paths: readonly string[]
  /** Whether those paths and the node's own mounts together cover its data. */
  readonly isWipeable: boolean
}

/**
 * Finds the data of one node. `otherMounts` are the mounts of all other containers, including those that are not nodes.
 */
export function findOwnData(
  own: UsedFiles,
  otherNodes: readonly UsedFiles[],
  otherMounts: readonly ContainerMount[],
): OwnData {
  const overlaps = (a: string, b: string): boolean => liesIn(a, b) || liesIn(b, a)
  const { shared = [], unshared = [] } = Object.groupBy(
    own.mounts.filter(({ isWritable }) => isWritable),
    ({ source }) => (otherMounts.some(it => it.isWritable && overlaps(it.source, source)) ? 'shared' : 'unshared'),
  )
  const all = outermost([...shared.flatMap(mount => ownPartsOf(own, mount, otherNodes)), ...changedFolders(own)])
  const paths = all.filter(path => PLAIN_PATH.test(path)).slice(0, MAX_PATHS)
  const covered = [...paths, ...unshared.map(({ target }) => target)]
  const missed = own.written.filter(path => !NOT_CLIENT_DATA.test(path) && !covered.some(root => liesIn(path, root)))
  return { paths, isWipeable: covered.length > 0 && paths.length === all.length && missed.length === 0 }
}

/**
 * Finds the file with the node's validator key. `validatorIn` returns the validator that a file's text belongs to, if
 * any. All nodes may see all keys. So a file counts only if no other node has the same content, or if it lies in a path
 * that only this node names.
 */
export function findKeyFile(
  own: UsedFiles,
  otherNodes: readonly UsedFiles[],
  validatorIn: (text: string) => string | undefined,
): { readonly path: string; readonly validator: string } | undefined {
  const isNamedByOther = (path: string): boolean =>
    otherNodes.some(other => other.named.some(named => placeOf(other, named) === placeOf(own, path)))
  const isOwn = (path: string, text: string): boolean =>
    otherNodes.every(({ keys }) => !Object.values(keys).includes(text)) ||
    own.named.some(named => liesIn(path, named) && !isNamedByOther(named))
  const found = Object.entries(own.keys).flatMap(([path, text]) => {
    const validator = isOwn(path, text) ? validatorIn(text) : undefined
    return validator ? { path, validator } : []
  })
  return new Set(found.map(({ validator }) => validator)).size === 1 ? found[0] : undefined
}
