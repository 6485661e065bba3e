// Creates the volumes of a run, and copies into them what the project would mount. It only reads the user's data.

import { realpathSync, statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { PassThrough } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { create } from 'tar'
import { TOOLS_FOLDER } from '../../../api/pod-layout.ts'
import type { Engine } from '../engine.ts'
import { type ContainerFile, putFiles } from '../files.ts'
import { engineFailure } from '../testnet-engine.ts'
import type { RunPlace } from './derive.ts'
import type { BindSource, FreshVolume } from './mounts.ts'

const ROOT = '/volumes'
/** The volume with the configurations and the folders of the supervisors. */
const STATE_VOLUME = 'state'

export function bindSourceAt(path: string): BindSource {
  try {
    const stats = statSync(path)
    return { path: realpathSync(path), kind: stats.isDirectory() ? 'folder' : stats.isFile() ? 'file' : 'special' }
  } catch (error) {
    const kind = (error as NodeJS.ErrnoException).code === 'EACCES' ? 'folder' : 'missing'
    return { path: join(bindSourceAt(dirname(path)).path, basename(path)), kind }
  }
}

export const putState = (engine: Engine, writer: string, files: readonly ContainerFile[]) =>
  putFiles(engine, writer, `${ROOT}/${STATE_VOLUME}`, files)

/** Returns the volumes, and the container through which `putState` writes. `Image` is the toolkit. */
export async function createFreshData(
  engine: Engine,
  Image: string,
  wanted: readonly FreshVolume[],
  { project, labels: Labels }: Omit<RunPlace, 'volumes'>,
) {
  const { docker } = engine
  const created = [...wanted, { key: STATE_VOLUME }].map(async ({ key }) => {
    await docker.createVolume({ Name: `${project}_${key}`, Labels })
    return [key, await docker.getVolume(`${project}_${key}`).inspect()] as const
  })
  const volumes = Object.fromEntries(await Promise.all(created))

  async function containerWith(Binds: string[]) {
    const Cmd = [`${TOOLS_FOLDER}/node`, '--eval', 'setInterval(() => {}, 1e9)']
    const HostConfig = { Binds, NetworkMode: 'none', SecurityOpt: ['label=disable'] }
    const container = await docker.createContainer({ Image, Cmd, Labels, HostConfig })
    // Podman's archives reach across mounts only in a container that runs.
    if (engine.isPodman) await container.start()
    return container
  }

  const copies = wanted.filter(({ from }) => from)
  const keys = [STATE_VOLUME, ...copies.map(({ key }) => key)]
  const writer = await containerWith(keys.map(key => `${project}_${key}:${ROOT}/${key}`))

  async function put(archive: NodeJS.ReadableStream): Promise<void> {
    const body = new PassThrough()
    const over = new AbortController()
    const options = { path: ROOT, copyUIDGID: false, abortSignal: over.signal }
    await Promise.all([pipeline(archive, body), writer.putArchive(body, options)]).finally(() => over.abort())
  }

  async function copy(key: string, { path, kind }: NonNullable<FreshVolume['from']>): Promise<void> {
    if (kind === 'missing') return
    const [cwd, entry] = kind === 'file' ? [dirname(path), basename(path)] : [path, '.']
    try {
      // The engine would create a volume that is missing.
      if (kind === 'volume') await docker.getVolume(path).inspect()
      else if (!engine.isRootless) return await put(create({ cwd, prefix: key }, [`./${entry}`]) as never)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EACCES') throw error
    }
    // Only the engine can read the keys that a container has made, and knows the owners in a user namespace.
    const reader = await containerWith([`${path}:${join(ROOT, key, entry)}:ro`])
    await put(await reader.getArchive({ path: `${ROOT}/${key}` }))
  }

  // The engine locks a container for each archive.
  for (const { key, from } of copies) await copy(key, from!).catch(engineFailure(`copy ${from!.path}`))
  return { volumes, writer: writer.id }
}
