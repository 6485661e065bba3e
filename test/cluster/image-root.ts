// Unpacks the layers of an image without a container runtime. Needs root.
import { mkdir, readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { $ } from 'zx'

interface ImageConfig {
  readonly User: string
  readonly Env: readonly string[]
  readonly Entrypoint: readonly string[]
  readonly Labels: Readonly<Record<string, string>>
}

export interface ImageContents {
  readonly root: string
  readonly config: ImageConfig
  /** Digests of the configuration and of the layers, in order: what the image is, whatever it is called. */
  readonly digests: readonly string[]
  /** Paths from the root. */
  readonly files: readonly string[]
}

interface Descriptor {
  readonly digest: string
}

/** Unpacks an OCI archive below the folder, which must be empty. */
export async function unpackImage(archive: string, folder: string): Promise<ImageContents> {
  const [layout, root] = [join(folder, 'layout'), join(folder, 'root')]
  await Promise.all([mkdir(layout, { recursive: true }), mkdir(root, { recursive: true })])
  await $({ quiet: true })`tar -C ${layout} -xf ${archive}`
  const blob = ({ digest }: Descriptor) => join(layout, 'blobs', digest.replace(':', '/'))
  const read = async <T>(path: string) => JSON.parse(await readFile(path, 'utf8')) as T
  const { manifests } = await read<{ manifests: [Descriptor] }>(join(layout, 'index.json'))
  const manifest = await read<{ config: Descriptor; layers: Descriptor[] }>(blob(manifests[0]))
  for (const layer of manifest.layers) await $({ quiet: true })`tar -C ${root} -xf ${blob(layer)}`
  const entries = await readdir(root, { recursive: true, withFileTypes: true })
  return {
    root,
    config: (await read<{ config: ImageConfig }>(blob(manifest.config))).config,
    digests: [manifest.config, ...manifest.layers].map(({ digest }) => digest),
    files: entries
      .filter(entry => !entry.isDirectory())
      .map(entry => join(entry.parentPath, entry.name).slice(root.length)),
  }
}
