// Builds the container images. `node tools/images.ts [--cli] [--arch arm64] [TAG]` prints their names and archives as
// JSON. On Debian as root, the build needs no registry and uses buildah, which it installs if necessary. Elsewhere it
// uses Docker or Podman. The archives are cached under a hash of their inputs.
import { createHash } from 'node:crypto'
import { existsSync, mkdtempDisposableSync, readFileSync } from 'node:fs'
import { mkdir, mkdtemp, readdir, readFile, rename, rm, stat, utimes } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { $, ProcessOutput } from 'zx'
import { exclusively } from '../foundation/exclusively.ts'
import { cacheFolder } from '../foundation/programs/cache-folder.ts'
import { nativeBuild } from '../foundation/programs/native-program.ts'
import { canInstall } from './debian-packages.ts'
import { installPrograms } from './debian-programs.ts'
import { type Descriptor, imageArchitecture, writeArchive } from './images/image-archive.ts'
import { baseKey, imageBase } from './images/image-base.ts'
import { INVENTORY_FILE } from './notices/text.ts'
import { writeCachedPackage } from './package.ts'

const root = join(import.meta.dirname, '..')
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string }
/** This limit only ends a build that hangs. A build may run under QEMU. */
const MAX_BUILD_MS = 45 * 60_000
/**
 * The cache keeps this many archives of each image, so that switching between two states of the sources needs no new
 * build.
 */
const KEPT_ARCHIVES = 4

export const imageNames = ['node', 'operator', 'agent'] as const
/** A release has the images for a cluster, and the image of the command. */
export const releasedImages = [...imageNames, 'cli']
export type ImageName = (typeof imageNames)[number]
/** Lists the bundles in each image. tools/images/image-files.ts has the same lists. */
const programs: Readonly<Record<ImageName, readonly string[]>> = {
  node: ['node', 'sidecar', 'execution', 'pod-main', 'throttle-child', 'keeper', 'signature-worker'],
  operator: ['operator', 'lease-worker', 'judge-worker', 'command-server', 'runner', 'results'],
  agent: ['agent'],
}

export interface BuiltImage {
  /** This is the name and tag as the chart has them, such as `trellis-node:0.1.0`. */
  readonly reference: string
  /**
   * This is the path of an archive for containerd and `docker load`. If buildah or Docker 25 or newer built it, it is
   * also an OCI archive.
   */
  readonly archive: string
  /** This is the size of the archive. Its layers are compressed, so a pull transfers as much. */
  readonly bytes: number
}

export interface ImageOptions {
  readonly log?: (line: string) => void
  /**
   * The architecture is `x64` or `arm64`. If it differs from this machine's, the kernel must be able to run its
   * programs, for example through qemu-user-static.
   */
  readonly arch?: string | undefined
  /** The default tag is the version of Trellis. */
  readonly tag?: string
  /** This commit is written into a label. Without it, two commits with the same sources give the same images. */
  readonly revision?: string
}

/**
 * Bundles the current sources, and builds the three images for a cluster. This takes a second if nothing has changed.
 * @throws Error that says what is missing
 */
export async function buildImages(options: ImageOptions = {}): Promise<Record<ImageName, BuiltImage>> {
  await bundle()
  const node = await buildImage('node', options)
  const operator = await buildImage('operator', options)
  return { node, operator, agent: await buildImage('agent', options) }
}

const bundle = () => $({ quiet: true, cwd: root })`${process.execPath} tools/build.mjs`

/** Builds one image from the bundles in dist/, without bundling them again. */
export async function buildImage(name: ImageName, options: ImageOptions = {}): Promise<BuiltImage> {
  for (const file of [`${name}.js`, INVENTORY_FILE])
    if (!existsSync(join(root, 'dist', file))) throw new Error(`dist/${file} is missing: run \`npm run build\``)
  return await buildTarget(
    name,
    programs[name].map(program => `dist/${program}.js`),
    options,
  )
}

/** Builds the image for CI jobs. It has the whole base image and the npm package, with `trellis` as its entry point. */
export async function buildCommandImage(options: ImageOptions = {}): Promise<BuiltImage> {
  using work = mkdtempDisposableSync(join(tmpdir(), 'trellis-image-'))
  const archive = join(work.path, 'trellis.tgz')
  const unpacked = join(work.path, 'package')
  await writeCachedPackage(archive)
  await $({ quiet: true, cwd: work.path })`umask 022 && tar -xzf ${archive}`
  return await buildTarget('cli', [archive, 'tools/notices/command-image.ts'], options, [
    '--build-context',
    `package=${unpacked}`,
  ])
}

/** Builds a target of the Dockerfile, unless the cache has an archive that was built from the same `files`. */
async function buildTarget(
  name: string,
  files: readonly string[],
  options: ImageOptions,
  contexts: readonly string[] = [],
): Promise<BuiltImage> {
  const { log = () => {}, tag = version, revision, arch = process.arch } = options
  const reference = `trellis-${name}:${tag}`
  const folder = join(cacheFolder(), 'images')
  const args = [...buildArguments(revision), ...contexts, `--platform=linux/${imageArchitecture(arch)}`]
  const archive = join(folder, `${name}-${cacheKey(files, arch, [reference, ...buildArguments(revision)])}.tar`)
  await mkdir(folder, { recursive: true })
  await exclusively(join(folder, `lock-${name}`), MAX_BUILD_MS, async () => {
    if (existsSync(archive)) return utimes(archive, new Date(), new Date())
    if (canInstall()) {
      const base = await exclusively(join(folder, 'lock'), MAX_BUILD_MS, async () => {
        await installPrograms({ '/usr/bin/buildah': 'buildah' }, log)
        return await imageBase(folder, arch, log)
      })
      log(`building ${reference}`)
      await buildWithBuildah(name, { base, reference, args, archive })
    } else {
      const program = await containerProgram()
      log(`building ${reference} with ${program}`)
      await buildInContainers(program, name, { reference, args, archive })
    }
    await removeOld(folder, name)
  })
  return { reference, archive, bytes: (await stat(archive)).size }
}

/** Returns the options that set the build arguments of the Dockerfile. */
function buildArguments(revision: string | undefined): string[] {
  const values: Record<string, string> = { VERSION: version, ...(revision !== undefined && { REVISION: revision }) }
  return Object.entries(values).flatMap(([key, value]) => ['--build-arg', `${key}=${value}`])
}

/** Returns a hash of everything that an image is built from. */
function cacheKey(files: readonly string[], arch: string, options: readonly string[]): string {
  const hash = createHash('sha256').update(JSON.stringify([canInstall() ? baseKey(arch) : BASE_DOCKERFILE, options]))
  const notices = ['tools/notices/system.ts', 'tools/notices/text.ts', `dist/${INVENTORY_FILE}`]
  for (const file of [
    'Dockerfile',
    '.dockerignore',
    'tools/images/image-files.ts',
    'foundation/programs/program-files.ts',
    'package-lock.json',
    ...notices,
    nativeBuild(arch),
    ...files,
  ])
    hash.update(readFileSync(resolve(root, file)))
  return hash.digest('hex').slice(0, 16)
}

/** Builds an image with buildah. All times in the image are zero, so the same sources give the same bytes. */
async function buildWithBuildah(
  name: string,
  { base, reference, args, archive }: { base: string; reference: string; args: readonly string[]; archive: string },
): Promise<void> {
  const work = await mkdtemp(join(tmpdir(), 'trellis-images-'))
  // Each build has its own temporary storage. The driver vfs copies every layer as a whole, but works on any file
  // system.
  const storage = ['--root', join(work, 'storage'), '--runroot', join(work, 'run'), '--storage-driver', 'vfs']
  const buildah = $({ quiet: true, cwd: root, env: { ...process.env, TMPDIR: work }, timeout: MAX_BUILD_MS })
  try {
    const options = [
      '--isolation',
      'chroot',
      '--timestamp',
      '0',
      '--layers=false',
      '--identity-label=false',
      '--target',
      name,
      ...args,
    ]
    const from = ['--build-arg', `BASE=oci-archive:${base}`]
    await buildah`buildah ${storage} bud ${options} ${from} -t ${reference} .`
    const layout = join(work, 'layout')
    await buildah`buildah ${storage} push ${reference} ${`oci:${layout}`}`
    const { manifests } = JSON.parse(await readFile(join(layout, 'index.json'), 'utf8')) as { manifests: [Descriptor] }
    const partial = `${archive}.${process.pid}`
    await writeArchive(layout, qualifiedReference(reference), manifests[0], partial)
    await rename(partial, archive)
  } finally {
    await rm(work, { recursive: true, force: true })
  }
}

/** Returns the full name under which Kubernetes, Docker and Podman look up a name without a registry. */
export const qualifiedReference = (reference: string): string => `docker.io/library/${reference}`

async function containerProgram(): Promise<string> {
  for (const program of ['docker', 'podman'])
    if ((await $({ quiet: true, nothrow: true })`${program} info`).exitCode === 0) return program
  throw new Error('building images needs Docker or Podman, but neither `docker info` nor `podman info` succeeds')
}

/** The base for Docker and Podman is Node's slim image, with the programs that the net agent needs. */
const BASE_DOCKERFILE = `FROM docker.io/library/node:26-slim
RUN apt-get update && apt-get install -y --no-install-recommends nftables iproute2 procps
`

async function buildInContainers(
  program: string,
  name: string,
  { reference, args, archive }: { reference: string; args: readonly string[]; archive: string },
): Promise<void> {
  // Archives with attestations cannot be loaded everywhere.
  const env = { ...process.env, BUILDX_NO_DEFAULT_ATTESTATIONS: '1' }
  const run = $({ quiet: true, cwd: root, env, timeout: MAX_BUILD_MS })
  await run({
    input: BASE_DOCKERFILE,
  })`${program} build ${args.filter(arg => arg.startsWith('--platform'))} -t trellis-base -`
  await run`${program} build --target ${name} ${args} --build-arg BASE=trellis-base -t ${qualifiedReference(reference)} .`
  const partial = `${archive}.${process.pid}`
  await run`${program} save -o ${partial} ${qualifiedReference(reference)}`
  await rename(partial, archive)
}

async function removeOld(folder: string, name: string): Promise<void> {
  const files = (await readdir(folder)).filter(file => file.startsWith(`${name}-`)).map(file => join(folder, file))
  const aged = await Promise.all(files.map(async file => ({ file, at: (await stat(file)).mtimeMs })))
  for (const { file } of aged.sort((a, b) => b.at - a.at).slice(KEPT_ARCHIVES)) await rm(file, { force: true })
}

if (import.meta.main) {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: { cli: { type: 'boolean' }, arch: { type: 'string' } },
    })
    if (![undefined, 'x64', 'arm64'].includes(values.arch)) throw new Error('--arch must be x64 or arm64')
    const options = { log: console.error, tag: positionals[0] ?? version, arch: values.arch }
    const images = values.cli ? { cli: await buildCommandImage(options) } : await buildImages(options)
    console.log(JSON.stringify(images, null, 2))
  } catch (error) {
    // `trellis install` quotes the last lines, so they must be the reason and not a stack trace.
    console.error((error instanceof ProcessOutput && error.stderr) || (error as Error).message)
    process.exitCode = 1
  }
}
