// Collects the files of the images: `node image-files.ts SOURCE TARGET`. The Dockerfile runs it on the base image, so that the
// libraries and the native addons match the image's platform. Writes below TARGET
//   runtime/    Node, the libraries it has loaded, the users
//   node/       the bundles of the node and of companions, and the native packages, which cannot be bundled
//   operator/   the bundles of the operator and of the runner
//   agent/      the net agent's bundle, and the programs of the base that it runs, if BASE has them
// Imports nothing from the repository, of which only the files that the Dockerfile copies are present.
import { execFileSync } from 'node:child_process'
import {
  chmodSync,
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  writeFileSync,
} from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, relative, resolve } from 'node:path'

const NATIVE_PACKAGES = ['classic-level', 'sodium-native']
/** The unprivileged user of distroless images, as which operator/kubernetes runs nodes. */
const USER = 65_532

const [source, target] = process.argv.slice(2).map(path => resolve(path))
if (!source || !target) {
  console.error('usage: node image-files.ts SOURCE TARGET')
  process.exit(3)
}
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

/** Node with its loaded libraries. Since glibc 2.34 Node loads none later. */
function runtime(folder: string): void {
  copy(process.execPath, join(folder, '/usr/local/bin/node'))
  const report = process.report.getReport() as unknown as { sharedObjects: string[] }
  // An object without a path belongs to the kernel; the addon is copied with its package.
  for (const library of report.sharedObjects)
    if (library.startsWith('/') && !library.startsWith(modules)) copy(library, join(folder, library))
  write(join(folder, 'etc/passwd'), `root:x:0:0::/:/sbin/nologin\ntrellis:x:${USER}:${USER}::/:/sbin/nologin\n`)
  write(join(folder, 'etc/group'), `root:x:0:\ntrellis:x:${USER}:\n`)
  write(join(folder, 'etc/nsswitch.conf'), 'hosts: files dns\n')
}

function bundle(names: readonly string[], folder: string): void {
  for (const name of names) {
    const script = join(source!, 'dist', `${name}.js`)
    if (!existsSync(script)) throw new Error(`${script} is missing: run \`npm run build\``)
    copy(script, join(folder, `${name}.js`))
    for (const file of readdirSync(dirname(script)))
      if (file.startsWith(`${name}-part-`)) copy(join(dirname(script), file), join(folder, file))
  }
  write(join(folder, 'package.json'), '{ "type": "module" }\n')
  copy(join(source!, 'LICENSE'), join(folder, 'LICENSE'))
}

/** The programs of the net agent with their libraries, and the tables of delay distributions. */
function kernelTools(folder: string): void {
  for (const name of ['nft', 'tc', 'ip']) {
    const program = ['/usr/sbin', '/sbin', '/usr/bin', '/bin'].map(path => join(path, name)).find(existsSync)
    // Only the agent's image needs them; the Dockerfile checks for them when it builds that image.
    if (program === undefined) return
    // With this variable the loader lists the libraries instead of running the program: `libmnl.so.0 => /lib/... (0x...)`.
    const env = { LD_TRACE_LOADED_OBJECTS: '1' }
    for (const [, library] of execFileSync(program, { env, encoding: 'utf8' }).matchAll(/=> (\/\S+)/g))
      copy(library!, join(folder, library!))
    copy(program, join(folder, 'usr/sbin', name))
  }
  const machine = process.arch === 'arm64' ? 'aarch64' : 'x86_64'
  for (const tables of [`/usr/lib/${machine}-linux-gnu/tc`, '/usr/lib/tc'])
    if (existsSync(tables)) cpSync(tables, join(folder, tables), { recursive: true, dereference: true })
}

/** What was loaded of the native packages and their dependencies, with the manifest and the licence of each. */
function nativePackages(folder: string): void {
  const loaded = Object.keys(require.cache).filter(file => file.startsWith(modules))
  const packages = new Set(loaded.map(file => join(modules, relative(modules, file).split('/')[0]!)))
  const papers = [...packages].flatMap(root =>
    readdirSync(root).flatMap(name => (/^package\.json$|^licen[cs]e/i.test(name) ? [join(root, name)] : [])),
  )
  for (const file of [...loaded, ...papers]) copy(file, join(folder, relative(source!, file)))
}

// Load the addons first, so that their libraries are among the loaded ones. A module that is not found is missing in .dockerignore.
for (const name of NATIVE_PACKAGES) require(name)
runtime(join(target, 'runtime'))
bundle(['node', 'companion', 'execution', 'pause-child', 'signature-worker'], join(target, 'node'))
nativePackages(join(target, 'node'))
bundle(['operator', 'runner'], join(target, 'operator'))
bundle(['agent'], join(target, 'agent/app'))
kernelTools(join(target, 'agent'))
