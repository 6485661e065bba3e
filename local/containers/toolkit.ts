// Builds the *toolkit*, the only image that Trellis brings into an engine. It contains /opt/trellis as a pod has it,
// the engine agent, and the programs that the engine agent runs, such as nft and tc. See ADR 27.

import { createHash } from 'node:crypto'
import { existsSync, globSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { findPackageJSON } from 'node:module'
import { basename, dirname, join } from 'node:path'
import { parse } from 'yaml'
import { TOOLS_FOLDER } from '../../api/cluster/pod-layout.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { NATIVE_PROGRAM } from '../../foundation/programs/native-program.ts'
import { isLoader, kernelToolFiles, linkedLibraries, placeLibraries } from '../../foundation/programs/program-files.ts'
import { required } from '../../foundation/required.ts'
import { LocalError } from '../errors.ts'
import { nativeTracer } from '../start/program.ts'
import { type Engine, engineMessage } from './engine.ts'
import { type ContainerFile, tarOf } from './files.ts'
import { ensureImage, findImage, followImageJob } from './pull.ts'

/** An engine never asks a registry for a name below localhost. */
const REPOSITORY = 'localhost/trellis-toolkit'
const BUNDLES = /^(sidecar|execution|signature-worker|[a-z]+-agent|pod-main|throttle-child|keeper)(-part-.*)?\.js$/

/** The built-in node that runs beside an execution client needs these native packages. */
const NATIVE_PACKAGES = ['classic-level', 'sodium-native']

/** The modes do not depend on the umask of the installation, because any user runs these files. */
const copyOf = (from: string, path = from): ContainerFile => ({ from, path, mode: 0o755 })

function tagOf(parts: readonly (string | Uint8Array)[]): string {
  const hash = parts.reduce((sum, part) => sum.update(part), createHash('sha256'))
  return hash.digest('hex').slice(0, 16)
}

/**
 * Returns Node.js, the tracer and the kernel tools with their libraries. Returns a reason instead if this machine has
 * none that fit the engine.
 */
function runtimeFiles({ architecture }: Engine): ContainerFile[] | string {
  const isSame = process.platform === 'linux' && architecture === process.arch.replace('x64', 'amd64')
  const libraries = isSame ? linkedLibraries(process.execPath) : []
  const loader = libraries.find(isLoader)
  if (!loader) return `this machine is not Linux on ${architecture} with glibc`
  const tracer = nativeTracer()
  if ('problem' in tracer) return 'this installation has no tracer'
  const tools = kernelToolFiles()
  if (!tools) return 'this machine lacks one of the packages nftables, iproute2 and util-linux'
  const system = new Map([...placeLibraries(libraries), ...tools])
  return [
    ...['/opt', TOOLS_FOLDER, `${TOOLS_FOLDER}/lib`].map(path => ({ path })),
    ...system.entries().map(([path, from]) => copyOf(from, path)),
    ...libraries.map(from => copyOf(from, `${TOOLS_FOLDER}/lib/${basename(from)}`)),
    copyOf(loader, `${TOOLS_FOLDER}/loader`),
    copyOf(tracer.program, `${TOOLS_FOLDER}/${NATIVE_PROGRAM}`),
    copyOf(process.execPath, `${TOOLS_FOLDER}/node`),
  ]
}

const readManifest = (folder: string) => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))

/** Returns the files of an npm package and of its dependencies, each with its path in the toolkit. */
function packageFiles(name: string, parent: string): ContainerFile[] {
  const folder = dirname(required(findPackageJSON(name, join(parent, 'package.json')), 'package', name))
  const patterns = ['{.,lib/**}/*.{js,json}', `{prebuilds/linux-${process.arch},build/Release}/*.node`]
  // In an image of Alpine, sodium-native looks only for a build for musl, although it runs with our C library.
  const copy = (file: string) =>
    [file, file.replace(/\/(?=sodium-native\.node)/, '-musl/')].map(to =>
      copyOf(join(folder, file), join(TOOLS_FOLDER, 'node_modules', name, to)),
    )
  const needed = Object.keys(readManifest(folder).dependencies ?? {}).flatMap(each => packageFiles(each, folder))
  return [...globSync(patterns, { cwd: folder }).flatMap(copy), ...needed]
}

/**
 * Imports this machine's runtime files as the base image `repo`, unless the engine has it, and returns the `FROM` line
 * of a Dockerfile. The base image has no bundles, so it stays valid when those are rebuilt.
 */
async function fromMachine(engine: Engine, runtime: readonly ContainerFile[], repo: string): Promise<string> {
  const files = [...runtime, ...NATIVE_PACKAGES.flatMap(name => packageFiles(name, packageFolder()))]
  const distinct = new Map(files.map(file => [file.path, file]))
  if (!(await findImage(engine, repo)))
    await followImageJob(await engine.docker.importImage(tarOf([...distinct.values()]), { repo }))
  return `FROM ${repo}`
}

/**
 * Returns the names of the released images that contain the toolkit's files, whether they may be pulled, and the error
 * to throw if they are missing. `why` says why this machine's own files are not used.
 */
function releasedImages(engine: Engine, why: string) {
  const values = parse(readFileSync(join(packageFolder(), 'charts/trellis/values.yaml'), 'utf8'))
  const registry = engine.env.TRELLIS_REGISTRY || dirname(values.agent.image.repository)
  const names = ['node', 'agent'].map(name =>
    join(registry, `trellis-${name}:${readManifest(packageFolder()).version}`),
  )
  const problem = `Trellis needs its images ${names.join(' and ')}, because ${why}`
  const fix =
    'load those of the release or of `npm run images` with `docker load`, or set TRELLIS_REGISTRY to a registry that has them'
  // In a clone of the repository, the chart names no registry. The images must not be pulled then, because the engine
  // would ask Docker Hub, where those names are not ours.
  return {
    names,
    mayPull: registry !== '.',
    missing: (...details: string[]) => new LocalError('no-image', problem, fix, details),
  }
}

/**
 * Returns the files of the toolkit on this machine, or else the images to take them from.
 * @throws LocalError if there are neither
 */
export async function toolkitSource(engine: Engine) {
  const runtime = engine.env.TRELLIS_REGISTRY ? 'TRELLIS_REGISTRY is set' : runtimeFiles(engine)
  if (typeof runtime !== 'string') return runtime
  const released = releasedImages(engine, runtime)
  for (const name of released.mayPull ? [] : released.names)
    if (!(await findImage(engine, name))) throw released.missing()
  return released
}

/** Returns the start of a Dockerfile that takes the tools from the released images. */
function fromRelease([node, agent]: readonly string[]): string {
  const install = JSON.stringify(['/usr/local/bin/node', '/app/execution.js', '--install', TOOLS_FOLDER])
  return `FROM ${node}\nUSER 0\nRUN ${install}\nFROM ${agent}\nENTRYPOINT []\nCOPY --from=0 ${TOOLS_FOLDER} ${TOOLS_FOLDER}`
}

/** Returns the last layer, below the folder `root`. The bundles always come from this installation. */
function bundleFiles(): ContainerFile[] {
  const dist = join(packageFolder(), 'dist')
  const tools = `root${TOOLS_FOLDER}`
  if (!existsSync(dist)) throw new LocalError('no-image', `${dist} is missing`, 'run `npm run build`')
  return [
    ...['root', 'root/run', 'root/opt', tools].map(path => ({ path })),
    { path: 'root/tmp', mode: 0o1777 },
    ...readdirSync(dist).flatMap(name => (BUNDLES.test(name) ? [copyOf(join(dist, name), `${tools}/${name}`)] : [])),
    { path: `${tools}/package.json`, content: '{ "type": "module" }\n' },
  ]
}

/**
 * Returns the name of the toolkit image, and builds the image if the engine does not have it yet.
 * @throws LocalError
 */
export async function toolkitImage(engine: Engine, progress: (line: string) => void = () => {}): Promise<string> {
  const runtime = await toolkitSource(engine)
  const isReleased = 'names' in runtime
  const ids: string[] = []
  if (isReleased)
    for (const image of runtime.names) {
      await ensureImage(engine, image, 'IfNotPresent', progress).catch(({ message }) =>
        Promise.reject(runtime.missing(message)),
      )
      ids.push(required(await findImage(engine, image), 'image', image).Id)
    }
  // Sizes and times stand in for the contents, because hashing Node.js itself would slow down every start.
  const stamp = ({ path, from }: ContainerFile) => `${path} ${from && [statSync(from).size, statSync(from).mtimeMs]}`
  const base = tagOf([
    readManifest(packageFolder()).version,
    ...NATIVE_PACKAGES,
    ...(isReleased ? ids : runtime.map(stamp)),
  ])
  // The bundles are read only once, so that the image has what was hashed, even if a build replaces them meanwhile.
  const bundles = bundleFiles().map(({ from, ...file }) => (from ? { ...file, content: readFileSync(from) } : file))
  const name = `${REPOSITORY}:${tagOf([base, ...bundles.flatMap(({ path, content = '' }) => [path, content])])}`
  if (await findImage(engine, name)) return name
  progress(`copying the tools of Trellis into ${engine.name}, once for this version`)
  try {
    const start = isReleased
      ? fromRelease(runtime.names)
      : await fromMachine(engine, runtime, `${REPOSITORY}:base-${base}`)
    const context = tarOf([{ path: 'Dockerfile', content: `${start}\nCOPY root /\n` }, ...bundles])
    await followImageJob(await engine.docker.buildImage(context, { t: name, forcerm: true, networkmode: 'none' }))
    return name
  } catch (error) {
    if (error instanceof LocalError) throw error
    const message = `${engine.name} cannot build the image with the tools of Trellis: ${engineMessage(error)}`
    throw new LocalError('no-image', message, 'check that the engine has 500 MB of free space and allows builds')
  }
}
