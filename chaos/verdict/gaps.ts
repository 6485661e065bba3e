// The one rule for what a run could not test: a gap in a promise that one of its faults tests takes away the pass.

import { type Finding, type FindingId, findingIds, type Gap, type JudgedGap } from '../../api/verdict.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import type { FaultTraits } from '../model/traits.ts'
import { doubts, type NamedResult } from './answer.ts'

/** What decides whether a gap counts: the traits of the faults, and what the testnet accepts. */
export interface GapTerms extends Pick<TestnetFacts, 'acceptGaps'> {
  readonly faults: readonly FaultTraits[]
}

/** Returns the gap with what it means for the result. The user's own services and checks are tested by every run. */
export function judgeGap(id: Finding['id'], gap: Gap, { faults, acceptGaps }: GapTerms): JudgedGap {
  const { reason, fix, isPromised = true } = gap
  const isOwn = !findingIds.includes(id as FindingId)
  const isTested = isOwn || faults.some(({ tests }) => tests?.includes(id as FindingId))
  const blocking = acceptGaps?.includes(id) ? 'accepted' : 'blocking'
  return { id, reason, fix, status: !isPromised ? 'not-promised' : isTested ? blocking : 'no-fault' }
}

/** Returns the sentence on a blocking gap, with both ways to a pass. A list in a file replaces that of its preset. */
export const gapSentence = ({ id, reason, fix }: JudgedGap, accepted: readonly string[] = []): string =>
  `\`${id}\` was not tested: ${reason}; ${fix}, or write \`chain.promises.acceptGaps: [${[...accepted, id].join(', ')}]\``

/** Returns the names of the gaps with this status, each once. */
export const gapNames = (gaps: readonly JudgedGap[], ...wanted: JudgedGap['status'][]): string[] => [
  ...new Set(gaps.flatMap(({ id, status }) => (wanted.includes(status) ? id : []))),
]

/** Returns the end of the sentence of a pass; empty without accepted gaps. */
export function acceptedClause(gaps: readonly JudgedGap[]): string {
  const names = gapNames(gaps, 'accepted')
  return names.length > 0 ? `; accepted as untested: ${names.join(', ')}` : ''
}

/**
 * Applies the rule to the result of a check. A failure shows that the promise was tested, so it leaves no gap.
 * Otherwise a blocking gap becomes a doubt, and a check that has any gap or has checked nothing gets no tick.
 */
export function withGapsJudged(
  result: NamedResult,
  terms: GapTerms,
): Omit<NamedResult, 'gaps'> & { gaps: JudgedGap[] } {
  if (result.answers.some(({ holds }) => holds === false)) return { ...result, gaps: [] }
  const gaps = (result.gaps ?? []).map(gap => judgeGap(result.id, gap, terms))
  if (gaps.length === 0 && result.checked?.count !== 0) return { ...result, gaps }
  const untested = gaps.flatMap(gap =>
    gap.status === 'blocking' ? doubts('untested', gapSentence(gap, terms.acceptGaps)) : [],
  )
  return { ...result, gaps, answers: [...result.answers.filter(({ holds }) => !holds), ...untested] }
}
