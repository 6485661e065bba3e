import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** The folder of Trellis: the nearest parent with a package.json. */
export function packageFolder(here: string = import.meta.dirname): string {
  for (let folder = here; folder !== dirname(folder); folder = dirname(folder)) {
    if (existsSync(join(folder, 'package.json'))) return folder
  }
  return here
}
