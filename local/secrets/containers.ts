// Collects the secrets that containers get: from their variables, their commands and their mounts.

import { dirname, join } from 'node:path'
import type { Readable } from 'node:stream'
import type { ContainerInspectInfo } from 'dockerode'
import { entries } from 'tar'
import { type IsSettings, secretsIn } from '../../foundation/secrets/secret-fields.ts'
import { secretsOfText, secretsOfVariables } from '../../foundation/secrets/secret-values.ts'
import type { ComposeMember, ComposeModel } from '../containers/compose/model.ts'
import type { Engine } from '../containers/engine.ts'
import { type GivenFile, isWorthReading, MAX_READ, MAX_SECRET_FILE_BYTES, readFiles, secretsOfFiles } from './files.ts'

/** An engine sends the large files of a folder too, so this limit is wider than that for folders of this machine. */
const MAX_ARCHIVE_BYTES = 64 * 1_024 ** 2

export interface ContainerLaunch {
  readonly command: readonly string[]
  readonly env: Readonly<Record<string, string | null>>
  /** The sources of its mounts on this machine. */
  readonly mounted: readonly string[]
}

/** Returns how an engine has started a container. */
export const launchOfContainer = ({ Path, Args, Config, Mounts }: ContainerInspectInfo): ContainerLaunch => ({
  command: [Path, ...(Args ?? [])],
  env: Object.fromEntries((Config.Env ?? []).map(variable => variable.split(/=(.*)/s, 2))),
  mounted: Mounts.map(({ Source }) => Source),
})

/** Returns the secrets of the containers, and those in `more` files that they get. */
export function secretsOfContainers(
  launches: readonly ContainerLaunch[],
  isSettings: IsSettings,
  more: readonly GivenFile[] = [],
): string[] {
  const files = [...readFiles(launches.flatMap(({ mounted }) => mounted)), ...more]
  return [
    ...launches.flatMap(({ command, env }) => [...secretsIn({ command }, isSettings), ...secretsOfVariables(env)]),
    ...secretsOfFiles(files, isSettings),
  ]
}

/** Returns the secrets of a Compose project. `env` is the environment with which Compose has interpolated it. */
export function secretsOfProject(model: ComposeModel, env: NodeJS.ProcessEnv, isSettings: IsSettings): string[] {
  const launches = Object.values(model.services).map(({ entrypoint, command, environment = {}, volumes = [] }) => ({
    command: [...(entrypoint ?? []), ...(command ?? [])],
    env: environment,
    mounted: volumes.flatMap(({ type, source }) => (type === 'bind' && source ? source : [])),
  }))
  const bound = Object.values(model.volumes ?? {}).flatMap(({ driver_opts }) => driver_opts?.device ?? [])
  const contentOf = ({ content, environment = '' }: GivenResource): string => content ?? env[environment] ?? ''
  const configs = Object.entries<GivenResource>(model.configs ?? {})
  const secrets = Object.values<GivenResource>(model.secrets ?? {})
  const files = [
    ...readFiles([...bound, ...configs.flatMap(([, { file }]) => file ?? [])]),
    ...configs.map(([path, config]) => ({ path, content: Buffer.from(contentOf(config)) })),
  ]
  const whole = JSON.stringify(model)
  return [
    ...secretsOfFiles(readFiles(secrets.flatMap(({ file }) => file ?? [])), () => false),
    ...secrets.map(contentOf).flatMap(secretsOfText),
    // Compose has put these values into the project, and a later command may have another environment.
    ...secretsOfVariables(env).filter(secret => whole.includes(JSON.stringify(secret).slice(1, -1))),
    ...secretsOfContainers(launches, isSettings, files),
  ]
}

/** A config or a secret of Compose has one of these fields. */
interface GivenResource {
  readonly file?: string
  readonly content?: string
  readonly environment?: string
}

/**
 * Returns the secrets in the files that the setup services of a Compose project have left in their mounts. `ids` has
 * the containers by the keys of their members.
 */
export async function secretsOfSetupServices(
  engine: Engine,
  members: readonly ComposeMember[],
  ids: ReadonlyMap<string, string>,
  isSettings: IsSettings,
): Promise<string[]> {
  const reads = members.flatMap(({ key, isSetup, written: { volumes = [] } }) => {
    const id = isSetup ? ids.get(key) : undefined
    return volumes.flatMap(({ target, read_only }) => (id && !read_only ? readLeftFiles(engine, id, target) : []))
  })
  return secretsOfFiles((await Promise.all(reads)).flat(), isSettings)
}

/** Returns the small files that a container had below a path when it ended, as far as it can read them. */
async function readLeftFiles({ docker }: Engine, id: string, path: string): Promise<GivenFile[]> {
  const files: GivenFile[] = []
  let archive: Readable | undefined
  let count = 0
  let bytes = 0
  try {
    const container = docker.getContainer(id)
    const endedAt = Date.parse((await container.inspect()).State.FinishedAt)
    archive = (await container.getArchive({ path })) as Readable
    for await (const entry of entries(archive, { strict: true })) {
      bytes += entry.size
      if (++count > MAX_READ.entries || bytes > MAX_ARCHIVE_BYTES) break
      // An archive has whole seconds.
      const isLeft = entry.type === 'File' && Number(entry.mtime) <= endedAt + 500
      if (isLeft && entry.size <= MAX_SECRET_FILE_BYTES && isWorthReading(entry.path))
        files.push({ path: join(dirname(path), entry.path), content: Buffer.from(await entry.bytes()) })
    }
  } catch {
    // The container or its mount is gone.
  } finally {
    archive?.destroy()
  }
  return files
}
