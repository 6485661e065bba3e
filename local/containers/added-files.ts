// Copies the *added files* of a container: those that its programs have created outside its volumes. A node may keep
// data there, and must not lose them when its container is replaced or removed.
import { createReadStream, createWriteStream, mkdtempSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import type Dockerode from 'dockerode'
import { readJson, writeFileWhole } from '../state/state-folder.ts'
import { type Engine, unlessMissing } from './engine.ts'
import { CONTAINER_CONFIG } from './images/container.ts'

/** These paths belong to Trellis or to the engine, and not to the node. */
const NOT_WRITTEN = /^\/(opt\/trellis[^/]*|etc\/(trellis|hosts|hostname|resolv\.conf|mtab)|dev|proc|sys|run)(\/|$)/

/** Returns the topmost files and folders that the programs of a container have added to its image. */
export function addedPaths(changes: readonly { Path: string; Kind: number }[], mounts: readonly string[]): string[] {
  const leadsToMount = (path: string) => [...mounts, CONTAINER_CONFIG].some(mount => `${mount}/`.startsWith(`${path}/`))
  const added = new Set(
    changes.flatMap(({ Path, Kind }) => (Kind === 1 && !NOT_WRITTEN.test(Path) && !leadsToMount(Path) ? Path : [])),
  )
  return [...added].filter(path => !added.has(dirname(path)))
}

/**
 * A *store* is a folder with one archive for each added path. This file lists the paths, and the archives are named by
 * their index in it.
 */
const indexFile = (store: string): string => join(store, 'paths.json')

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

/** Copies the added files of a container into an empty folder. */
export async function storeAddedFiles(
  container: Dockerode.Container,
  store: string,
  terms: ArchiveTerms = {},
): Promise<void> {
  const mounts = (await container.inspect()).Mounts.map(({ Destination }) => Destination)
  const paths = addedPaths((await container.changes()) ?? [], mounts)
  for (const [at, path] of paths.entries())
    await storeArchive(await container.getArchive({ path }), `${store}/${at}`, terms)
  writeFileWhole(indexFile(store), JSON.stringify(paths))
}

/** Copies the files that `storeAddedFiles` has stored into a container. Does nothing if the store does not exist. */
export async function putAddedFiles(container: Dockerode.Container, store: string): Promise<void> {
  const paths = (readJson(indexFile(store)) ?? []) as string[]
  for (const [at, path] of paths.entries())
    await unlessMissing(
      container.putArchive(createReadStream(`${store}/${at}`), { path: dirname(path), copyUIDGID: false }),
    )
}

/**
 * Replaces a container and carries its added files over. `replace` gets the stopped container, if it exists, and
 * returns the id of the new one.
 */
export async function withAddedFiles(
  { engine: { docker }, folder }: { readonly engine: Engine; readonly folder: string },
  nameOrId: string,
  replace: (old?: Dockerode.Container) => Promise<string>,
): Promise<string> {
  const before = await unlessMissing(docker.getContainer(nameOrId).inspect())
  if (!before || before.State.Status === 'removing') return await replace()
  const old = docker.getContainer(before.Id)
  const stage = mkdtempSync(join(folder, 'added-'))
  try {
    await storeAddedFiles(old, stage)
    const created = docker.getContainer(await replace(old))
    await putAddedFiles(created, stage)
    return created.id
  } finally {
    rmSync(stage, { recursive: true })
  }
}
