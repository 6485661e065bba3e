// Debian packages that tests need, unpacked into the cache once for this machine.
import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { createOnce } from '../../foundation/exclusively.ts'
import { cacheFolder } from '../../foundation/programs/cache-folder.ts'
import { hasApt, unpack } from '../../tools/debian-packages.ts'

/** A working package server delivers the largest of our packages in less than this time. */
const MAX_FETCH_MS = 5 * 60_000
/** The name of a folder has at most 255 bytes. */
const MAX_NAME_CHARS = 200

export type FoundPackages = { readonly folder: string } | { readonly missing: string }

/**
 * Returns a folder of the cache in which these packages are unpacked, as in `<folder>/usr/bin/...`. If that fails,
 * `missing` says why. Calls `log` before a download.
 */
export async function cachedPackages(
  packages: readonly string[],
  log: (line: string) => void = () => {},
): Promise<FoundPackages> {
  const wanted = packages.join(', ')
  if (!hasApt()) return { missing: `${wanted} of Debian: there is no apt-get on this machine` }
  const release = readFileSync('/etc/debian_version', 'utf8').trim().replaceAll('/', '-')
  const all = packages.join('-')
  const name = all.length <= MAX_NAME_CHARS ? all : `${packages[0]}-${hash('sha256', all).slice(0, 8)}`
  const folder = join(cacheFolder(), `debian-${release}-${process.arch}-${name}`)
  const problem = await createOnce(folder, MAX_FETCH_MS, async partial => {
    log(`downloading ${wanted} of Debian ${release}, once for this machine`)
    await mkdir(partial, { recursive: true })
    await unpack(packages, partial)
  })
  return problem ? { missing: `${wanted} of Debian cannot be downloaded: ${problem}` } : { folder }
}
