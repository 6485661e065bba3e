// Publishes the package of a release on npm. npm logs in by itself, as a trusted publisher, with the identity that
// GitHub gives to the workflow.
import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { $ } from 'zx'
import { isPrerelease, type ReleaseDestination } from './destination.ts'

const nameOnNpm = ({ packageName, version }: ReleaseDestination): string => `${packageName}@${version}`

const publishArguments = (file: string, destination: ReleaseDestination): string[] => [
  'publish',
  file,
  '--access=public',
  `--tag=${isPrerelease(destination) ? 'next' : 'latest'}`,
]

/** Returns whether npm has this version with the bytes of our package. @throws Error if it has other bytes */
async function isPublished(file: string, destination: ReleaseDestination): Promise<boolean> {
  const name = nameOnNpm(destination)
  const { ok, stdout } = await $({ quiet: true, nothrow: true })`npm view ${name} dist.integrity`
  if (!ok || stdout.trim() === '') return false
  if (stdout.trim() === `sha512-${hash('sha512', readFileSync(file), 'base64')}`) return true
  throw new Error(`${name} is already published with other contents; release a new version`)
}

/** @throws Error if npm has another package of this version, or does not let this workflow log in */
export async function assertPublishable(file: string, destination: ReleaseDestination): Promise<void> {
  if (await isPublished(file, destination)) return
  // A dry run logs in too, but only warns if that fails.
  const { stderr } = await $({ quiet: true })`npm ${publishArguments(file, destination)} --dry-run --loglevel=warn`
  if (stderr.includes('requires you to be logged in'))
    throw new Error(
      `npm does not know this workflow as a trusted publisher of ${destination.packageName}; ` +
        'follow "Make a release" in CONTRIBUTING.md, and run the job again',
    )
}

/** Publishes the package. npm accepts a version only once, so this skips one that it has with the same bytes. */
export async function publishPackage(file: string, destination: ReleaseDestination): Promise<void> {
  if (await isPublished(file, destination)) console.log(`${nameOnNpm(destination)} is already published`)
  else await $({ stdio: ['pipe', 'inherit', 'inherit'] })`npm ${publishArguments(file, destination)}`
}
