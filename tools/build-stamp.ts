// Tells whether dist/ is current, from the names, sizes and times of all files that a build may read or has written.
import { hash } from 'node:crypto'
import { globSync, statSync } from 'node:fs'
import { join } from 'node:path'

/** npm rewrites its list of the installed packages whenever it changes them. */
const INSTALLED_PACKAGES = 'node_modules/.package-lock.json'
const notInputs = ['**/node_modules', 'dist', 'release', 'docs', 'test', '**/*.test.ts', '**/*.md', '*.log']

function fingerprint(root: string, paths: readonly string[]): string {
  const lines = paths.toSorted().flatMap(path => {
    const stats = statSync(join(root, path), { throwIfNoEntry: false })
    return stats?.isFile() ? `${path} ${stats.size} ${stats.mtimeMs}` : []
  })
  return hash('sha256', lines.join('\n'))
}

export const fingerprintInputs = (root: string): string =>
  fingerprint(root, [INSTALLED_PACKAGES, ...globSync('**/*', { cwd: root, exclude: notInputs })])

export const fingerprintOutputs = (root: string): string => fingerprint(root, globSync('dist/*', { cwd: root }))
