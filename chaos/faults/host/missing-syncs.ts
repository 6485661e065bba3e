// Describes what a power loss took from a node, and which sync would have saved it.
import type { LostData } from '../../../api/control/host-faults.ts'
import type { Finding } from '../../../api/results/verdict.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { RunHistory } from '../../history/history.ts'

/**
 * The verdict's sentence names at most this many files of each kind. The finding on the fault's effect has the others.
 */
const FILES_IN_SENTENCE = 3

/** Returns a phrase for each kind of loss, such as "the rename of db/state (no fsync of the folder db)". */
export function describeMissingSyncs({ unsynced = [] }: Pick<LostData, 'unsynced'>, most = Infinity): string[] {
  return Array.from(
    Map.groupBy(unsynced, ({ what }) => what),
    ([what, losses]) => {
      const files = losses.map(({ file }) => file)
      if (what === 'writes') return `writes to ${listed(files, most)} (no fsync of the file)`
      const folders = new Set(files.map(file => file.split('/').slice(0, -1).join('/') || '{home}'))
      return `the ${what} of ${listed(files, most)} (no fsync of the folder ${listed([...folders], most)})`
    },
  )
}

const lettersIn = (text: string): string => text.toLowerCase().replace(/[^a-z\d]/g, '')

/**
 * Returns a clause to append to the sentence of a failure that followed a power loss of real processes. For any other
 * failure it returns an empty string.
 */
export function powerLossClause({ windows }: RunHistory, { at = Infinity, nodes = [], value }: Finding): string {
  // Only the last stage counts, because all rules held again after each earlier one.
  const stage = windows.findLast(({ record }) => record.plannedStart <= at)?.compiled.fault.stage?.number
  const earlier = windows
    .filter(({ compiled }) => compiled.fault.stage?.number === stage)
    .flatMap(({ record }) => record.hits ?? [])
    .filter(hit => hit.lost?.folders && hit.at <= at)
    .sort((one, other) => other.at - one.at)
  // Blame the latest power loss that dropped something. Those of the nodes that the failure names take precedence.
  const atNamedNodes = nodes.flatMap(name => earlier.filter(({ node }) => node === name))
  const suspects = atNamedNodes.length > 0 ? atNamedNodes : earlier
  const { node, lost } = suspects.find(hit => hit.lost?.unsynced?.length) ?? suspects[0] ?? {}
  if (!lost) return ''
  // A file that the client's error mentions comes first.
  const isMentioned = (file: string): boolean =>
    lettersIn(value).includes(lettersIn(file.slice(file.lastIndexOf('/') + 1)))
  const unsynced = lost.unsynced?.toSorted((a, b) => Number(isMentioned(b.file)) - Number(isMentioned(a.file)))
  const taken = describeMissingSyncs({ unsynced }, FILES_IN_SENTENCE).join(' and ') || 'nothing'
  return `; the power loss of ${node} (\`folders: ${lost.folders}\`) took ${taken}`
}
