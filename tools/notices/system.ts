// Describes Node and the Debian packages whose files go into an image. The Dockerfile copies this file, so it imports only Node's
// modules.
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { ThirdParty } from './text.ts'

const DATABASE = '/var/lib/dpkg'
export const DEBIAN_VERSION_FILE = '/etc/debian_version'
export const COMMON_LICENSES = '/usr/share/common-licenses'

function readRequired(path: string): string {
  if (existsSync(path)) return readFileSync(path, 'utf8')
  throw new Error(`${path} is missing, but the licence notices of the images need it: use a base like node:26-slim`)
}

/** Describes the running Node. Its licence file includes those of V8, OpenSSL and its other parts. */
export const describeNode = (): ThirdParty => ({
  name: 'Node.js',
  version: process.versions.node,
  license: 'MIT, and others for its parts',
  purl: `pkg:generic/node@${process.versions.node}`,
  texts: { LICENSE: readRequired(join(process.execPath, '../../LICENSE')) },
})

/** /lib and /sbin may be links into /usr, and a package may list its files under either path. */
const withoutUsr = (path: string): string => path.replace(/^\/usr\//, '/')

/** Describes the Debian packages that these files belong to. @throws Error if a file belongs to none */
export function describeDebianFiles(files: readonly string[]): ThirdParty[] {
  const records = readRequired(join(DATABASE, 'status')).split('\n\n')
  const unowned = new Set(files.map(file => withoutUsr(realpathSync(file))))
  const lists = readdirSync(join(DATABASE, 'info')).filter(file => file.endsWith('.list'))
  const owners = lists.sort().filter(list => {
    const paths = readFileSync(join(DATABASE, 'info', list), 'utf8').split('\n')
    return paths.filter(path => unowned.delete(withoutUsr(path))).length > 0
  })
  if (unowned.size > 0)
    throw new Error(
      `the licence of ${[...unowned].join(', ')} is unknown, because no Debian package of the base has it`,
    )
  return owners.map(list => {
    // The name of a list is `libc6:amd64.list` or `nftables.list`.
    const name = basename(list, '.list').replace(/:.*/, '')
    return describeDebianPackage(name, records.find(record => readField(record, 'Package') === name) ?? '')
  })
}

/** Describes all installed Debian packages, without their licence texts, which stay in the base. */
export const describeDebianBase = (): ThirdParty[] =>
  readRequired(join(DATABASE, 'status'))
    .split('\n\n')
    .flatMap(record => {
      const name = readField(record, 'Package')
      const isRemoved = / (not-installed|config-files)$/.test(readField(record, 'Status') ?? '')
      return name && !isRemoved ? [identifyDebianPackage(name, record)] : []
    })

const readField = (record: string, name: string): string | undefined =>
  new RegExp(`^${name}: (.+)$`, 'm').exec(record)?.[1]

/** Returns the release of Debian. Vulnerability scanners need it to know which versions of a package are fixed. */
const debianRelease = (): string => encodeURIComponent(readRequired(DEBIAN_VERSION_FILE).trim())

function identifyDebianPackage(name: string, record: string): ThirdParty {
  const version = readField(record, 'Version')
  if (!version) throw new Error(`${DATABASE}/status has no version of ${name}`)
  // The field reads `Source: glibc`, or `Source: libcap2 (1:2.66-4)` if the source has another version.
  const [source = name, sourceVersion = version] = readField(record, 'Source')?.split(/[ ()]+/) ?? []
  return {
    name,
    version,
    license: 'Debian package, see its copyright file',
    purl: `pkg:deb/debian/${name}@${encodeURIComponent(version)}?distro=debian-${debianRelease()}&upstream=${source}`,
    source: `apt-get source ${source}=${sourceVersion}`,
    texts: {},
  }
}

function describeDebianPackage(name: string, record: string): ThirdParty {
  const copyright = readRequired(`/usr/share/doc/${name}/copyright`)
  // Debian keeps the long licences in one folder, to which the copyright files refer.
  const mentioned = new Set(copyright.match(/(?<=common-licenses\/)[\w.-]*\w/g))
  const common = readdirSync(COMMON_LICENSES).filter(file => mentioned.has(file))
  return {
    ...identifyDebianPackage(name, record),
    texts: {
      copyright,
      ...Object.fromEntries(common.sort().map(file => [file, readFileSync(join(COMMON_LICENSES, file), 'utf8')])),
    },
  }
}
