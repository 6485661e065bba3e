// Describes the consensus rounds that nodes report while their heads stand still, for the screens and the
// verdict. Pure.
import type { ConsensusRound } from '../../../api/observing/observation.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { RunRecord, Sample } from '../../journal/record.ts'

/** A line lists at most this many nodes, and at most this many missing validators. */
const MAX_NAMES = 4
const byName = new Intl.Collator('en', { numeric: true }).compare

/** Returns a text such as `height 7, round 2, prevote; no prevote from validator-2, validator-3`. */
export function roundText({ height, round, step, awaits = 'vote', missing = [] }: ConsensusRound): string {
  const lack = missing.length > 0 ? `; no ${awaits} from ${listed(missing.toSorted(byName), MAX_NAMES)}` : ''
  return `height ${height}, round ${round}${step ? `, ${step}` : ''}${lack}`
}

/** Returns one line for each group of nodes that report the same consensus round. */
export function roundLines(
  nodes: readonly { readonly name: string; readonly consensus?: ConsensusRound | undefined }[],
): string[] {
  const reports = nodes.flatMap(({ name, consensus }) => (consensus ? { name, text: roundText(consensus) } : []))
  return [...Map.groupBy(reports, ({ text }) => text)].map(([text, same]) => {
    const names = same.map(({ name }) => name)
    return `${listed(names, MAX_NAMES)}: ${text}`
  })
}

/** Returns the `roundLines` of the nodes that answered at a time of a run. */
export function recordedRoundLines({ samples }: RunRecord, at: number): string[] {
  const byNode = Map.groupBy(
    samples.filter(sample => sample.at <= at),
    ({ node }) => node,
  )
  return roundLines([...byNode].map(([name, ofNode]) => ({ name, consensus: lastRound(ofNode) })))
}

/**
 * Returns the consensus round that a node is in after these samples, which contain it only when it has changed. A round
 * is valid until the node restarts, or its head reaches the round's height.
 */
export function lastRound(samples: readonly Sample[]): ConsensusRound | undefined {
  const last = samples.at(-1)?.status
  const reported = samples.findLast(({ status }) => status?.consensus)?.status
  if (!last || !reported?.consensus || reported.startedAt !== last.startedAt) return undefined
  return reported.consensus.height > last.head.height ? reported.consensus : undefined
}

/** Returns whether any node of the run has reported a round. */
export const reportsRounds = ({ samples }: Pick<RunRecord, 'samples'>): boolean =>
  samples.some(({ status }) => status?.consensus)
