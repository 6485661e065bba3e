// Unpacks and changes images without a container runtime.
import { hash } from 'node:crypto'
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { $ } from 'zx'
import { type Descriptor, writeArchive } from '../../tools/images/image-archive.ts'
import { qualifiedReference } from '../../tools/images.ts'

interface ImageConfig {
  readonly User: string
  readonly Env: readonly string[]
  readonly Entrypoint: readonly string[]
  readonly Labels: Readonly<Record<string, string>>
}

export interface ImageContents {
  readonly root: string
  readonly config: ImageConfig
  /**
   * These are the digests of the configuration and of the layers, in order. They identify the image whatever its name
   * is.
   */
  readonly digests: readonly string[]
  /** Paths from the root. */
  readonly files: readonly string[]
}

/** Extracts an OCI archive into a folder `layout` below this one, and reads its manifest and its configuration. */
async function openImage(archive: string, folder: string) {
  const layout = join(folder, 'layout')
  await mkdir(layout, { recursive: true })
  await $({ quiet: true })`tar -C ${layout} -xf ${archive}`
  const blob = ({ digest }: Descriptor) => join(layout, 'blobs', digest.replace(':', '/'))
  const read = async <T>(path: string) => JSON.parse(await readFile(path, 'utf8')) as T
  const [descriptor] = (await read<{ manifests: [Descriptor] }>(join(layout, 'index.json'))).manifests
  const manifest = await read<{ config: Descriptor; layers: Descriptor[] }>(blob(descriptor))
  return { layout, blob, descriptor, manifest, image: await read<{ config: ImageConfig }>(blob(manifest.config)) }
}

/** Writes the same layers under another name and with another digest into the folder, and returns the path of that archive. */
export async function relabelImage(archive: string, reference: string, folder: string): Promise<string> {
  const { layout, blob, descriptor, manifest, image } = await openImage(archive, folder)
  const write = async ({ mediaType }: Descriptor, value: object): Promise<Descriptor> => {
    const text = JSON.stringify(value)
    const written = { mediaType, digest: `sha256:${hash('sha256', text)}`, size: Buffer.byteLength(text) }
    await writeFile(blob(written), text)
    return written
  }
  const Labels = { ...image.config.Labels, 'dev.trellis.test': reference }
  const config = await write(manifest.config, { ...image, config: { ...image.config, Labels } })
  const target = join(folder, 'image.tar')
  await writeArchive(layout, qualifiedReference(reference), await write(descriptor, { ...manifest, config }), target)
  return target
}

/** Unpacks an OCI archive below the folder, which must be empty. Needs root. */
export async function unpackImage(archive: string, folder: string): Promise<ImageContents> {
  const { blob, manifest, image } = await openImage(archive, folder)
  const root = join(folder, 'root')
  await mkdir(root)
  for (const layer of manifest.layers) await $({ quiet: true })`tar -C ${root} -xf ${blob(layer)}`
  const entries = await readdir(root, { recursive: true, withFileTypes: true })
  return {
    root,
    config: image.config,
    digests: [manifest.config, ...manifest.layers].map(({ digest }) => digest),
    files: entries
      .filter(entry => !entry.isDirectory())
      .map(entry => join(entry.parentPath, entry.name).slice(root.length)),
  }
}
