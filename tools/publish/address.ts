// Writes the addresses of a release, such as its registry and its name on npm, into its package and its charts. The
// sources contain no such address, so that every fork can publish them.
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { extractSync } from 'tar'
import { parseDocument } from 'yaml'
import { imageValueKeys } from '../../sdk/install/helm.ts'
import { releaseFiles, writeChecksums } from '../release.ts'
import { packFolder } from '../staging.ts'
import type { ReleaseDestination } from './destination.ts'

/** Rewrites the archives in the folder of a release, and its checksums. A second call changes nothing. */
export function addressRelease(folder: string, destination: ReleaseDestination): void {
  repack(join(folder, releaseFiles.package), files => {
    addressPackage(join(files, 'package/package.json'), destination)
    for (const chart of Object.keys(releaseFiles.charts))
      addressChart(join(files, 'package/charts'), chart, destination)
  })
  for (const [chart, archive] of Object.entries(releaseFiles.charts))
    repack(join(folder, archive), files => addressChart(files, chart, destination))
  writeChecksums(folder)
}

function addressPackage(file: string, { packageName, repository }: ReleaseDestination): void {
  const manifest = { ...JSON.parse(readFileSync(file, 'utf8')), name: packageName }
  // npm accepts the provenance only if the package names the repository in which it was built.
  manifest.repository = { type: 'git', url: `git+${repository}.git` }
  writeFileSync(file, `${JSON.stringify(manifest, null, 2)}\n`)
}

function addressChart(charts: string, chart: string, { registry, repository, version }: ReleaseDestination): void {
  const images =
    chart === 'testnet'
      ? [['test.image', `${registry}/trellis-operator:${version}`]]
      : Object.entries(imageValueKeys).map(([name, key]) => [`${key}.repository`, `${registry}/trellis-${name}`])
  setFields(join(charts, chart, 'values.yaml'), Object.fromEntries(images))
  setFields(join(charts, chart, 'Chart.yaml'), { home: repository, sources: [repository] })
}

/** Sets fields of a YAML file by their paths with dots, and keeps its comments. */
function setFields(file: string, fields: Readonly<Record<string, unknown>>): void {
  const document = parseDocument(readFileSync(file, 'utf8'))
  for (const [path, value] of Object.entries(fields)) document.setIn(path.split('.'), value)
  writeFileSync(file, document.toString({ lineWidth: 0 }))
}

function repack(archive: string, edit: (files: string) => void): void {
  using files = mkdtempDisposableSync(join(tmpdir(), 'trellis-release-'))
  extractSync({ file: archive, cwd: files.path, strict: true })
  edit(files.path)
  packFolder(files.path, archive)
}
