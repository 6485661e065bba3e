// Describes the consensus rounds that nodes report while their heads stand still, for the screens and the verdict. Pure.
import type { ConsensusRound } from '../../../api/observing/observation.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { RunRecord, Sample } from '../../journal/record.ts'

/** Names that a line lists, of the nodes and of the validators that they miss. */
const MAX_NAMES = 4
const byName = new Intl.Collator('en', { numeric: true }).compare

/** Returns a text such as `height 7, round 2, prevote; no prevote from validator-2, validator-3`. */
export function roundText({ height, round, step, awaits = 'vote', missing = [] }: ConsensusRound): string {
  const lack = missing.length > 0 ? `; no ${awaits} from ${listed(missing.toSorted(byName), MAX_NAMES)}` : ''
  return `height ${height}, round ${round}${step ? `, ${step}` : ''}${lack}`
}

/** Returns one line for each group of nodes that report the same. */
export function roundLines(
  nodes: readonly { readonly name: string; readonly consensus?: ConsensusRound | undefined }[],
): string[] {
  const reports = nodes.flatMap(({ name, consensus }) => (consensus ? { name, text: roundText(consensus) } : []))
  return [...Map.groupBy(reports, ({ text }) => text)].map(([text, same]) => {
    const names = same.map(({ name }) => name)
    return `${listed(names, MAX_NAMES)}: ${text}`
  })
}

/** Returns those lines for the nodes that answered at a time of a run. */
export function recordedRoundLines({ samples }: RunRecord, at: number): string[] {
  const byNode = Map.groupBy(
    samples.filter(sample => sample.at <= at),
    ({ node }) => node,
  )
  return roundLines([...byNode].map(([name, own]) => ({ name, consensus: lastRound(own) })))
}

/** Returns a node's round after its samples, which have it only where it changed. It holds until a restart, or a head of its height. */
export function lastRound(samples: readonly Sample[]): ConsensusRound | undefined {
  const last = samples.at(-1)?.status
  const told = samples.findLast(({ status }) => status?.consensus)?.status
  if (!last || told?.startedAt !== last.startedAt) return undefined
  return told.consensus!.height > last.head.height ? told.consensus : undefined
}

/** Returns whether any node of the run has reported a round. */
export const reportsRounds = ({ samples }: Pick<RunRecord, 'samples'>): boolean =>
  samples.some(({ status }) => status?.consensus)
