// Makes the npm package of Trellis.
import { hash } from 'node:crypto'
import {
  copyFileSync,
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { $ } from 'zx'
import { CLONE_FILE } from '../foundation/package-folder.ts'
import { nativeBuild } from '../foundation/programs/native-program.ts'
import ofTracer from '../native/third-party.json' with { type: 'json' }
import { fingerprint, fingerprintInputs, fingerprintOutputs } from './build-stamp.ts'
import { nativePackageNames, programOfFile, WEBRTC_PACKAGE } from './bundles.ts'
import { findWithDependencies } from './notices/bundled.ts'
import { BOM_FILE, formatBom, formatNotices, listComponents, NOTICES_FILE, readInventory } from './notices/text.ts'
import { packFolder, stageFiles } from './staging.ts'

const root = join(import.meta.dirname, '..')
const PACKAGE_CACHE = join(root, 'node_modules/.cache/package')
const run = $({ quiet: true, cwd: root, stdio: ['ignore', 'pipe', 'pipe'] })

interface Manifest {
  readonly version: string
  readonly private: boolean
  readonly scripts: object
  readonly dependencies: Readonly<Record<string, string>>
  readonly devDependencies: object
  readonly overrides: object
}

/** Besides its bundles, the package has these files, which the command reads at run time or which document it. */
const packageFiles = [
  'bin/trellis',
  'native/README.md',
  nativeBuild('x64'),
  nativeBuild('arm64'),
  'clients/presets/*.yaml',
  'examples',
  'charts',
  'schemas',
  'docs',
  '*.md',
  'LICENSE',
]
/**
 * The archive contains these packages, so that it installs without a network. The native ones cannot be bundled, and
 * the type declaration of a run's record needs zod.
 */
const unbundled = [...nativePackageNames, 'zod']
/** These files of the unbundled packages are left out: sources, tests, documentation and builds for other platforms. */
const NOT_FOR_RUNNING = /^(deps|src|test)$|^prebuilds\/(?!darwin-|linux-(x64|arm64))|\.(bare|md)$(?<!LICENSE\.md)/
/** Only the images need these programs. The package has every other program that tools/build.mjs bundles. */
const onlyInImages = ['operator', 'lease-worker', 'judge-worker', 'command-server', 'runner', 'results', 'agent']

/**
 * Builds the programs, and writes the package to `file`, a .tgz that npm can install or publish. With `namesClone` it is meant for
 * this machine only, and `trellis install` builds its images in this clone.
 */
export async function writePackage(file: string, { namesClone = false } = {}): Promise<void> {
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as Manifest
  const staging = mkdtempSync(join(tmpdir(), 'trellis-package-'))
  try {
    await stagePackage(join(staging, 'package'), manifest)
    if (namesClone) writeFileSync(join(staging, 'package', CLONE_FILE), root)
    packFolder(staging, file)
  } finally {
    rmSync(staging, { recursive: true, force: true })
  }
}

/** Writes the same bytes as `writePackage`, but reuses the last archive if neither the sources nor the packed files have changed. */
export async function writeCachedPackage(file: string): Promise<void> {
  await run`${process.execPath} tools/build.mjs`
  const patterns = packageFiles.flatMap(pattern => [pattern, `${pattern}/**/*`])
  const packed = globSync(patterns, { cwd: root, exclude: ['**/node_modules'] })
  const key = hash('sha256', [fingerprintInputs(root), fingerprintOutputs(root), fingerprint(root, packed)].join())
  const cached = join(PACKAGE_CACHE, `${key}.tgz`)
  try {
    return copyFileSync(cached, file)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
  }
  // There is no lock, because a process with a low priority could hold it for minutes.
  await writePackage(file)
  mkdirSync(PACKAGE_CACHE, { recursive: true })
  for (const older of globSync('*.tgz', { cwd: PACKAGE_CACHE })) rmSync(join(PACKAGE_CACHE, older), { force: true })
  const draft = `${cached}.${process.pid}`
  copyFileSync(file, draft)
  renameSync(draft, cached)
}

async function stagePackage(folder: string, manifest: Manifest): Promise<void> {
  await run`${process.execPath} tools/build.mjs`
  const inventory = readInventory(join(root, 'dist'))
  const programs = Object.keys(inventory.programs).filter(program => !onlyInImages.includes(program))
  const bundles = readdirSync(join(root, 'dist')).filter(file => programs.includes(programOfFile(file)))
  mkdirSync(folder, { recursive: true })
  const components = [...listComponents(inventory, [...programs, ...nativePackageNames]), ...ofTracer.components]
  writeFileSync(join(folder, NOTICES_FILE), formatNotices('The package trellis', components))
  const subject = { type: 'application', name: 'trellis', version: manifest.version } as const
  writeFileSync(join(folder, BOM_FILE), formatBom(subject, components))
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(releasedManifest(manifest), null, 2)}\n`)
  stageFiles(folder, [...packageFiles, ...bundles.map(file => `dist/${file}`)])
  const modules = join(root, 'node_modules')
  for (const from of new Set(unbundled.flatMap(name => [...findWithDependencies(name, root)]))) {
    const filter = (path: string) => !NOT_FOR_RUNNING.test(relative(from, path))
    cpSync(from, join(folder, 'node_modules', relative(modules, from)), { recursive: true, filter })
  }
  // `npm run typecheck` checks the types. Errors in the declarations are still reported.
  const options = ['--noCheck', '--checkers', '1', '--outDir', join(folder, 'dist/types')]
  await run`${join(root, 'node_modules/.bin/tsc')} -p sdk/library ${options}`
}

/** Returns the package.json of the release. */
function releasedManifest(manifest: Manifest): object {
  const { private: _private, scripts: _scripts, overrides: _overrides, ...published } = manifest
  const { devDependencies: _development, dependencies, ...rest } = published
  return {
    ...rest,
    dependencies: Object.fromEntries(unbundled.map(name => [name, dependencies[name]])),
    bundleDependencies: unbundled,
    // Yarn would otherwise keep the package in a zip file, from which the tracer cannot be started.
    preferUnplugged: true,
    // npm installs optional dependencies, but not optional peers.
    peerDependencies: { [WEBRTC_PACKAGE]: dependencies[WEBRTC_PACKAGE], vitest: '>=5' },
    peerDependenciesMeta: { [WEBRTC_PACKAGE]: { optional: true }, vitest: { optional: true } },
  }
}
