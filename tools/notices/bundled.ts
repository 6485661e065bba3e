// Finds the software of other projects in the bundles, from esbuild's metafiles.
import { existsSync, globSync, readdirSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, dirname, join, relative, resolve } from 'node:path'
import type { Metafile } from 'esbuild'
import { programOfFile } from '../bundles.ts'
import { INVENTORY_FILE, type ThirdParty, type ThirdPartyInventory } from './text.ts'

/** Our own LICENSE is the unchanged text of Apache-2.0, so it can stand in for that of other packages. */
const APACHE_FILE = join(import.meta.dirname, '../../LICENSE')
const LICENSE_NAME = /^(licen[cs]e|copying|copyright|notice|(3rd|third).?party)(?!.*\.([cm]?[jt]s|json|map)$)/i
/**
 * These phrases occur in the full texts of the MIT, Apache, BSD, ISC and Blue Oak licences. The check is needed because
 * many files named LICENSE only link to a licence.
 */
const FULL_TEXT =
  /permission is hereby granted|terms and conditions for use|redistribution and use in|permission to use, copy|blue oak model license/i

const committedText = (name: string): string => join(import.meta.dirname, 'texts', `${name.replace('/', '+')}.txt`)

/**
 * Lists the projects that a package contains in compiled form. `file` locates the licence: it is a pattern in the
 * package's folder, or an absolute path.
 */
const compiledIn: Readonly<Record<string, readonly { name: string; license: string; file: string }[]>> = {
  'classic-level': [
    { name: 'LevelDB', license: 'BSD-3-Clause', file: 'deps/leveldb/*/LICENSE' },
    { name: 'Snappy', license: 'BSD-3-Clause', file: 'deps/snappy/*/COPYING' },
  ],
  'gecko-profiler-demangle': [
    { name: 'cpp_demangle', license: 'Apache-2.0', file: APACHE_FILE },
    { name: 'rustc-demangle', license: 'Apache-2.0', file: APACHE_FILE },
    { name: 'msvc-demangler', license: 'MIT', file: committedText('msvc-demangler') },
  ],
  'sodium-native': [
    { name: 'libsodium', license: 'ISC AND BSD-2-Clause AND CC0-1.0', file: committedText('libsodium') },
    { name: 'libjstl', license: 'Apache-2.0', file: APACHE_FILE },
  ],
  undici: [{ name: 'llhttp', license: 'MIT', file: committedText('llhttp') }],
}

const readText = (path: string): string => readFileSync(path, 'utf8')

function readManifest(folder: string): { name: string; version: string; license?: unknown; dependencies?: object } {
  return JSON.parse(readText(join(folder, 'package.json')))
}

/** Reads the licence and NOTICE files that lie directly in `folder`, by their paths from `root`. */
export function readLicenseFiles(root: string, folder = root): Record<string, string> {
  const files = readdirSync(folder, { withFileTypes: true }).filter(
    each => each.isFile() && LICENSE_NAME.test(each.name),
  )
  const paths = files.map(({ name }) => join(folder, name)).sort()
  return Object.fromEntries(paths.map(path => [relative(root, path), readText(path)]))
}

/**
 * Returns the package's own licence files, and adds the full text if they lack it. Returns undefined if no full text is
 * available.
 */
function findFullText(folder: string, name: string, license: string): Record<string, string> | undefined {
  const own = readLicenseFiles(folder)
  if (existsSync(committedText(name))) return { ...own, [license]: readText(committedText(name)) }
  if (Object.values(own).some(text => FULL_TEXT.test(text.replace(/\s+/g, ' ')))) return own
  // Unlike MIT and BSD, Apache-2.0 has the same text for every project, without the name of a copyright holder.
  const choices = license.replace(/^\((.*)\)$/, '$1').split(' OR ')
  return choices.includes('Apache-2.0') && !license.includes(' AND ')
    ? { ...own, 'Apache-2.0': readText(APACHE_FILE) }
    : undefined
}

/** Describes an npm package and what is compiled into it. `inner` are its folders from which code was taken. */
function describePackage(folder: string, inner: readonly string[] = []): ThirdParty[] {
  const { name, version, ...manifest } = readManifest(folder)
  const license = typeof manifest.license === 'string' ? manifest.license : 'see its text'
  const own = findFullText(folder, name, license)
  const texts = own ? Object.assign(own, ...inner.toSorted().map(each => readLicenseFiles(folder, each))) : {}
  const parts = (compiledIn[name] ?? []).map(({ file, ...part }) => {
    const [found] = existsSync(resolve(folder, file)) ? [file] : globSync(file, { cwd: folder })
    const texts: Record<string, string> = found ? { LICENSE: readText(resolve(folder, found)) } : {}
    return { ...part, version: `in ${name} ${version}`, texts }
  })
  const purl = `pkg:npm/${name.replace('@', '%40')}@${encodeURIComponent(version)}`
  return [{ name, version, license, purl, texts }, ...parts]
}

/** Returns the folders of an installed package and of all that it depends on. */
export function findWithDependencies(name: string, from: string, found = new Set<string>()): Set<string> {
  const places = createRequire(resolve(from, 'package.json')).resolve.paths(`${name}/package.json`) ?? []
  const folder = places.map(place => join(place, name)).find(existsSync)
  if (!folder) throw new Error(`${name} is not installed: run \`node tools/setup.mjs\``)
  if (found.has(folder)) return found
  found.add(folder)
  for (const each of Object.keys(readManifest(folder).dependencies ?? {})) findWithDependencies(each, folder, found)
  return found
}

/**
 * Lists the third-party software in each program and native package. A file outside node_modules counts as ours, unless a
 * third-party.json beside it lists the `components` that it was made from. The paths in the metafiles start at `root`.
 */
export function takeInventory(
  root: string,
  metafiles: readonly Metafile[],
  nativePackages: readonly string[],
): ThirdPartyInventory {
  // The owner of a bundled file is the folder of its package, or for one of our own files the folder that it is in.
  const ownersOfProgram = new Map<string, Set<string>>()
  const innerFolders = new Map<string, Set<string>>()
  for (const [output, { inputs }] of metafiles.flatMap(({ outputs }) => Object.entries(outputs))) {
    const owners = ownersOfProgram.getOrInsert(programOfFile(basename(output)), new Set())
    for (const [input, { bytesInOutput }] of Object.entries(inputs)) {
      if (bytesInOutput === 0) continue
      const packageFolder = /^(.*\/)?node_modules\/(@[^/]+\/)?[^/]+/.exec(input)?.[0]
      owners.add(packageFolder ?? dirname(input))
      if (!packageFolder) continue
      const inner = innerFolders.getOrInsert(packageFolder, new Set())
      for (let folder = dirname(input); folder.length > packageFolder.length; folder = dirname(folder))
        inner.add(folder)
    }
  }

  const described = new Map<string, readonly ThirdParty[]>()
  const describeOwner = (owner: string): readonly ThirdParty[] => {
    const inner = innerFolders.get(owner)
    if (inner)
      return describePackage(
        resolve(root, owner),
        [...inner].map(folder => resolve(root, folder)),
      )
    const list = resolve(root, owner, INVENTORY_FILE)
    return existsSync(list) ? JSON.parse(readText(list)).components : []
  }
  const components: Record<string, ThirdParty> = {}
  const register = (found: readonly ThirdParty[]): string[] => {
    const keys = found.map(each => {
      const key = `${each.name} ${each.version}`
      // A package may be installed twice, and other folders of each copy may be bundled.
      components[key] = { ...each, texts: { ...components[key]?.texts, ...each.texts } }
      return key
    })
    return [...new Set(keys)].sort()
  }
  const programs = [...ownersOfProgram].map(([program, owners]) => [
    program,
    register([...owners].sort().flatMap(owner => described.getOrInsertComputed(owner, describeOwner))),
  ])
  const native = nativePackages.map(name => [
    name,
    register([...findWithDependencies(name, root)].flatMap(folder => describePackage(folder))),
  ])
  return { components, programs: Object.fromEntries(programs), nativePackages: Object.fromEntries(native) }
}
