// Creates the volumes of a run, and copies into them what the project would mount. It only reads the user's data.

import { realpathSync, statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { packFiles } from '../../pack-files.ts'
import type { Engine } from '../engine.ts'
import { defaultSockets, engineAddresses } from '../engine-address.ts'
import { type ContainerFile, putFiles } from '../files.ts'
import { engineFailure } from '../testnet-engine.ts'
import { fillVolume, readVolume, type TestnetVolumes, VOLUMES_FOLDER } from '../volumes.ts'
import type { ComposeMachine } from './isolation.ts'
import type { BindSource, FreshVolume } from './mounts.ts'

/** The key of the volume that has the configuration and the folder of each sidecar. */
const STATE_VOLUME = 'state'
/** If a copy takes longer than this, the user is told why. */
const SLOW_COPY_MS = 10_000

/** Returns the real path and the kind of a bind mount's source. A path that cannot be accessed counts as a folder. */
export function bindSourceAt(path: string): BindSource {
  try {
    const stats = statSync(path)
    return { path: realpathSync(path), kind: stats.isDirectory() ? 'folder' : stats.isFile() ? 'file' : 'special' }
  } catch (error) {
    const kind = (error as NodeJS.ErrnoException).code === 'EACCES' ? 'folder' : 'missing'
    return { path: join(bindSourceAt(dirname(path)).path, basename(path)), kind }
  }
}

/** Returns what the checks of a project need to know of this machine. */
export function composeMachine(env: NodeJS.ProcessEnv): ComposeMachine {
  const chosen = engineAddresses(env).flatMap(
    ({ host }) => /^(?:unix:(?:\/\/)?|ssh:\/\/[^/]+)(\/.+)/.exec(host)?.[1] ?? [],
  )
  return { sourceAt: bindSourceAt, sockets: [chosen, defaultSockets(env), env.TRELLIS_ENGINE_SOCKET || []].flat() }
}

/** Writes files into the state volume, through the helper container with the id `writer`. */
export const putState = (engine: Engine, writer: string, files: readonly ContainerFile[]) =>
  putFiles(engine, writer, `${VOLUMES_FOLDER}/${STATE_VOLUME}`, files)

/**
 * Creates the volumes, and fills each one that has `from` with a copy. Returns the volumes, and the id of the helper
 * container through which `putState` writes.
 */
export async function createData(
  engine: Engine,
  testnetVolumes: TestnetVolumes,
  wanted: readonly FreshVolume[],
  { signal, progress }: { readonly signal: AbortSignal; readonly progress: (line: string) => void },
) {
  const created = [...wanted, { key: STATE_VOLUME }].map(
    async ({ key }) => [key, await testnetVolumes.ensure(key)] as const,
  )
  const volumes = Object.fromEntries(await Promise.all(created))
  const copies = wanted.flatMap(({ key, from }) => (from ? { key, from } : []))
  const writer = await testnetVolumes.open([STATE_VOLUME, ...copies.map(({ key }) => key)])

  async function copy(key: string, { path, kind }: NonNullable<FreshVolume['from']>): Promise<void> {
    if (kind === 'missing') return
    const cwd = kind === 'file' ? dirname(path) : path
    const entry = kind === 'file' ? basename(path) : '.'
    try {
      // This call throws if the volume is missing. Mounting it would silently create it.
      if (kind === 'volume') await engine.docker.getVolume(path).inspect()
      else if (!engine.isRootless)
        return await fillVolume(writer, packFiles([`./${entry}`], { cwd, prefix: key }), signal)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EACCES') throw error
    }
    // The copy goes through a helper container. Only the engine can read the keys that a container has created, and
    // only it knows the owners of files in a user namespace.
    const reader = await testnetVolumes.open([], [`${path}:${join(VOLUMES_FOLDER, key, entry)}:ro`])
    await fillVolume(writer, await readVolume(reader, key), signal)
  }

  // The copies run one at a time, because the engine locks a container for each archive.
  for (const { key, from } of copies) {
    const note = `still copying ${from.path}: each run copies it, unless all mounts of it and of its parts have :ro`
    const timer = setTimeout(progress, SLOW_COPY_MS, note)
    await copy(key, from)
      .finally(() => {
        clearTimeout(timer)
        signal.throwIfAborted()
      })
      .catch(error => (signal.aborted ? Promise.reject(error) : engineFailure(`copy ${from.path}`)(error)))
  }
  return { volumes, writer: writer.id }
}
