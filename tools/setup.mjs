// Installs the locked dependencies into node_modules when they are missing or stale. It is plain JavaScript, so that a
// Node that is too old gets as far as the check of its version.
// With --demo it installs only what the demo needs, and a later call without that option adds the rest.
import { spawn, spawnSync } from 'node:child_process'
import { createHash, randomUUID } from 'node:crypto'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'

if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(`✗ Trellis needs Node 26 or newer, but this is ${process.version}; install it from https://nodejs.org`)
  process.exit(3)
}
// These imports follow the check, because an older Node may be unable to load TypeScript.
const { tryLock } = await import('../foundation/try-lock.ts')
const { demoManifest, withArchives } = await import('./install-plan.ts')
const { printProgress } = await import('./progress-lines.ts')

const root = join(import.meta.dirname, '..')
const modules = join(root, 'node_modules')
// The demo must not remove the tools of development from a clone that has them.
const isForDemo = process.argv.includes('--demo') && !existsSync(join(modules, 'vitest'))
const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const lock = readFileSync(join(root, 'package-lock.json'))
const complete = createHash('sha256').update(lock).digest('hex')
const wanted = isForDemo ? `demo ${complete}` : complete
const stamp = join(modules, '.installed-lock')
const readStamp = () => (existsSync(stamp) ? readFileSync(stamp, 'utf8') : '')
const isInstalled = () => [wanted, complete].includes(readStamp())
/**
 * This folder in node_modules has the lock against concurrent installations, and the drafts in which packages are
 * installed before they are moved into place.
 */
const WORK = '.setup'
// No dependency needs its install script, because classic-level, sodium-native and esbuild ship prebuilt binaries.
const NPM_OPTIONS = ['--ignore-scripts', '--no-progress', '--loglevel=error']
// An npm command that runs this script passes its own options on, such as those of `npm install --global`.
const IN_PROJECT = ['--global=false', '--location=project', '--dry-run=false']
const shell = process.platform === 'win32'

/** Runs a program, and resolves with true if it succeeds. All its output goes to stderr. */
async function run(cwd, program, args) {
  const child = spawn(program, args, { cwd, shell, stdio: ['ignore', 2, 2] })
  child.on('error', error => console.error(error.message))
  return (await new Promise(resolve => child.on('close', resolve))) === 0
}

/** Installs the packages in that folder, as a separate npm project. Resolves with true if npm succeeds. */
async function installPackages(cwd) {
  writeFileSync(join(cwd, 'package.json'), JSON.stringify(isForDemo ? demoManifest(manifest) : manifest))
  if (existsSync(join(root, '.npmrc'))) cpSync(join(root, '.npmrc'), join(cwd, '.npmrc'))
  const install = lockText => {
    writeFileSync(join(cwd, 'package-lock.json'), lockText)
    // The build needs the development packages, which npm leaves out with NODE_ENV=production, as in some CI jobs.
    return run(cwd, 'npm', ['ci', '--include=dev', '--no-audit', '--no-fund', ...IN_PROJECT, ...NPM_OPTIONS])
  }
  const registry = spawnSync('npm', ['config', 'get', 'registry'], { cwd, shell, encoding: 'utf8' }).stdout?.trim()
  if (registry && (await install(JSON.stringify(withArchives(JSON.parse(lock), registry))))) return true
  // A private registry may keep its archives at other addresses, and a scope may have its own registry.
  console.error('trellis: trying again, and asking the registry for the address of each package ...')
  return await install(lock)
}

/** Moves the contents of `source` into `target` by renaming, so that no file of `target` is missing at any moment. */
function moveInto(target, source) {
  for (const entry of readdirSync(source, { withFileTypes: true })) {
    const from = join(source, entry.name)
    const to = join(target, entry.name)
    if (entry.isDirectory() && existsSync(to)) moveInto(to, from)
    else renameSync(from, to)
  }
}

/** Takes the lock until this process ends. */
async function takeLock(path) {
  const own = `${process.pid}-${randomUUID()}`
  process.on('exit', () => rmSync(join(path, own), { force: true }))
  for (let known, pid = await tryLock(path, own); pid !== undefined; known = pid, pid = await tryLock(path, own)) {
    // A setup that was killed in an earlier container may have had our pid.
    if (pid === process.pid) rmSync(path, { recursive: true })
    else if (pid !== known)
      console.error(`trellis: waiting for process ${pid}, which installs here too; if it does not, delete ${path}`)
    await delay(200)
  }
}

function removeAll(folder, isUnwanted) {
  for (const name of readdirSync(folder).filter(isUnwanted)) rmSync(join(folder, name), { recursive: true })
}

if (isInstalled()) process.exit(0)
printProgress(() => 'installing dependencies')
const work = join(modules, WORK)
mkdirSync(work, { recursive: true })
await takeLock(join(work, 'lock'))
if (isInstalled()) process.exit(0)

const hasDemo = readStamp() === `demo ${complete}`
console.error(
  hasDemo
    ? 'trellis: the demo installed only what it needs; installing the rest (npm ci) ...'
    : 'trellis: installing dependencies (npm ci) ...',
)
// Each attempt has its own draft, because the npm process of an attempt that was killed may still be writing.
const draft = mkdtempSync(join(work, 'draft-'))
if (!(await installPackages(draft))) {
  console.error('trellis: the installation failed; the messages above say why')
  process.exit(3)
}
// The packages of the demo are the same in a complete installation. They stay, because the demo may be running.
if (!hasDemo) {
  // Until now the stamp has described the old packages. It is removed first, so that an interrupted replacement does
  // not look complete.
  rmSync(stamp, { force: true })
  // The folder itself stays, because it may be a mounted volume.
  removeAll(modules, name => name !== WORK)
}
moveInto(modules, join(draft, 'node_modules'))
writeFileSync(stamp, wanted)
removeAll(work, name => name.startsWith('draft-'))
