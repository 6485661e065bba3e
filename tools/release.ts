// Writes what people install to release/: `npm run release [-- --without-images | --only-images]` (CONTRIBUTING.md). The same
// sources give the same bytes. tools/publish/ publishes the folder.
import { hash } from 'node:crypto'
import {
  copyFileSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { $ } from 'zx'
import { architecture, readImageFile } from './images/image-archive.ts'
import { buildCommandImage, buildImages } from './images.ts'
import { BOM_FILE } from './notices/text.ts'
import { writePackage } from './package.ts'
import { printProgress } from './progress-lines.ts'
import { packFolder, stageFiles } from './staging.ts'

const root = join(import.meta.dirname, '..')
const run = $({ quiet: true, cwd: root, stdio: ['ignore', 'pipe', 'inherit'] })
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string }

export const CHECKSUM_FILE = 'SHA256SUMS'
/** The names of the files of a release. The package and each image have a bill of materials beside them. */
export const releaseFiles = {
  package: `trellis-${version}.tgz`,
  charts: { trellis: `trellis-chart-${version}.tgz`, testnet: `trellis-testnet-chart-${version}.tgz` },
  image: (name: string, architecture: string) => `trellis-${name}-${version}-linux-${architecture}.tar`,
  bomOf: (file: string) => file.replace(/\.\w+$/, '.cdx.json'),
}

interface ReleaseParts {
  /** If true, the release has the images for the architecture of this machine. */
  readonly images: boolean
  /**
   * If true, which is the default, the release has the npm package and the charts. They are the same for all
   * architectures.
   */
  readonly packages?: boolean
  /** This commit is written into a label of the images. */
  readonly revision?: string
}

/** Replaces `folder` with the files of a release. */
export async function writeRelease(folder: string, { images, packages = true, revision }: ReleaseParts): Promise<void> {
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  if (packages) await writePackages(folder)
  if (images) await copyImages(folder, revision)
  writeChecksums(folder)
}

/** Writes the checksums of all other files in the folder, as `sha256sum` does. */
export function writeChecksums(folder: string): void {
  const files = readdirSync(folder).filter(file => file !== CHECKSUM_FILE)
  const sums = files.sort().map(file => `${hash('sha256', readFileSync(join(folder, file)))}  ${file}\n`)
  writeFileSync(join(folder, CHECKSUM_FILE), sums.join(''))
}

async function writePackages(folder: string): Promise<void> {
  const file = join(folder, releaseFiles.package)
  await writePackage(file)
  writeFileSync(releaseFiles.bomOf(file), (await run`tar -xzOf ${file} ${`package/${BOM_FILE}`}`).stdout)
  for (const [chart, archive] of Object.entries(releaseFiles.charts)) {
    using staging = mkdtempDisposableSync(join(tmpdir(), 'trellis-release-'))
    stageFiles(staging.path, [`charts/${chart}`])
    packFolder(join(staging.path, 'charts'), join(folder, archive))
  }
}

async function copyImages(folder: string, revision: string | undefined): Promise<void> {
  const options = { log: console.error, ...(revision && { revision }) }
  const images = { ...(await buildImages(options)), cli: await buildCommandImage(options) }
  for (const [name, { archive }] of Object.entries(images)) {
    const file = join(folder, releaseFiles.image(name, architecture))
    copyFileSync(archive, file)
    writeFileSync(releaseFiles.bomOf(file), await readImageFile(archive, `app/${BOM_FILE}`))
  }
}

if (import.meta.main) {
  const flag = { type: 'boolean', default: false } as const
  const { values } = parseArgs({ options: { 'without-images': flag, 'only-images': flag } })
  const folder = join(root, 'release')
  printProgress(() => 'making the release')
  const revision = (await run({ nothrow: true })`git rev-parse HEAD`).stdout.trim()
  await writeRelease(folder, { images: !values['without-images'], packages: !values['only-images'], revision })
  for (const file of readdirSync(folder))
    console.log(`release/${file} ${(statSync(join(folder, file)).size / 1e6).toFixed(1)} MB`)
}
