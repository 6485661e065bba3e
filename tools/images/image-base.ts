// Makes a base image for the Dockerfile without a registry: the C and C++ libraries from Debian packages, and a pinned
// Node from npm.
import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { chmod, cp, mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { aptOptionsFor, unpack, withLibraries } from '../debian-packages.ts'
import { COMMON_LICENSES, DEBIAN_VERSION_FILE } from '../notices/system.ts'
import { imageArchitecture, writeImage } from './image-archive.ts'
import { PINNED_NODE_VERSION, writePinnedNode } from './pinned-node.ts'

const packages = ['libc6', 'libstdc++6', 'libgcc-s1', 'libatomic1']
/** Programs of the net agent and of a CI job. `kubectl cp` needs tar. */
const tools = ['nftables', 'iproute2', 'util-linux', 'dash', 'coreutils', 'grep', 'sed', 'procps', 'tar']

/** A hash of everything that the base contains, such as the releases of Debian and Node. */
export function baseKey(arch: string): string {
  const debian = readFileSync(DEBIAN_VERSION_FILE, 'utf8').trim()
  return createHash('sha256')
    .update([debian, PINNED_NODE_VERSION, arch].join())
    .update(readFileSync(import.meta.filename))
    .digest('hex')
}

/** The OCI archive of the base in the folder; creates it if it is missing. Needs Debian and its package server. */
export async function imageBase(folder: string, arch: string, log: (line: string) => void): Promise<string> {
  const archive = join(folder, `base-${baseKey(arch).slice(0, 16)}.tar`)
  if (existsSync(archive)) return archive
  log(`making the base image of ${[...packages, ...tools].join(', ')} and Node ${PINNED_NODE_VERSION}`)
  const work = await mkdtemp(join(tmpdir(), 'trellis-base-'))
  try {
    const root = join(work, 'root')
    await mkdir(join(root, 'usr/local/bin'), { recursive: true })
    const architecture = imageArchitecture(arch)
    const aptOptions = arch === process.arch ? [] : await aptOptionsFor(architecture)
    await unpack(await withLibraries([...packages, ...tools], aptOptions), root, { record: true, aptOptions })
    await mkdir(join(root, 'tmp'))
    await chmod(join(root, 'tmp'), 0o1777)
    await writeFile(join(root, 'etc/passwd'), 'root:x:0:0::/tmp:/bin/sh\n')
    for (const name of ['locale', 'man', 'info'])
      await rm(join(root, 'usr/share', name), { recursive: true, force: true })
    // Later releases of Debian have everything below usr, but programs still look for the loader in lib64.
    for (const name of ['bin', 'lib', 'lib64'])
      if (!existsSync(join(root, name)) && existsSync(join(root, 'usr', name)))
        await symlink(`usr/${name}`, join(root, name))
    // The notices of the images need the licences, at the paths that they have in Node's own image.
    await writePinnedNode(arch, join(root, 'usr/local'))
    await cp(COMMON_LICENSES, join(root, COMMON_LICENSES), { recursive: true, dereference: true })
    await cp(DEBIAN_VERSION_FILE, join(root, DEBIAN_VERSION_FILE))
    const image = {
      reference: 'localhost/trellis-base:latest',
      folder: root,
      architecture,
      entrypoint: ['/usr/local/bin/node'],
    }
    await writeImage(image, archive)
    return archive
  } finally {
    await rm(work, { recursive: true, force: true })
  }
}
