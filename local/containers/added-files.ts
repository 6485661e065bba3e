// Copies the *added files* of a container: those that its programs have created or rewritten outside the node's volumes.
// A node may keep data there, and must not lose them when its container is replaced or removed.
// A *store* is a folder on this machine with the added files of one node. It outlives the node's containers:
//   paths.json   the added paths; a store without this file is incomplete
//   0, 1, ...    the archive of each path, by its place in that list
//   holder       the id of the container that has these files, and so may replace them with newer ones
import { createReadStream, createWriteStream, existsSync, readFileSync } from 'node:fs'
import { mkdir, rename, rm } from 'node:fs/promises'
import type { IncomingMessage } from 'node:http'
import { dirname, join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import type Dockerode from 'dockerode'
import { TOOLS_FOLDER } from '../../api/cluster/pod-layout.ts'
import { readJson, removalOptions, writeFileWhole } from '../state/state-folder.ts'
import { unlessMissing } from './engine.ts'
import { tarOf } from './files.ts'
import { CONTAINER_CONFIG } from './images/container.ts'
import { isAnonymous } from './labels.ts'

/** These paths belong to Trellis or to the engine, and not to the node. */
const NOT_WRITTEN = /^\/(opt\/trellis[^/]*|etc\/(trellis|hosts|hostname|resolv\.conf|mtab)|dev|proc|sys|run)(\/|$)/
/** Another image must keep its own programs, users and lists of packages, even if the node has rewritten these. */
const OF_THE_IMAGE =
  /^\/((usr\/(local\/)?)?(s?bin|lib\w*)\/|var\/lib\/(dpkg|apt|rpm)\/|etc\/(apk\/|(passwd|group|g?shadow)-?$|ld\.so\.))/
/** The engine's numbers for the kinds of changes. */
const CHANGE = { modified: 0, added: 1 }
/** The bit of a folder in a file mode of Go. */
const FOLDER_BIT = 2 ** 31

type Change = { readonly Path: string; readonly Kind: number }

const contains = (outer: string, inner: string): boolean => `${inner}/`.startsWith(`${outer}/`)

/**
 * Returns the topmost files and folders that the programs of a container have added to its image, or that are among the
 * `further` paths. None of them is in one of the `mounts`, or has one in it.
 */
export function addedPaths(changes: readonly Change[], mounts: readonly string[], further: readonly string[] = []) {
  const meetsMount = (path: string) =>
    [...mounts, CONTAINER_CONFIG].some(mount => contains(path, mount) || contains(mount, path))
  const all = [...changes.flatMap(({ Path, Kind }) => (Kind === CHANGE.added ? Path : [])), ...further]
  const added = new Set(all.filter(path => !NOT_WRITTEN.test(path) && !meetsMount(path)))
  const isCovered = (path: string): boolean => path !== '/' && (added.has(dirname(path)) || isCovered(dirname(path)))
  return [...added].filter(path => !isCovered(path))
}

/** Returns the files of the image into which the container has written since it was created. */
async function rewrittenFiles(container: Dockerode.Container, changes: readonly Change[], createdAt: number) {
  const folders = new Set(changes.map(({ Path }) => dirname(Path)))
  const rewritten: string[] = []
  for (const { Path: path, Kind } of changes) {
    if (Kind !== CHANGE.modified || folders.has(path) || NOT_WRITTEN.test(path) || OF_THE_IMAGE.test(path)) continue
    const answer: IncomingMessage | undefined = await unlessMissing(container.infoArchive({ path }))
    const stat = answer?.resume().headers['x-docker-container-path-stat']
    if (typeof stat !== 'string') continue
    const { mode, mtime } = JSON.parse(Buffer.from(stat, 'base64').toString())
    // The engine also lists a file that has only got another owner. That may be the old release of the client.
    if (mode < FOLDER_BIT && Date.parse(mtime) >= createdAt) rewritten.push(path)
  }
  return rewritten
}

const indexFile = (store: string): string => join(store, 'paths.json')
const holderFile = (store: string): string => join(store, 'holder')
const draftOf = (store: string): string => `${store}+new`
const pathsIn = (store: string) => readJson(indexFile(store)) as string[] | undefined

/** Puts a complete draft in the place of the store. A killed process may have left one. */
async function commitDraft(store: string): Promise<void> {
  if (!existsSync(indexFile(draftOf(store)))) return
  await rm(store, removalOptions)
  await rename(draftOf(store), store)
}

export interface ArchiveTerms {
  readonly signal?: AbortSignal
  /** Is called with the size of each chunk before it is written, and may throw to end the copy. */
  readonly onBytes?: (bytes: number) => void
}

/** Writes an archive of the engine into a file. */
export function storeArchive(archive: NodeJS.ReadableStream, file: string, { signal, onBytes }: ArchiveTerms) {
  async function* counted(pieces: AsyncIterable<string | Buffer>) {
    for await (const piece of pieces) {
      onBytes?.(piece.length)
      yield piece
    }
  }
  return pipeline(archive, counted, createWriteStream(file), { ...(signal && { signal }) })
}

/**
 * Copies the added files of a container into the store. The store stays as it is if that fails, or if the container
 * has never got all files of the store.
 */
export async function storeAddedFiles(container: Dockerode.Container, store: string, terms: ArchiveTerms = {}) {
  await commitDraft(store)
  const earlier = pathsIn(store)
  const holder = existsSync(holderFile(store)) ? readFileSync(holderFile(store), 'utf8') : undefined
  const { Id, Mounts, Created } = await container.inspect()
  if (earlier && holder !== Id) return
  // Without changes the engine answers `null`, which its client returns as bytes.
  const answer: unknown = await container.changes()
  const changes: Change[] = Array.isArray(answer) ? answer : []
  // A volume that only another image declares has no name, and goes with the container. The tools have none either.
  const { passing = [], lasting = [] } = Object.groupBy(Mounts, ({ Name, Destination }) =>
    isAnonymous(Name) && Destination !== TOOLS_FOLDER ? 'passing' : 'lasting',
  )
  const targetsOf = (mounts: typeof Mounts) => mounts.map(({ Destination }) => Destination.replace(/\/+$/, ''))
  const rewritten = await rewrittenFiles(container, changes, Date.parse(Created))
  const draft = draftOf(store)
  await rm(draft, removalOptions)
  await mkdir(draft, { recursive: true })
  const stored: string[] = []
  for (const path of addedPaths(changes, targetsOf(lasting), [
    ...rewritten,
    ...targetsOf(passing),
    ...(earlier ?? []),
  ])) {
    const archive = await unlessMissing(container.getArchive({ path }))
    if (!archive) continue
    await storeArchive(archive, join(draft, `${stored.length}`), terms)
    stored.push(path)
  }
  // This throws if the paths were missing only because the whole container is.
  await container.inspect()
  writeFileWhole(holderFile(draft), Id)
  writeFileWhole(indexFile(draft), JSON.stringify(stored))
  await commitDraft(store)
}

/** Copies the files of the store into a container, which is given by its full id. The store need not exist. */
export async function putAddedFiles(container: Dockerode.Container, store: string): Promise<void> {
  await commitDraft(store)
  const paths = pathsIn(store)
  if (!paths) return
  const put = (archive: NodeJS.ReadableStream, path: string) =>
    container.putArchive(archive, { path, copyUIDGID: false })
  for (const [at, path] of paths.entries()) {
    const folder = dirname(path)
    const found: IncomingMessage | undefined = await unlessMissing(container.infoArchive({ path: folder }))
    // Another image may lack the folder. Any user may write in the new one, as in a volume of the node.
    if (found) found.resume()
    else await put(tarOf([{ path: folder, mode: 0o777 }]), '/')
    await put(createReadStream(join(store, `${at}`)), folder)
  }
  writeFileWhole(holderFile(store), container.id)
}
