// Reports the evidence that the releases of a run really differ. It does not change the result, because two builds may
// report the same version.

import { type RanImage, UNREADABLE } from '../../api/results/ran-images.ts'
import { MAX_EVIDENCE, type ReleaseReport } from '../../api/results/verdict.ts'
import { listed } from '../../foundation/text/listed.ts'
import type { RunHistory } from '../history/history.ts'
import { versionsIn } from '../history/nodes/versions.ts'
import type { RunRecord } from '../journal/record.ts'
import { effectsOf } from './effects.ts'

/** Returns reports on the nodes that have changed their release. Nodes with the same evidence share one report. */
export function releaseReports(history: RunHistory): ReleaseReport[] {
  const changed = effectsOf(history).flatMap(({ holds, window: { compiled } }) =>
    holds && compiled.traits.process === 'replace' && compiled.traits.release ? compiled.targets : [],
  )
  const shownBy = (node: string) => {
    const versions = [...new Set(versionsIn(history, node, -Infinity, Infinity))].filter(Boolean)
    const programs = comparePrograms(history.record, node)
    return { versions: versions.slice(0, MAX_EVIDENCE), ...(programs && { programs }) }
  }
  const alike = Map.groupBy(new Set(changed), node => JSON.stringify(shownBy(node)))
  return [...alike.values()].map(nodes => ({ nodes, ...shownBy(nodes[0] ?? '') }))
}

/**
 * Compares the programs that a node ran before and after the faults. It compares their contents, because a copy of a
 * program has another path, and one image can have several names.
 */
function comparePrograms({ imagesBefore = [], images = [] }: RunRecord, node: string): ReleaseReport['programs'] {
  const digestsIn = (all: readonly RanImage[]) =>
    new Set(all.flatMap(({ digest, users }) => (users.includes(node) ? digest : [])))
  const before = digestsIn(imagesBefore)
  if (before.size === 0 || before.has(UNREADABLE)) return undefined
  return digestsIn(images).isSubsetOf(before) ? 'same' : 'different'
}

const SAME_PROGRAM = 'both releases are the same program'

/**
 * Returns whether nothing changed. A wrapper may start another client depending on its arguments, so an unchanged
 * digest counts only if the reported version stayed the same too.
 */
const isSameProgram = ({ versions, programs }: ReleaseReport): boolean => versions.length < 2 && programs === 'same'
const showsChange = ({ versions, programs }: ReleaseReport): boolean => versions.length > 1 || programs === 'different'

export function releaseSentence(report: ReleaseReport): string {
  const { nodes, versions, programs } = report
  const who = listed(nodes, 3)
  if (versions.length > 1) return `${who} reported the version ${versions.join(', and then ')}`
  const reported = `${who} reported ${versions[0] ? `only the version ${versions[0]}` : 'no version'}`
  if (!programs) return reported
  return `${reported}, ${isSameProgram(report) ? `and ${SAME_PROGRAM}` : 'but the programs of the releases differ'}`
}

/** Returns the end of the sentence of a pass, if the run may not have tested an upgrade. */
export function releaseClause(reports: readonly ReleaseReport[]): string {
  if (reports.some(isSameProgram)) return `; ${SAME_PROGRAM}`
  return reports.length === 0 || reports.some(showsChange) ? '' : '; nothing shows that the releases differ'
}
