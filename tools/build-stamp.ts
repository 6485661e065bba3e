// Tells whether dist/ is current, from the names, sizes and times of all files that a build may read or has written.
import { hash } from 'node:crypto'
import { globSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'

/** npm rewrites its list of the installed packages whenever it changes them. */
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

export const fingerprintInputs = (root: string): string =>
  fingerprint(root, [INSTALLED_PACKAGES, ...globSync('**/*', { cwd: root, exclude: notInputs })])

export const fingerprintOutputs = (root: string): string => fingerprint(root, globSync('dist/*', { cwd: root }))

/** The folders whose code runs in a cluster. */
const CLUSTER_SOURCES = '{api,chaos,clients,foundation,node,operator,runtime,testnet}/**/*.ts'

/** Returns the id of a build (foundation/programs/build-id.ts). It depends only on contents, so all machines get the same. */
export function computeBuildId(root: string): string {
  const paths = globSync([CLUSTER_SOURCES, 'native/build.json'], { cwd: root, exclude: notInputs })
  const lines = paths.sort().map(path => `${path} ${hash('sha256', readFileSync(join(root, path)))}`)
  return hash('sha256', lines.join('\n')).slice(0, 12)
}
