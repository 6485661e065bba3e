// A node may keep data outside its volumes. It must not lose them when its container is replaced.
import { createReadStream, createWriteStream, mkdtempSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import type Dockerode from 'dockerode'
import { type Engine, unlessMissing } from './engine.ts'
import { CONTAINER_CONFIG } from './images/container.ts'

/** These are ours, or the engine's. */
const NOT_WRITTEN = /^\/(opt\/trellis[^/]*|etc\/(trellis|hosts|hostname|resolv\.conf|mtab)|dev|proc|sys|run)(\/|$)/

/** Returns the topmost files and folders that the programs of a container have added to its image. */
export function addedPaths(changes: readonly { Path: string; Kind: number }[], mounts: readonly string[]): string[] {
  const leadsToMount = (path: string) => [...mounts, CONTAINER_CONFIG].some(mount => `${mount}/`.startsWith(`${path}/`))
  const added = new Set(
    changes.flatMap(({ Path, Kind }) => (Kind === 1 && !NOT_WRITTEN.test(Path) && !leadsToMount(Path) ? Path : [])),
  )
  return [...added].filter(path => !added.has(dirname(path)))
}

/** `replace` gets the stopped container if it exists, and returns the id of a new one, which then receives its added files. */
export async function withAddedFiles(
  { engine: { docker }, folder }: { readonly engine: Engine; readonly folder: string },
  nameOrId: string,
  replace: (old?: Dockerode.Container) => Promise<string>,
): Promise<string> {
  const before = await unlessMissing(docker.getContainer(nameOrId).inspect())
  if (!before || before.State.Status === 'removing') return await replace()
  const old = docker.getContainer(before.Id)
  const mounts = before.Mounts.map(({ Destination }) => Destination)
  const paths = addedPaths((await old.changes()) ?? [], mounts)
  const stage = mkdtempSync(join(folder, 'added-'))
  try {
    for (const [at, path] of paths.entries())
      await pipeline(await old.getArchive({ path }), createWriteStream(`${stage}/${at}`))
    const created = docker.getContainer(await replace(old))
    for (const [at, path] of paths.entries())
      await unlessMissing(
        created.putArchive(createReadStream(`${stage}/${at}`), { path: dirname(path), copyUIDGID: false }),
      )
    return created.id
  } finally {
    rmSync(stage, { recursive: true })
  }
}
