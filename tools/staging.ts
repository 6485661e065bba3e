// Collects files of the checkout in a folder and packs them. The same files give the same bytes.
import { chmodSync, cpSync, globSync, readdirSync, statSync } from 'node:fs'
import { basename, join, relative } from 'node:path'
import { createSync } from 'tar'
import { unlinkOmittedFiles } from './lint/markdown-links.ts'

const root = join(import.meta.dirname, '..')

/**
 * Copies the matching files of the checkout to the same paths below `folder`, without hidden files and node_modules.
 * Markdown links to files that were not copied become plain text.
 */
export function stageFiles(folder: string, patterns: readonly string[]): void {
  const filter = (path: string) => !basename(path).startsWith('.') && basename(path) !== 'node_modules'
  for (const path of globSync(patterns, { cwd: root }))
    cpSync(join(root, path), join(folder, path), { recursive: true, filter })
  unlinkOmittedFiles(folder, root)
}

/** Packs `folder` as .tar.gz, without times, owners and the umask of the checkout. */
export function packFolder(folder: string, file: string): void {
  const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter(entry => entry.isFile())
    .map(entry => relative(folder, join(entry.parentPath, entry.name)))
    .sort()
  for (const path of paths.map(name => join(folder, name))) chmodSync(path, statSync(path).mode & 0o100 ? 0o755 : 0o644)
  createSync({ cwd: folder, file, gzip: true, portable: true, strict: true, mtime: new Date(0) }, paths)
}
