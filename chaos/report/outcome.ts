// How reports and statuses word and order the outcome of a run, its findings and its remarks.

import type { Finding, FindingCause, FindingGroup, FindingId, Result, Verdict } from '../../api/results/verdict.ts'
import { plural } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import { blindSpotSentence } from '../verdict/blind-spots/table.ts'
import { gapNames, gapSentence } from '../verdict/gaps.ts'
import { knownSentence } from '../verdict/known-bugs.ts'
import { releaseSentence } from '../verdict/releases.ts'

export const resultWords: Readonly<Record<Result, string>> = {
  passed: '✔ Passed',
  failed: '✘ Failed',
  inconclusive: '○ Inconclusive',
}

/** Returns the word for the result. A soak that still runs has none yet. */
export const resultText = ({ result, soak }: Pick<Verdict, 'result' | 'soak'>): string =>
  soak?.isRunning ? '○ Running' : resultWords[result]

/** The reports show the groups in this order. */
const groupTitles: Readonly<Record<FindingGroup, string>> = {
  safety: 'Safety',
  durability: 'Durability',
  liveness: 'Liveness',
  limits: 'Your limits and checks',
  validity: 'Validity of the test',
}

export const REMARKS_TITLE = 'Remarks'

const causeWords: Readonly<Record<FindingCause, string>> = {
  proof: 'proof',
  promise: 'broken promise',
  comparison: 'comparison',
  'late-machine': 'the machine was late',
  'no-peers': 'a node had no peers',
  'no-quorum': 'the chain lost its quorum',
  pruned: 'the blocks that a node needed were pruned',
  'too-short': 'too short to tell',
  'missing-data': 'data is missing',
  untested: 'not tested',
  'no-effect': 'no proof of an effect',
  'not-lifted': 'a fault did not end as planned',
  'no-steady-state': 'no steady state',
  'failed-command': 'a step or check gave no result',
  'changed-testnet': 'the testnet was changed',
  'service-ended': 'a service ended',
  interrupted: 'the platform interrupted a node',
  aborted: 'the run was aborted',
  'internal-error': 'a bug in Trellis',
}

/** Returns the finding that decided the result. A verdict that has passed has none. */
export const decidingFindingOf = ({ findings, cause }: Pick<Verdict, 'findings' | 'cause'>): Finding | undefined =>
  findings.find(({ id }) => id === cause?.finding)

export type FindingOutcome = 'passed' | 'failed' | 'unknown'

export function findingOutcome({ passed }: Finding): FindingOutcome {
  if (passed === null) return 'unknown'
  return passed ? 'passed' : 'failed'
}

/** Returns `, 12 not judged`, or the empty string if the finding has judged all answers. */
export const unjudgedClause = ({ unjudged }: NonNullable<Finding['checked']>): string =>
  unjudged ? `, ${unjudged} not judged` : ''

/** Returns what a finding rests on, to append to a word: ` (broken promise)`, or ` (4 restarts checked)`. */
export function causeSuffix({ cause, checked }: Finding): string {
  if (cause) return ` (${causeWords[cause]})`
  return checked ? ` (${plural(checked.count, checked.unit)} checked${unjudgedClause(checked)})` : ''
}

/**
 * Returns the groups that have findings. If all safety findings passed but a chain was not checked for forks, that
 * group is titled "Consistency", because ticks under "Safety" would suggest that forks were ruled out.
 */
export function groupedFindings({
  findings,
  gaps = [],
}: Pick<Verdict, 'findings' | 'gaps'>): { title: string; findings: Finding[] }[] {
  const isAboutForks = ({ id }: { readonly id: string }): boolean => id === 'fork'
  const hasCheckedForks = findings.some(isAboutForks) && !gaps.some(isAboutForks)
  const hasSafetyPassed = findings.every(({ group, passed }) => group !== 'safety' || passed)
  const titles = { ...groupTitles, ...(hasSafetyPassed && !hasCheckedForks && { safety: 'Consistency' }) }
  return Object.entries(titles)
    .map(([name, title]) => ({ title, findings: findings.filter(({ group }) => group === name) }))
    .filter(group => group.findings.length > 0)
}

/** Something that a run has not tested: a rule, a part of a rule, or nodes that would join only after the run. */
export interface UntestedPart {
  /** This check would have tested it. */
  readonly id: Finding['id']
  readonly of: 'rule' | 'nodes'
  /** For a rule, this is the reason. For nodes, it has their names and the reason. */
  readonly text: string
}

/** Returns all that a report lists under "Not tested": the nodes, the accepted gaps, and then the other gaps. */
export function untestedParts({
  gaps = [],
  untestedNodes = [],
}: Pick<Verdict, 'gaps' | 'untestedNodes'>): UntestedPart[] {
  const names = new Set([...gapNames(gaps, 'accepted'), ...gaps.map(({ id }) => id)])
  const rules = [...names]
    .flatMap(name => gaps.filter(({ id }) => id === name))
    .map(({ id, reason }): UntestedPart => ({ id, of: 'rule', text: reason }))
  if (untestedNodes.length === 0) return rules
  const nodes = listed(untestedNodes.map(({ node }) => node))
  const text = `${nodes}, which would join only after this run; lengthen \`heal.observe\``
  // The check `healed` tests whether a node that joins late catches up.
  return [{ id: 'healed', of: 'nodes', text }, ...rules]
}

/**
 * Returns the texts under "Remarks": the known bugs, the judge's remarks, the gaps that do not prevent a pass, the
 * untested nodes, the blind spots, the boundaries of the calendar, the releases, and the user's accounts from which
 * Trellis has spent.
 */
export const remarkTexts = ({
  known = [],
  remarks,
  gaps = [],
  untestedNodes = [],
  calendar = [],
  releases = [],
  payers = [],
  blindSpots = [],
}: Pick<
  Verdict,
  'known' | 'remarks' | 'gaps' | 'untestedNodes' | 'calendar' | 'releases' | 'payers' | 'blindSpots'
>): string[] => [
  ...known.map(knownSentence),
  ...remarks.map(({ text }) => text),
  ...gaps.filter(({ status }) => status !== 'blocking').map(gapSentence),
  ...untestedNodes.map(({ text }) => text),
  ...blindSpots.map(blindSpotSentence),
  ...crossedTexts({ calendar }).map(text => `the chain crossed ${text}`),
  ...calendar.flatMap(({ unreached }) => (unreached ? `the run did not reach ${unreached}` : [])),
  ...releases.map(releaseSentence),
  ...payers.map(payer => `Trellis spent from ${payer}`),
]

/** Returns `epoch at height 100 (2 times in all)` for each period and fork that the run crossed. */
export const crossedTexts = ({ calendar = [] }: Pick<Verdict, 'calendar'>): string[] =>
  calendar.flatMap(({ last, crossings }) =>
    last ? `${last}${crossings > 1 ? ` (${crossings} times in all)` : ''}` : [],
  )

/** Returns a figure of a finding, or undefined if the run did not measure it. */
export const figureOf = ({ findings }: Pick<Verdict, 'findings'>, id: FindingId, name: string): number | undefined =>
  findings.find(finding => finding.id === id)?.figures[name]
