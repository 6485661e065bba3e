// Writes and reads reproducible OCI archives, so that images can be made without a registry.
import { createHash, hash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { mkdir, mkdtemp, mkdtempDisposable, readFile, rename, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { $ } from 'zx'

/** Returns the name that images have for an architecture of Node.js. */
export const imageArchitecture = (arch: string): string => (arch === 'x64' ? 'amd64' : arch)
export const architecture = imageArchitecture(process.arch)
const reproducibly = ['--sort=name', '--mtime=@0', '--owner=0', '--group=0', '--numeric-owner']

export interface ImageSource {
  /** The reference has the form `name:tag`. */
  readonly reference: string
  /** This folder becomes the root of the image. */
  readonly folder: string
  readonly entrypoint: readonly string[]
  /** These variables are set in addition to PATH. Each has the form `NAME=value`. */
  readonly env?: readonly string[]
  /** The default is the architecture of this machine. */
  readonly architecture?: string
}

/** Writes an image with one layer, which has the contents of the folder, as an archive to `file`. */
export async function writeImage(
  { reference, folder, entrypoint, env = [], ...source }: ImageSource,
  file: string,
): Promise<void> {
  const work = await mkdtemp(join(tmpdir(), 'trellis-image-'))
  try {
    const blobs = join(work, 'blobs/sha256')
    await mkdir(blobs, { recursive: true })
    const blob = async (path: string) => {
      const hasher = createHash('sha256')
      await pipeline(createReadStream(path), hasher)
      const hex = hasher.digest('hex')
      await rename(path, join(blobs, hex))
      return { digest: `sha256:${hex}`, size: (await stat(join(blobs, hex))).size }
    }
    const json = async (value: object) => {
      const path = join(work, 'json')
      await writeFile(path, JSON.stringify(value))
      return blob(path)
    }
    await $({ quiet: true })`tar -C ${folder} ${reproducibly} -cf ${join(work, 'layer')} .`
    const layer = await blob(join(work, 'layer'))
    const config = await json({
      architecture: source.architecture ?? architecture,
      os: 'linux',
      created: '1970-01-01T00:00:00Z',
      config: {
        Entrypoint: entrypoint,
        Env: ['PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', ...env],
      },
      rootfs: { type: 'layers', diff_ids: [layer.digest] },
    })
    const type = 'application/vnd.oci.image'
    const manifest = await json({
      schemaVersion: 2,
      mediaType: `${type}.manifest.v1+json`,
      config: { mediaType: `${type}.config.v1+json`, ...config },
      layers: [{ mediaType: `${type}.layer.v1.tar`, ...layer }],
    })
    await writeFile(join(work, 'oci-layout'), JSON.stringify({ imageLayoutVersion: '1.0.0' }))
    await writeArchive(work, reference, { mediaType: `${type}.manifest.v1+json`, ...manifest }, file)
  } finally {
    await rm(work, { recursive: true, force: true })
  }
}

/** The descriptor of a blob in an OCI layout. */
export interface Descriptor {
  readonly mediaType: string
  readonly digest: string
  readonly size: number
}

/**
 * Packs the folder of an OCI layout as an archive that container runtimes import under exactly this reference. Versions of
 * Docker that do not read OCI layouts find the image by manifest.json.
 */
export async function writeArchive(
  layout: string,
  reference: string,
  manifest: Descriptor,
  file: string,
): Promise<void> {
  const annotations = { 'io.containerd.image.name': reference, 'org.opencontainers.image.ref.name': reference }
  const index = { schemaVersion: 2, manifests: [{ ...manifest, annotations }] }
  await writeFile(join(layout, 'index.json'), JSON.stringify(index))
  const blob = ({ digest }: Pick<Descriptor, 'digest'>) => join('blobs', digest.replace(':', '/'))
  const { config, layers } = JSON.parse(await readFile(join(layout, blob(manifest)), 'utf8')) as {
    config: Descriptor
    layers: Descriptor[]
  }
  const forDocker = [{ Config: blob(config), RepoTags: [reference], Layers: layers.map(blob) }]
  await writeFile(join(layout, 'manifest.json'), JSON.stringify(forDocker))
  await mkdir(dirname(file), { recursive: true })
  await $({ quiet: true })`tar -C ${layout} ${reproducibly} -cf ${file} oci-layout index.json manifest.json blobs`
}

/** Returns the text of a file in an image, by its path from the root. @throws Error if no layer has it */
export async function readImageFile(archive: string, path: string): Promise<string> {
  const run = $({ quiet: true })
  const [{ Layers }] = (await run`tar -xOf ${archive} manifest.json`).json<[{ Layers: string[] }]>()
  await using work = await mkdtempDisposable(join(tmpdir(), 'trellis-image-'))
  for (const layer of Layers.toReversed()) {
    // The layer is extracted to a file first, because tar cannot detect compression in a pipe.
    await run`tar -C ${work.path} -xf ${archive} ${layer}`
    const { ok, stdout } = await run({ nothrow: true })`tar -xOf ${join(work.path, layer)} ${path}`
    if (ok) return stdout
  }
  throw new Error(`the image ${archive} has no file /${path}`)
}

/**
 * Joins the OCI archives of one image, by their architectures, into an OCI layout in the folder. Its only entry is an index from
 * which a machine chooses its own image. @throws Error if an archive is for another architecture
 */
export async function writeImageIndex(archives: Readonly<Record<string, string>>, layout: string): Promise<void> {
  const blob = (digest: string) => join(layout, 'blobs', digest.replace(':', '/'))
  const read = async <T>(path: string) => JSON.parse(await readFile(path, 'utf8')) as T
  const manifests = []
  for (const [wanted, archive] of Object.entries(archives)) {
    await $({ quiet: true })`tar -C ${layout} -xf ${archive} oci-layout index.json blobs`
    const [{ mediaType, digest, size }] = (await read<{ manifests: [Descriptor] }>(join(layout, 'index.json')))
      .manifests
    const { config } = await read<{ config: Descriptor }>(blob(digest))
    const { os, architecture } = await read<{ os: string; architecture: string }>(blob(config.digest))
    if (architecture !== wanted) throw new Error(`${archive} is an image for ${architecture}; build it on ${wanted}`)
    manifests.push({ mediaType, digest, size, platform: { os, architecture } })
  }
  const mediaType = 'application/vnd.oci.image.index.v1+json'
  const text = JSON.stringify({ schemaVersion: 2, mediaType, manifests })
  const index = { mediaType, digest: `sha256:${hash('sha256', text)}`, size: text.length }
  await writeFile(blob(index.digest), text)
  await writeFile(join(layout, 'index.json'), JSON.stringify({ schemaVersion: 2, manifests: [index] }))
}
