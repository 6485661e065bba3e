// Makes the npm package of Trellis.
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { $ } from 'zx'
import { CLONE_FILE } from '../foundation/package-folder.ts'
import { nativePackageNames, programOfFile, WEBRTC_PACKAGE } from './bundles.ts'
import { findWithDependencies } from './notices/bundled.ts'
import { BOM_FILE, formatBom, formatNotices, listComponents, NOTICES_FILE, readInventory } from './notices/text.ts'
import { packFolder, stageFiles } from './staging.ts'

const root = join(import.meta.dirname, '..')
const run = $({ quiet: true, cwd: root, stdio: ['ignore', 'pipe', 'pipe'] })

interface Manifest {
  readonly version: string
  readonly private: boolean
  readonly scripts: object
  readonly dependencies: Readonly<Record<string, string>>
  readonly devDependencies: object
  readonly optionalDependencies: object
  readonly overrides: object
}

/** Patterns of what the package has besides its bundles: what the command reads at run time, and the documentation. */
const packageFiles = [
  'bin/trellis',
  'native/README.md',
  'clients/presets/*.yaml',
  'examples',
  'charts',
  'schemas',
  'docs',
  '*.md',
  'LICENSE',
]
/** What cannot be bundled, and zod for the type of a record. They are in the archive, so that it installs without a network. */
const unbundled = [...nativePackageNames, 'zod']
const NOT_FOR_RUNNING = /^(deps|src|test)$|^prebuilds\/(?!darwin-|linux-(x64|arm64))|\.(bare|md)$(?<!LICENSE\.md)/
/** The package has every other program that tools/build.mjs bundles. */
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

async function stagePackage(folder: string, manifest: Manifest): Promise<void> {
  await run`${process.execPath} tools/build.mjs`
  const inventory = readInventory(join(root, 'dist'))
  const programs = Object.keys(inventory.programs).filter(program => !onlyInImages.includes(program))
  const bundles = readdirSync(join(root, 'dist')).filter(file => programs.includes(programOfFile(file)))
  mkdirSync(folder, { recursive: true })
  const components = listComponents(inventory, [...programs, ...nativePackageNames])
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

/** Returns the package.json of the release. Publishing adds the packages of the platforms, once they have names that are ours. */
function releasedManifest(manifest: Manifest): object {
  const { private: _private, scripts: _scripts, overrides: _overrides, ...published } = manifest
  // The optional dependencies are Node, which npm would link as the `node` of the user's scripts.
  const { devDependencies: _development, optionalDependencies: _node, dependencies, ...rest } = published
  return {
    ...rest,
    dependencies: Object.fromEntries(unbundled.map(name => [name, dependencies[name]])),
    bundleDependencies: unbundled,
    // npm installs optional dependencies, but not optional peers.
    peerDependencies: { [WEBRTC_PACKAGE]: dependencies[WEBRTC_PACKAGE], vitest: '>=4' },
    peerDependenciesMeta: { [WEBRTC_PACKAGE]: { optional: true }, vitest: { optional: true } },
  }
}
