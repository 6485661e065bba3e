// Compares the versions of releases.

/** A version that is no release, such as a commit, counts as new. */
export function isOlder(version: unknown, since: string): boolean {
  const [own, first] = [version, since].map(text => /^v?(\d+(\.\d+)*)(-|$)/.exec(String(text))?.[1])
  return own !== undefined && own.localeCompare(first!, 'en', { numeric: true }) < 0
}
