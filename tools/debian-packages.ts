// Installs Debian packages as root, or only unpacks them into a folder. Unpacking needs no root and runs no install
// scripts.

import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { appendFile, mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { cacheFolder } from '../foundation/programs/cache-folder.ts'
import { required } from '../foundation/required.ts'

const execute = promisify(execFile)
const MAX_OUTPUT_BYTES = 16 * 1024 * 1024
/** Another program, such as an automatic upgrade, may hold the lock of the package database. */
const waitForLock = ['-o', 'DPkg::Lock::Timeout=300']

export const hasApt = (): boolean => existsSync('/usr/bin/apt-get')
export const canInstall = (): boolean => process.getuid?.() === 0 && hasApt()

interface AptPlace {
  readonly cwd?: string
  /** apt keeps its package lists in this folder. Set it when the machine's own lists are not writable. */
  readonly ownLists?: string
}

/**
 * Runs apt-get. If that fails, it updates the package lists, which may be empty or old, and tries again.
 * @throws apt's error if the second attempt fails too
 */
export async function apt(args: readonly string[], { cwd = '/', ownLists }: AptPlace = {}): Promise<void> {
  const options = { cwd, env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' }, maxBuffer: MAX_OUTPUT_BYTES }
  await execute('apt-get', [...waitForLock, ...args], options).catch(async () => {
    const own = ownLists === undefined ? [] : ['-o', `Dir::State::Lists=${ownLists}`, '-o', `Dir::Cache=${ownLists}`]
    await execute('apt-get', [...waitForLock, ...own, 'update'], options)
    await execute('apt-get', [...waitForLock, ...own, ...args], options)
  })
}

export const install = (packages: readonly string[]): Promise<void> =>
  apt(['install', '-y', '--no-install-recommends', ...packages])

/** Unpacks an archive below the folder, and records its version and its files there, where dpkg would. */
async function extractAndRecord(archive: string, folder: string): Promise<void> {
  const database = join(folder, 'var/lib/dpkg')
  const { stdout: files } = await execute('dpkg-deb', ['--vextract', archive, folder], { maxBuffer: MAX_OUTPUT_BYTES })
  const { stdout: record } = await execute('dpkg-deb', ['--field', archive, 'Package', 'Version', 'Source'])
  const name = required(/^Package: (.+)$/m.exec(record)?.[1], 'the name of the package', archive)
  await mkdir(join(database, 'info'), { recursive: true })
  await writeFile(join(database, 'info', `${name}.list`), files.replace(/^\./gm, ''))
  await appendFile(join(database, 'status'), `${record}\n`)
}

/** Returns the options with which apt sees only the packages of another architecture, such as `arm64`. It fetches their lists. */
export async function aptOptionsFor(architecture: string): Promise<string[]> {
  const folder = join(cacheFolder(), `apt-${architecture}`)
  await mkdir(join(folder, 'lists/partial'), { recursive: true })
  const options = [
    `APT::Architecture=${architecture}`,
    `APT::Architectures=${architecture}`,
    'APT::Sandbox::User=root',
    `Dir::State::Lists=${folder}/lists`,
    `Dir::Cache=${folder}`,
    'Dir::State::status=/dev/null',
  ].flatMap(option => ['-o', option])
  await apt([...options, 'update'])
  return options
}

/** Returns the packages together with the libraries that they need, which depend on the release of Debian. */
export async function withLibraries(packages: readonly string[], aptOptions: readonly string[]): Promise<string[]> {
  const { stdout } = await execute('apt-cache', [...aptOptions, 'depends', '--recurse', '--important', ...packages])
  // gcc-N-base has the copyright file of the C++ library.
  return [...new Set([...packages, ...stdout.split('\n').filter(line => /^(lib|zlib|gcc-\d+-base$)/.test(line))])]
}

/**
 * Downloads these packages without their dependencies and unpacks them below the folder. With `record`, the folder also gets
 * dpkg's lists of versions and files. @throws the error of apt or dpkg
 */
export async function unpack(
  packages: readonly string[],
  folder: string,
  { record = false, aptOptions = [] as string[] } = {},
): Promise<void> {
  await mkdir(cacheFolder(), { recursive: true })
  const work = await mkdtemp(join(cacheFolder(), 'debian-'))
  const archives = join(work, 'archives')
  const ownLists = join(work, 'lists')
  try {
    await Promise.all([mkdir(archives), mkdir(join(ownLists, 'partial'), { recursive: true })])
    // apt's own download user may not write to this folder.
    const download = ['-o', 'APT::Sandbox::User=root', ...aptOptions, 'download', ...packages]
    await apt(download, { cwd: archives, ...(!canInstall() && { ownLists }) })
    for (const archive of (await readdir(archives)).map(file => join(archives, file)))
      await (record ? extractAndRecord(archive, folder) : execute('dpkg-deb', ['-x', archive, folder]))
  } finally {
    await rm(work, { recursive: true, force: true })
  }
}
