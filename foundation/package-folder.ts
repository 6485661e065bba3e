// Finds the folders in which Trellis is installed: its package and its clone.

import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** Returns the folder of Trellis, which is the nearest parent of `here` with a package.json. */
export function packageFolder(here: string = import.meta.dirname): string {
  for (let folder = here; folder !== dirname(folder); folder = dirname(folder)) {
    if (existsSync(join(folder, 'package.json'))) return folder
  }
  return here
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
