// Programs from conda-forge, installed once per machine into the cache. That takes seconds, and needs neither root nor a compiler.
import { existsSync } from 'node:fs'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { $, which } from 'zx'
import { exclusively } from '../../foundation/exclusively.ts'
import { cacheFolder } from '../../foundation/programs/cache-folder.ts'
import type { FoundPackages } from './cached-packages.ts'

/** This is several times what a slow connection needs for Kubernetes, the largest package. */
const MAX_INSTALL_MS = 10 * 60_000

/**
 * Returns the folder with the programs of these packages, each given as `name=version`. `missing` says why there is none. Calls
 * `log` before a download.
 */
export async function condaPrograms(packages: readonly string[], log: (line: string) => void): Promise<FoundPackages> {
  const prefix = join(cacheFolder(), `conda-${packages.join('-').replaceAll('=', '-')}`)
  const found = { folder: join(prefix, 'bin') }
  // An environment cannot be renamed, so a file marks it as complete.
  const complete = join(prefix, 'complete')
  if (existsSync(complete)) return found
  if (!(await which('micromamba', { nothrow: true }))) return { missing: 'there is no micromamba in PATH' }
  try {
    await mkdir(cacheFolder(), { recursive: true })
    await exclusively(`${prefix}.lock`, MAX_INSTALL_MS, async () => {
      if (existsSync(complete)) return
      log(`installing ${packages.join(', ')} from conda-forge, once for this machine`)
      await rm(prefix, { recursive: true, force: true })
      const options = ['--yes', '--quiet', '--root-prefix', join(cacheFolder(), 'conda'), '--prefix', prefix]
      const channel = ['--override-channels', '--channel', 'conda-forge']
      await $({ quiet: true, timeout: MAX_INSTALL_MS })`micromamba create ${options} ${channel} ${packages}`
      await writeFile(complete, '')
    })
    return found
  } catch (error) {
    return { missing: `${packages.join(', ')} could not be installed: ${(error as Error).message.slice(0, 500)}` }
  }
}
