// Collects the files of the images: `node image-files.ts SOURCE TARGET`. The Dockerfile runs it on the base image, so that the
// libraries and the native addons match the image's platform. Writes below TARGET
//   runtime/    Node, the libraries it has loaded, the users
//   node/       the bundles of the node and of sidecars, the native packages, which cannot be bundled, and the native tracer
//   operator/   the bundles of the operator, the runner and the store of results
//   agent/      the net agent's bundle, the native tracer, and the programs of the base that it runs, if BASE has them
// The last three each get the licence notices and the bill of materials of their image, whose version is the variable VERSION.
// Of the repository, only the files that the Dockerfile copies are present.
import {
  chmodSync,
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, relative, resolve } from 'node:path'
import { kernelToolFiles } from '../../foundation/programs/program-files.ts'
import { describeDebianFiles, describeNode } from '../notices/system.ts'
import { BOM_FILE, formatBom, formatNotices, listComponents, NOTICES_FILE, readInventory } from '../notices/text.ts'

const NATIVE_PACKAGES = ['classic-level', 'sodium-native']
/** The operator runs nodes as this user, which is the unprivileged user of distroless images. */
const USER = 65_532

const [sourceArgument, targetArgument] = process.argv.slice(2)
if (sourceArgument === undefined || targetArgument === undefined) {
  console.error('usage: node image-files.ts SOURCE TARGET')
  process.exit(3)
}
const source = resolve(sourceArgument)
const target = resolve(targetArgument)
const modules = join(source, 'node_modules')
const require = createRequire(join(modules, '_'))

/** Copies the target of a link under the link's own path. */
function copy(from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true })
  copyFileSync(realpathSync(from), to)
  chmodSync(to, /\.(js|json|node|md)$|LICENSE$/.test(to) ? 0o644 : 0o755)
}

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text, { mode: 0o644 })
}

/**
 * Copies Node and the libraries that it has loaded, writes the files of users, and returns the paths of the libraries.
 * Since glibc 2.34, Node loads no further libraries later.
 */
function copyRuntime(folder: string): string[] {
  copy(process.execPath, join(folder, '/usr/local/bin/node'))
  const report = process.report.getReport() as unknown as { sharedObjects: string[] }
  // A shared object without a path comes from the kernel. An addon is copied together with its package.
  const libraries = report.sharedObjects.filter(library => library.startsWith('/') && !library.startsWith(modules))
  for (const library of libraries) copy(library, join(folder, library))
  write(join(folder, 'etc/passwd'), `root:x:0:0::/:/sbin/nologin\ntrellis:x:${USER}:${USER}::/:/sbin/nologin\n`)
  write(join(folder, 'etc/group'), `root:x:0:\ntrellis:x:${USER}:\n`)
  write(join(folder, 'etc/nsswitch.conf'), 'hosts: files dns\n')
  return libraries
}

function copyBundles(names: readonly string[], folder: string): void {
  for (const name of names) {
    const script = join(source, 'dist', `${name}.js`)
    if (!existsSync(script)) throw new Error(`${script} is missing: run \`npm run build\``)
    copy(script, join(folder, `${name}.js`))
    for (const file of readdirSync(dirname(script)))
      if (file.startsWith(`${name}-part-`)) copy(join(dirname(script), file), join(folder, file))
  }
  write(join(folder, 'package.json'), '{ "type": "module" }\n')
  copy(join(source, 'LICENSE'), join(folder, 'LICENSE'))
}

/**
 * Copies the programs that the net agent runs, their libraries, and the tables of delay distributions. Returns the
 * paths of the programs and libraries.
 */
function copyKernelTools(folder: string): string[] {
  // Only the agent's image needs them; the Dockerfile checks for them when it builds that image.
  return [...(kernelToolFiles() ?? [])].flatMap(([path, from]) => {
    const isTables = statSync(from).isDirectory()
    if (isTables) cpSync(from, join(folder, path), { recursive: true, dereference: true })
    else copy(from, join(folder, path))
    return isTables ? [] : [from]
  })
}

/**
 * Copies the loaded files of the native packages and their dependencies, with the manifest and the licence of each
 * package.
 */
function copyNativePackages(folder: string): void {
  const loaded = Object.keys(require.cache).filter(file => file.startsWith(modules))
  const packages = new Set(loaded.map(file => join(modules, relative(modules, file).replace(/\/.*/, ''))))
  const manifestsAndLicenses = [...packages].flatMap(root =>
    readdirSync(root).flatMap(name => (/^package\.json$|^licen[cs]e/i.test(name) ? [join(root, name)] : [])),
  )
  for (const file of [...loaded, ...manifestsAndLicenses]) copy(file, join(folder, relative(source, file)))
}

/** Writes the notices and the bill of materials for Node, these programs and native packages, and the Debian packages of these files. */
function writeNotices(
  image: string,
  folder: string,
  contents: readonly string[],
  debianFiles: readonly string[],
): void {
  const bundled = listComponents(readInventory(join(source, 'dist')), contents)
  const ofTracer = image !== 'operator' ? require(join(source, 'native/third-party.json')).components : []
  const components = [describeNode(), ...bundled, ...ofTracer, ...describeDebianFiles(debianFiles)]
  write(join(folder, NOTICES_FILE), formatNotices(`The image trellis-${image}`, components))
  const subject = { type: 'container', name: `trellis-${image}`, version: process.env.VERSION ?? 'unknown' } as const
  write(join(folder, BOM_FILE), formatBom(subject, components))
}

// The addons are loaded first, so that their libraries are among the loaded ones. If a module is not found here, add it
// to .dockerignore, which lists what the build gets.
for (const name of NATIVE_PACKAGES) require(name)
const runtimeLibraries = copyRuntime(join(target, 'runtime'))

const nodePrograms = ['node', 'sidecar', 'execution', 'pod-main', 'throttle-child', 'keeper', 'signature-worker']
copyBundles(nodePrograms, join(target, 'node'))
copyNativePackages(join(target, 'node'))
copy(join(source, `native/linux-${process.arch}/trellis-native`), join(target, 'node/trellis-native'))
writeNotices('node', join(target, 'node'), [...nodePrograms, ...NATIVE_PACKAGES], runtimeLibraries)

const operatorPrograms = ['operator', 'lease-worker', 'judge-worker', 'command-server', 'runner', 'results']
copyBundles(operatorPrograms, join(target, 'operator'))
writeNotices('operator', join(target, 'operator'), operatorPrograms, runtimeLibraries)

copyBundles(['agent'], join(target, 'agent/app'))
copy(join(source, `native/linux-${process.arch}/trellis-native`), join(target, 'agent/app/trellis-native'))
const agentFiles = copyKernelTools(join(target, 'agent'))
writeNotices('agent', join(target, 'agent/app'), ['agent'], [...runtimeLibraries, ...agentFiles])
