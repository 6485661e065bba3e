// Decides where a release is published, and writes its release notes. The code is pure.

export interface ReleaseDestination {
  /** The version is the git tag without its `v`. */
  readonly version: string
  /** This is the web address of the repository. */
  readonly repository: string
  /** The package has this name on npm. */
  readonly packageName: string
  /** The images are pushed to this `HOST/PATH`, and the charts to `charts` below it. */
  readonly registry: string
}

/**
 * Derives all addresses from the repository that the workflow runs in. The variables NPM_PACKAGE and OCI_REGISTRY replace the
 * defaults. @throws Error that names a missing variable
 */
export function releaseDestination(env: NodeJS.ProcessEnv): ReleaseDestination {
  const { GITHUB_REPOSITORY: name, GITHUB_REF_NAME: tag, GITHUB_SERVER_URL: server = 'https://github.com' } = env
  if (!name?.includes('/')) throw new Error('set GITHUB_REPOSITORY to OWNER/NAME of the repository')
  if (!tag || !/^v\d+\.\d+\.\d+(-[\w.-]+)?$/.test(tag))
    throw new Error(`the tag in GITHUB_REF_NAME is "${tag ?? ''}"; a release needs one such as v1.2.3 or v1.2.3-rc.1`)
  // npm and registries of images refuse capital letters.
  const path = name.toLowerCase()
  return {
    version: tag.slice(1),
    repository: `${server}/${name}`,
    packageName: env.NPM_PACKAGE || `@${path.split('/')[0]}/trellis`,
    registry: env.OCI_REGISTRY || `ghcr.io/${path}`,
  }
}

export const isPrerelease = ({ version }: ReleaseDestination): boolean => version.includes('-')

/** Returns the text below the heading `## VERSION` of a changelog, or undefined if there is no such heading. */
export function changelogSection(changelog: string, version: string): string | undefined {
  const section = changelog.split(/^## /m).find(text => text.split(/\s/, 1)[0] === version)
  return section?.slice(section.indexOf('\n')).trim()
}

/** Returns the notes of the release: how to install it, and then the changes. */
export function formatReleaseNotes({ version, packageName, registry }: ReleaseDestination, changes: string): string {
  // The examples import the library as `trellis`.
  const alias = packageName === 'trellis' ? '' : 'trellis@npm:'
  return `\`\`\`sh
npm install --global ${packageName}@${version}    # the command
npm install --save-dev ${alias}${packageName}@${version}    # the command and the library in a project
helm install trellis oci://${registry}/charts/trellis --version ${version} -n trellis-system --create-namespace    # the operator
helm install demo oci://${registry}/charts/testnet --version ${version}    # a testnet
\`\`\`

${changes}
`
}
