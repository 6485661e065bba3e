// Compares the versions of releases.

/**
 * Tells whether `version` is older than the release `since`. A version that is not a release, such as a commit, counts
 * as new.
 */
export function isOlder(version: unknown, since: string): boolean {
  const [own, first] = [version, since].map(text => /^v?(\d+(\.\d+)*)(-|$)/.exec(String(text))?.[1])
  return own !== undefined && own.localeCompare(first ?? since, 'en', { numeric: true }) < 0
}
