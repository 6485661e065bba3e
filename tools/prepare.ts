// npm's script `prepare`. It builds the package when npm packs the checkout, for `npm pack` or to install it from a git
// URL. It starts before any dependency is installed, and prints only to stderr, because `npm pack` prints a file's name.
import { spawnSync } from 'node:child_process'
import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs'
import { basename, join } from 'node:path'

const root = join(import.meta.dirname, '..')
const isCheckout = (path: string | undefined): boolean =>
  path !== undefined && existsSync(path) && realpathSync(path) === root

function runScript(script: string): void {
  const { status } = spawnSync(process.execPath, [script], { cwd: root, stdio: ['ignore', 2, 2] })
  if (status !== 0) process.exit(status ?? 1)
}

/**
 * To install from a git URL, npm first runs `npm install` in a temporary clone. That command inherits `--global`
 * (npm/cli#8440), and so replaces the package's new folder with a link to the clone. npm would then unpack the package
 * into the clone, and delete both. This function restores the empty folder. It loses no dependency, because the
 * package contains them all.
 */
function undoGlobalLink(): void {
  const { npm_config_global_prefix: prefix, npm_package_name: name } = process.env
  if (!prefix || !name || !basename(root).startsWith('git-clone')) return
  const folder = join(prefix, 'lib/node_modules', name)
  if (!isCheckout(folder) || !lstatSync(folder).isSymbolicLink()) return
  unlinkSync(folder)
  mkdirSync(folder)
}

// npm also runs this script after `npm install` in a checkout. It names the checkout in this variable only when it packs.
if (isCheckout(process.env.npm_package_resolved)) {
  undoGlobalLink()
  runScript('tools/setup.mjs')
  runScript('tools/build.mjs')
  const { describeBundles } = await import('./package-contents.ts')
  await describeBundles(root)
}
