// The steps of .github/workflows/release.yaml: `node tools/publish/main.ts STEP`, in the folder that has release/ in it. Each step
// but `announce` can be repeated, so a workflow that failed halfway can run again.

import { existsSync, mkdtempDisposableSync, readdirSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parse } from 'yaml'
import { $, ProcessOutput } from 'zx'
import { required } from '../../foundation/required.ts'
import { writeImageIndex } from '../images/image-archive.ts'
import { releasedImages } from '../images.ts'
import { releaseFiles } from '../release.ts'
import { addressRelease } from './address.ts'
import {
  changelogSection,
  formatReleaseNotes,
  isPrerelease,
  type ReleaseDestination,
  releaseDestination,
} from './destination.ts'
import { assertPublishable, publishPackage } from './npm.ts'

const ARCHITECTURES = ['amd64', 'arm64']

const folder = resolve('release')
const packageFile = join(folder, releaseFiles.package)
const run = $({ stdio: ['pipe', 'inherit', 'inherit'] })
const readSource = (path: string): string => readFileSync(join(import.meta.dirname, '../..', path), 'utf8')
const readChanges = (version: string) => changelogSection(readSource('CHANGELOG.md'), version)

/** Fails unless the tag is the version of the package and of both charts, and the changelog describes it. */
function checkVersions({ version }: ReleaseDestination): void {
  const charts = Object.keys(releaseFiles.charts).map(chart => `charts/${chart}/Chart.yaml`)
  const fields = [
    ...['package.json', ...charts].map(file => ({ file, field: 'version' })),
    ...charts.map(file => ({ file, field: 'appVersion' })),
  ]
  const problems = fields.flatMap(({ file, field }) => {
    const found = parse(readSource(file))[field]
    return found === version ? [] : [`${field} of ${file} is ${found}`]
  })
  if (!readChanges(version)) problems.push(`CHANGELOG.md has no section "## ${version}"`)
  if (problems.length > 0)
    throw new Error(`the tag is v${version}, but ${problems.join(', ')}; correct that, and tag the new commit`)
}

/**
 * Fails before anything is published if a file is missing, if npm would refuse the workflow, or if a moved tag would
 * replace the images of a published package.
 */
async function prepare(destination: ReleaseDestination): Promise<void> {
  const images = releasedImages.flatMap(name =>
    ARCHITECTURES.map(architecture => releaseFiles.image(name, architecture)),
  )
  const files = [releaseFiles.package, ...Object.values(releaseFiles.charts), ...images]
  const missing = files.filter(file => !existsSync(join(folder, file)))
  if (missing.length > 0)
    throw new Error(`${folder} lacks ${missing.join(', ')}; run \`npm run release\` on each architecture`)
  addressRelease(folder, destination)
  await assertPublishable(packageFile, destination)
}

async function login({ registry }: ReleaseDestination): Promise<void> {
  const { REGISTRY_USER: user, REGISTRY_PASSWORD: input } = process.env
  if (!user || !input) throw new Error(`set REGISTRY_USER and REGISTRY_PASSWORD to an account of ${registry}`)
  const host = registry.replace(/\/.*/, '')
  const options = ['--username', user, '--password-stdin', host]
  await run({ input })`skopeo login ${options}`
  await run({ input })`helm registry login ${options}`
}

async function images({ registry, version }: ReleaseDestination): Promise<void> {
  for (const name of releasedImages) {
    using layout = mkdtempDisposableSync(join(tmpdir(), 'trellis-index-'))
    const archives = ARCHITECTURES.map(architecture => [
      architecture,
      join(folder, releaseFiles.image(name, architecture)),
    ])
    await writeImageIndex(Object.fromEntries(archives), layout.path)
    const target = `docker://${registry}/trellis-${name}:${version}`
    await run`skopeo copy --all --preserve-digests --retry-times 3 ${`oci:${layout.path}`} ${target}`
  }
}

async function charts({ registry }: ReleaseDestination): Promise<void> {
  for (const archive of Object.values(releaseFiles.charts))
    await run`helm push ${join(folder, archive)} ${`oci://${registry}/charts`}`
}

const notesOf = (destination: ReleaseDestination): string =>
  formatReleaseNotes(destination, required(readChanges(destination.version), 'the changelog of', destination.version))

/** Creates the release on GitHub, with all files. */
async function announce(destination: ReleaseDestination): Promise<void> {
  const files = readdirSync(folder).map(file => join(folder, file))
  const options = ['--verify-tag', '--notes-file', '-', '--title', `Trellis ${destination.version}`]
  if (isPrerelease(destination)) options.push('--prerelease')
  await run({ input: notesOf(destination) })`gh release create ${`v${destination.version}`} ${options} ${files}`
}

const steps: Readonly<Record<string, (destination: ReleaseDestination) => void | Promise<void>>> = {
  // Every step checks the versions first.
  check: destination => console.log(notesOf(destination)),
  prepare,
  login,
  images,
  charts,
  package: destination => publishPackage(packageFile, destination),
  announce,
}

try {
  const step = steps[process.argv[2] ?? '']
  if (!step) throw new Error(`name one of the steps ${Object.keys(steps).join(', ')}`)
  const destination = releaseDestination(process.env)
  checkVersions(destination)
  await step(destination)
} catch (error) {
  // A program that failed has printed its own error.
  if (!(error instanceof ProcessOutput) || error.stderr) console.error(`✗ ${(error as Error).message}`)
  process.exitCode = 1
}
