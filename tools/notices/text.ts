// Writes THIRD-PARTY-NOTICES and the bill of materials. The Dockerfile copies this file, so it imports only Node's modules.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

export const NOTICES_FILE = 'THIRD-PARTY-NOTICES'
export const BOM_FILE = 'bom.cdx.json'
export const INVENTORY_FILE = 'third-party.json'

/** Software of another project that we distribute. */
export interface ThirdParty {
  readonly name: string
  readonly version: string
  readonly license: string
  /** Scanners look for vulnerabilities by this package URL. Code that is compiled into a package has none. */
  readonly purl?: string
  /** This says where to get the source, if the licence may require that. */
  readonly source?: string
  /** These are the licence texts and NOTICE files, by file name. The table is empty if no licence text was found. */
  readonly texts: Readonly<Record<string, string>>
}

/** The list of third-party software that tools/build.mjs writes beside the bundles. */
export interface ThirdPartyInventory {
  readonly components: Readonly<Record<string, ThirdParty>>
  /** Maps each program of dist/ to the keys of the components that it contains. */
  readonly programs: Readonly<Record<string, readonly string[]>>
  /** Maps each native package to the keys of its components, including its dependencies. */
  readonly nativePackages: Readonly<Record<string, readonly string[]>>
}

export const readInventory = (dist: string): ThirdPartyInventory =>
  JSON.parse(readFileSync(join(dist, INVENTORY_FILE), 'utf8'))

/** Returns the components of these programs and native packages. @throws Error if the build does not know one */
export const listComponents = (inventory: ThirdPartyInventory, names: readonly string[]): ThirdParty[] =>
  names.flatMap(name => {
    const keys = inventory.programs[name] ?? inventory.nativePackages[name]
    if (!keys) throw new Error(`dist/${INVENTORY_FILE} does not list ${name}: run \`npm run build\``)
    return keys.map(key => {
      const component = inventory.components[key]
      if (!component) throw new Error(`dist/${INVENTORY_FILE} does not describe ${key}: run \`npm run build\``)
      return component
    })
  })

/** Returns each component once, with its name and version as the title. */
const sortByTitle = (components: readonly ThirdParty[]): [string, ThirdParty][] =>
  [...new Map(components.map(each => [`${each.name} ${each.version}`, each]))].sort(([a], [b]) => (a < b ? -1 : 1))

/**
 * Lists the components in alphabetical order, followed by their texts. A text that several of them share is printed once.
 * @throws Error that names the components without a licence text
 */
export function formatNotices(subject: string, components: readonly ThirdParty[]): string {
  const sorted = sortByTitle(components)
  const missing = sorted.filter(([, { texts }]) => Object.keys(texts).length === 0)
  if (missing.length > 0)
    throw new Error(
      `${subject} contains software without a licence text: ${missing.map(([title, { license }]) => `${title} (${license})`).join(', ')}; ` +
        'check that its licence allows this, and save its text as tools/notices/texts/NAME.txt, with + in place of a slash',
    )
  const users = new Map<string, string[]>()
  for (const [title, { texts }] of sorted)
    for (const [file, text] of Object.entries(texts)) {
      const plain = text.replace(/[^\S\n]+$/gm, '').replace(/^\n+|\n+$/g, '')
      users.set(plain, [...(users.get(plain) ?? []), `${title}: ${file}`])
    }
  const rule = '='.repeat(100)
  return [
    `${subject} contains the following software of other projects. Their licences and notices follow the list.\n`,
    ...sorted.map(([title, { license, source }]) => `${title} (${license})${source ? `, source: ${source}` : ''}`),
    ...[...users].map(([text, titles]) => `\n${rule}\n${titles.join('\n')}\n${rule}\n\n${text}`),
    '',
  ].join('\n')
}

const SPDX_EXPRESSION = /^[\w.+()-]+( (AND|OR|WITH) [\w.+()-]+)*$/

/** Returns the bill of materials in CycloneDX 1.6. It has no time and no serial number, so that a build can be repeated. */
export function formatBom(
  subject: { readonly type: 'application' | 'container'; readonly name: string; readonly version: string },
  components: readonly ThirdParty[],
  /** These entries come from the bill of something that the subject contains, such as the package in an image. */
  included: readonly object[] = [],
): string {
  const listed = sortByTitle(components).map(([title, { name, version, license, purl }]) => ({
    type: 'library',
    'bom-ref': title,
    name,
    version,
    purl,
    licenses: [SPDX_EXPRESSION.test(license) ? { expression: license } : { license: { name: license } }],
  }))
  const metadata = { component: { ...subject, licenses: [{ expression: 'Apache-2.0' }] } }
  return `${JSON.stringify({ bomFormat: 'CycloneDX', specVersion: '1.6', version: 1, metadata, components: [...included, ...listed] }, null, 2)}\n`
}
