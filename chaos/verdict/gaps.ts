// A gap is a promise that a run could not test. This file has the one rule for gaps: if one of the run's faults tests
// that promise, the run cannot pass.

import { type Finding, type FindingId, findingIds, type Gap, type JudgedGap } from '../../api/results/verdict.ts'
import { plural } from '../../foundation/text/format.ts'
import { FEWEST_FOR_SHARE, UNJUDGED_SHARE } from '../history/constants.ts'
import type { CompiledFault } from '../model/network/link-rules.ts'
import { servicesOf } from '../model/select.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import { type FaultTraits, restartPromises } from '../model/traits.ts'
import { doubts, type NamedResult } from './answer.ts'
import { knownGaps } from './known-gaps.ts'

type Faults = readonly Pick<FaultTraits, 'tests'>[]

/** Returns whether one of the faults tests the promise. Every run tests the user's own services and checks. */
export const isTestedBy = (id: Finding['id'], faults: Faults): boolean =>
  !findingIds.includes(id as FindingId) || faults.some(({ tests }) => tests?.includes(id as FindingId))

/**
 * Returns what each fault tests of the chain. A fault on services tests nothing of it, except in a Compose project.
 * There the nodes may need any service, such as a signer, so the fault can make the chain fork.
 */
export function testsOnChain(faults: readonly CompiledFault[], { nodes }: TestnetFacts): Faults {
  const mayNeedServices = servicesOf(nodes).some(({ neededBy }) => neededBy)
  return faults.map(({ isOnServices, traits }) => (isOnServices ? { tests: mayNeedServices ? ['fork'] : [] } : traits))
}

/** Returns the setting that accepts these gaps. A list in a file replaces that of its preset, so it must name all. */
export const acceptanceOf = (ids: readonly string[]): string => `\`chain.promises.acceptGaps: [${ids.join(', ')}]\``

/** Returns the gap with what it means for the result. */
export function judgeGap(id: Finding['id'], gap: Gap, { acceptGaps = [] }: TestnetFacts, faults: Faults): JudgedGap {
  const { reason, fix, isPromised = true } = gap
  if (!isPromised || !isTestedBy(id, faults))
    return { id, reason, fix, status: isPromised ? 'no-fault' : 'not-promised' }
  if (acceptGaps.includes(id)) return { id, reason, fix, status: 'accepted' }
  return { id, reason, fix: `${fix}, or write ${acceptanceOf([...acceptGaps, id])}`, status: 'blocking' }
}

/**
 * Returns a sentence for each gap that the file shows and that keeps these faults from passing. By default it assumes a
 * fault that tests all that a restart does.
 */
export const gapWarnings = (testnet: TestnetFacts, faults: Faults = [{ tests: restartPromises }]): string[] =>
  findingIds
    .flatMap(id => knownGaps(testnet, id).map(gap => judgeGap(id, gap, testnet, faults)))
    .flatMap(gap => (gap.status === 'blocking' ? gapSentence(gap) : []))

/** Returns the gap as a sentence, which is the same before a run and after it. */
export const gapSentence = ({ id, reason, fix, status }: JudgedGap): string =>
  `\`${id}\` is not tested${status === 'accepted' ? ' (accepted)' : ''}: ${reason}; ${fix}`

/** Returns the names of the gaps with this status, each once. */
export const gapNames = (gaps: readonly JudgedGap[], wanted: JudgedGap['status']): string[] => [
  ...new Set(gaps.flatMap(({ id, status }) => (status === wanted ? id : []))),
]

/** Returns the end of the sentence of a pass; it names accepted gaps, and crashes in which nothing was promised. */
export function acceptedClause(gaps: readonly JudgedGap[]): string {
  const names = gapNames(gaps, 'accepted')
  const unpromised = gapNames(gaps, 'not-promised').includes('durability') ? '; not promised: durability' : ''
  return (names.length > 0 ? `; accepted as untested: ${names.join(', ')}` : '') + unpromised
}

/**
 * Applies the rule for gaps to the result of a check. A failure shows that the promise was tested, so it leaves no gap.
 * Otherwise a blocking gap becomes a doubt. A check that has any gap, or has checked nothing, is not shown as passed.
 */
export function withGapsJudged(
  result: NamedResult,
  testnet: TestnetFacts,
  faults: Faults,
): Omit<NamedResult, 'gaps'> & { gaps: JudgedGap[] } {
  if (result.answers.some(({ holds }) => holds === false)) return { ...result, gaps: [] }
  const found = new Map([...knownGaps(testnet, result.id), ...(result.gaps ?? [])].map(gap => [gap.reason, gap]))
  const all = found.size > 0 ? [...found.values()] : [...findEmptyPass(result), ...findThinPass(result)]
  const gaps = all.map(gap => judgeGap(result.id, gap, testnet, faults))
  if (gaps.length === 0 && result.checked?.count !== 0) return { ...result, gaps }
  const untested = gaps.flatMap(gap => (gap.status === 'blocking' ? doubts('untested', gapSentence(gap)) : []))
  return { ...result, gaps, answers: [...result.answers.filter(({ holds }) => !holds), ...untested] }
}

/** Returns the gap of a check that has no objection only because it had nothing to look at. */
function findEmptyPass({ answers, checked }: NamedResult): Gap[] {
  if (checked?.count !== 0 || answers.length === 0 || answers.some(({ holds }) => !holds)) return []
  return [{ reason: `the run had no ${checked.unit} to check`, fix: 'observe it for longer with `heal.observe`' }]
}

/** Returns the gap of a check that could not judge too many of its answers. */
function findThinPass({ checked }: NamedResult): Gap[] {
  const { count = 0, unjudged = 0, unit = '' } = checked ?? {}
  if (count === 0 || unjudged < FEWEST_FOR_SHARE || unjudged <= UNJUDGED_SHARE * (count + unjudged)) return []
  const reason = `${unjudged} of ${plural(count + unjudged, unit)} could not be judged`
  return [{ reason, fix: 'remove the causes that the remarks name, or lengthen `heal.observe`' }]
}
