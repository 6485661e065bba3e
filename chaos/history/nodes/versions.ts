// The versions that the nodes reported. A sample contains the version only when it has changed.

import type { RunHistory } from '../history.ts'
import { oncePerHistory } from '../once.ts'

/** Returns, for each node, the versions that it reported, each with the time of its first report. */
const releasesOf = oncePerHistory(({ record }) => {
  const releases = new Map<string, { at: number; version: string }[]>()
  for (const { node, at, status } of record.samples) {
    const versions = releases.getOrInsert(node, [])
    const version = status?.version
    if (version !== undefined && version !== versions.at(-1)?.version) versions.push({ at, version })
  }
  return releases
})

/**
 * Returns the versions that the node ran in this time, in order. The first is an empty string if the node had reported
 * no version by `from`.
 */
export function versionsIn(history: RunHistory, node: string, from: number, to: number): string[] {
  const versions = releasesOf(history).get(node) ?? []
  const ran = [versions.findLast(({ at }) => at <= from), ...versions.filter(({ at }) => at > from && at <= to)]
  return ran.map(release => release?.version ?? '')
}
