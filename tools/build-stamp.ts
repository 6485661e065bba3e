// Tells whether dist/ is current, from the names, sizes and times of all files that a build may read or has written.
import { hash } from 'node:crypto'
import { globSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'

/** npm rewrites this file whenever it changes the installed packages, so it stands for all of node_modules. */
const INSTALLED_PACKAGES = 'node_modules/.package-lock.json'
const notInputs = ['**/node_modules', 'dist', 'release', 'docs', 'test', '**/*.test.ts', '**/*.md', '*.log']

/** Returns a hash of the names, sizes and times of the files among `paths`. */
export function fingerprint(root: string, paths: readonly string[]): string {
  const lines = paths.toSorted().flatMap(path => {
    const stats = statSync(join(root, path), { throwIfNoEntry: false })
    return stats?.isFile() ? `${path} ${stats.size} ${stats.mtimeMs}` : []
  })
  return hash('sha256', lines.join('\n'))
}

/** Returns a fingerprint of all files that a build may read. */
export const fingerprintInputs = (root: string): string =>
  fingerprint(root, [INSTALLED_PACKAGES, ...globSync('**/*', { cwd: root, exclude: notInputs })])

/** Returns a fingerprint of the files in dist/. */
export const fingerprintOutputs = (root: string): string => fingerprint(root, globSync('dist/*', { cwd: root }))

/** This pattern matches the sources whose code runs in a cluster. */
const CLUSTER_SOURCES = '{api,chaos,clients,foundation,node,operator,runtime,testnet}/**/*.ts'

/**
 * Returns the id of a build (foundation/programs/build-id.ts). The id depends only on the contents of files, so every
 * machine computes the same one.
 */
export function computeBuildId(root: string): string {
  const paths = globSync([CLUSTER_SOURCES, 'native/build.json'], { cwd: root, exclude: notInputs })
  const lines = paths.sort().map(path => `${path} ${hash('sha256', readFileSync(join(root, path)))}`)
  return hash('sha256', lines.join('\n')).slice(0, 12)
}
