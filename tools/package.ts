// Makes the npm package of a release. It has the files of `npm pack` without those that are never used, and the same
// bytes on every machine.
import { hash } from 'node:crypto'
import { copyFileSync, cpSync, globSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { $ } from 'zx'
import { CLONE_FILE } from '../foundation/package-folder.ts'
import manifest from '../package.json' with { type: 'json' }
import { fingerprint, fingerprintInputs, fingerprintOutputs } from './build-stamp.ts'
import { findWithDependencies } from './notices/bundled.ts'
import { describeBundles, listPackagePaths } from './package-contents.ts'
import { packFolder, stageFiles } from './staging.ts'

const root = join(import.meta.dirname, '..')
const PACKAGE_CACHE = join(root, 'node_modules/.cache/package')
const run = $({ quiet: true, cwd: root, stdio: ['ignore', 'pipe', 'pipe'] })

/**
 * The archive contains these packages, so that it installs without a network. The native ones cannot be bundled, and
 * the type declaration of a run's record needs zod.
 */
const unbundled = Object.keys(manifest.dependencies)
/** These files of the unbundled packages are left out: sources, tests, documentation and builds for other platforms. */
const NOT_FOR_RUNNING = /^(deps|src|test)$|^prebuilds\/(?!darwin-|linux-(x64|arm64))|\.(bare|md)$(?<!LICENSE\.md)/

/**
 * Builds the programs, and writes the package to `file`, a .tgz that npm can install or publish. With `namesClone` it is meant for
 * this machine only, and `trellis install` builds its images in this clone.
 */
export async function writePackage(file: string, { namesClone = false } = {}): Promise<void> {
  const staging = mkdtempSync(join(tmpdir(), 'trellis-package-'))
  try {
    await stagePackage(join(staging, 'package'))
    if (namesClone) writeFileSync(join(staging, 'package', CLONE_FILE), root)
    packFolder(staging, file)
  } finally {
    rmSync(staging, { recursive: true, force: true })
  }
}

/** Writes the same bytes as `writePackage`, but reuses the last archive if neither the sources nor the packed files have changed. */
export async function writeCachedPackage(file: string): Promise<void> {
  await run`${process.execPath} tools/build.mjs`
  const patterns = listPackagePaths().flatMap(pattern => [pattern, `${pattern}/**/*`])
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

async function stagePackage(folder: string): Promise<void> {
  await run`${process.execPath} tools/build.mjs`
  stageFiles(folder, listPackagePaths())
  await describeBundles(folder)
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(releasedManifest(), null, 2)}\n`)
  const modules = join(root, 'node_modules')
  for (const from of new Set(unbundled.flatMap(name => [...findWithDependencies(name, root)]))) {
    const filter = (path: string) => !NOT_FOR_RUNNING.test(relative(from, path))
    cpSync(from, join(folder, 'node_modules', relative(modules, from)), { recursive: true, filter })
  }
}

/** Returns the package.json of the release. */
function releasedManifest(): object {
  const { private: _private, scripts: _scripts, overrides: _overrides, devDependencies: _tools, ...rest } = manifest
  return { ...rest, bundleDependencies: unbundled }
}
