// The volumes that a testnet has in Docker or Podman. The full name of a volume differs between testnets. So each
// volume is known by a *key*, the last part of its name, which stays the same through a stop and in a saved copy.

import { createReadStream, createWriteStream } from 'node:fs'
import { posix } from 'node:path'
import { PassThrough } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import type Dockerode from 'dockerode'
import { TOOLS_FOLDER } from '../../api/cluster/pod-layout.ts'
import type { Engine } from './engine.ts'
import { OWNER_LABEL, removeContainer, TESTNET_OF_OWNER_LABEL } from './labels.ts'
import { toolkitImage } from './toolkit.ts'

/** A helper container mounts each volume at /volumes/KEY. */
export const VOLUMES_FOLDER = '/volumes'

/** This script creates the folder `wanted` and its parents, each with the owner and the mode of the one above. */
const MAKE_FOLDER = `
  let folder = '.'
  for (const name of wanted.split('/')) {
    const { uid, gid, mode } = fs.statSync(folder)
    folder = path.join(folder, name)
    if (fs.existsSync(folder)) continue
    fs.mkdirSync(folder)
    fs.chownSync(folder, uid, gid)
    fs.chmodSync(folder, mode)
  }`

/** Creates and lists the volumes of one testnet, and reaches their files through helper containers. */
export class TestnetVolumes {
  readonly #engine: Engine
  readonly #labels: Readonly<Record<string, string>>
  readonly #prefix: string

  /** `labels` are those of `ownedLabels`. */
  constructor(engine: Engine, labels: Readonly<Record<string, string>>) {
    this.#engine = engine
    this.#labels = labels
    this.#prefix = `trellis-${labels[TESTNET_OF_OWNER_LABEL]}-${labels[OWNER_LABEL]}-`
  }

  nameOf(key: string): string {
    return this.#prefix + key
  }

  /** Returns the keys of the volumes that exist. */
  async list(): Promise<string[]> {
    const filters = { label: [`${OWNER_LABEL}=${this.#labels[OWNER_LABEL]}`] }
    const { Volumes } = await this.#engine.docker.listVolumes({ filters })
    return (Volumes ?? []).flatMap(({ Name }) => (Name.startsWith(this.#prefix) ? Name.slice(this.#prefix.length) : []))
  }

  /** Creates the volume unless it exists, and returns the engine's description of it. */
  async ensure(key: string): Promise<Dockerode.VolumeInspectInfo> {
    const { docker } = this.#engine
    await docker.createVolume({ Name: this.nameOf(key), Labels: this.#labels })
    return await docker.getVolume(this.nameOf(key)).inspect()
  }

  /**
   * Returns the path on the engine's host of the folder `KEY/PATH`, for a bind mount. Before Docker 26, that is the
   * only way to mount a part of a volume. A missing folder is created with the owner of its parent.
   */
  async folderAt(place: string): Promise<string> {
    const [key = '', ...below] = place.split('/')
    const { Mountpoint } = await this.ensure(key)
    await this.run([key], `const wanted = ${JSON.stringify(place)}${MAKE_FOLDER}`, {})
    return posix.join(Mountpoint, ...below)
  }

  /** Returns a helper container through which archives reach these volumes, and the further mounts. */
  async open(keys: readonly string[], binds: readonly string[] = []): Promise<Dockerode.Container> {
    const helper = await this.#createHelper(keys, binds, 'setInterval(() => {}, 1e9)')
    // Podman's archives reach across mounts only in a container that runs.
    if (this.#engine.isPodman) await helper.start()
    return helper
  }

  /**
   * Runs JavaScript as root in a folder that contains these volumes. The tar file `input` is first unpacked at /.
   * Afterwards, the helper's /tmp is written to the tar file `output`.
   * @throws Error if the script fails.
   */
  async run(
    keys: readonly string[],
    script: string,
    { input, output }: { input?: string; output?: string },
  ): Promise<void> {
    const helper = await this.#createHelper(keys, [], `process.chdir('${VOLUMES_FOLDER}')\n${script}`)
    try {
      if (input) await helper.putArchive(createReadStream(input), { path: '/' })
      await helper.start()
      const { StatusCode } = await helper.wait()
      if (StatusCode !== 0) throw new Error(`a helper container ended with exit code ${StatusCode}`)
      if (output) await pipeline(await helper.getArchive({ path: '/tmp' }), createWriteStream(output))
    } finally {
      await removeContainer(helper)
    }
  }

  async #createHelper(keys: readonly string[], binds: readonly string[], script: string) {
    const Binds = [...keys.map(key => `${this.nameOf(key)}:${VOLUMES_FOLDER}/${key}`), ...binds]
    return await this.#engine.docker.createContainer({
      Image: await toolkitImage(this.#engine),
      Cmd: [`${TOOLS_FOLDER}/node`, '--eval', script],
      Labels: this.#labels,
      HostConfig: { Binds, NetworkMode: 'none', SecurityOpt: ['label=disable'] },
    })
  }
}

/**
 * Returns a mount for each volume that an image declares inside one of the node's `mounts`. Without it, the engine would
 * hide the node's data there under an empty volume. A `place` is the key of a volume, followed by a path in it. Pure.
 */
export function mountsWithin<Mount extends { readonly target: string; readonly place?: string }>(
  declared: readonly string[],
  mounts: readonly Mount[],
): (Mount & { place: string })[] {
  const innermostFirst = mounts.toSorted((a, b) => b.target.length - a.target.length)
  return declared.flatMap(path => {
    const target = posix.resolve('/', path)
    const outer = innermostFirst.find(mount => `${target}/`.startsWith(`${mount.target}/`))
    if (!outer?.place || outer.target === target) return []
    return { ...outer, target, place: outer.place + target.slice(outer.target.length) }
  })
}

/** Returns a volume of the helper as a tar archive whose paths begin with its key. */
export const readVolume = (helper: Dockerode.Container, key: string) =>
  helper.getArchive({ path: `${VOLUMES_FOLDER}/${key}` })

/** Unpacks an archive of `readVolume` into the helper's volumes, with its owners and modes. */
export async function fillVolume(
  helper: Dockerode.Container,
  archive: NodeJS.ReadableStream,
  signal?: AbortSignal,
): Promise<void> {
  const body = new PassThrough()
  const over = new AbortController()
  const options = { path: VOLUMES_FOLDER, copyUIDGID: false, abortSignal: over.signal }
  await Promise.all([pipeline(archive, body, { signal }), helper.putArchive(body, options)]).finally(() => over.abort())
}
