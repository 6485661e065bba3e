// Finds the folders in which Trellis is installed: its package, the package for this platform, and its clone.

import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

/**
 * Returns the folder of Trellis, which is the nearest parent of `here` with a package.json.
 * It does not use `import.meta.dirname`, because the library also runs on Node 20.0, which lacks that.
 */
export function packageFolder(here: string = dirname(fileURLToPath(import.meta.url))): string {
  for (let folder = here; folder !== dirname(folder); folder = dirname(folder)) {
    if (existsSync(join(folder, 'package.json'))) return folder
  }
  return here
}

/** Returns the name of the package that has Node.js and the tracer for this machine (ADR 36). */
export const platformPackage = (): string =>
  `${JSON.parse(readFileSync(join(packageFolder(), 'package.json'), 'utf8')).name}-${process.platform}-${process.arch}`

/**
 * Returns the folder of the platform's package, if that is installed and has the same version as Trellis. Otherwise, as
 * in a git clone, returns the folder of Trellis.
 */
export function platformFolder(): string {
  const load = createRequire(join(packageFolder(), 'package.json'))
  try {
    const manifest = load.resolve(`${platformPackage()}/package.json`)
    return load(manifest).version === load('./package.json').version ? dirname(manifest) : packageFolder()
  } catch {
    return packageFolder()
  }
}

/** In a package that `npm run install-cli` has put on the PATH, this file has the path of the clone. */
export const CLONE_FILE = 'dist/clone'

/**
 * Returns the folder of the clone that Trellis was installed from, which may be gone. Otherwise returns the folder
 * of Trellis.
 */
export function cloneFolder(): string {
  const file = join(packageFolder(), CLONE_FILE)
  return existsSync(file) ? readFileSync(file, 'utf8') : packageFolder()
}
