// The one rule for `promises.knownBugs`: a failure that a listed bug explains does not fail the run, but its check is
// not shown as passed either. An *answer* is one sentence of a check's result, which passes, fails or is in doubt
// (answer.ts).

import { type KnownFind, MAX_EVIDENCE } from '../../api/results/verdict.ts'
import { listsVersion } from '../../api/testnet/known-bugs.ts'
import { groupByKey } from '../history/groups.ts'
import type { RunHistory } from '../history/history.ts'
import { versionsIn } from '../history/nodes/versions.ts'
import type { Answer, NamedResult } from './answer.ts'

/**
 * Marks a failure or a doubt as known if one listed bug has its symptom, and lists every release that its nodes ran at
 * that time. The answer then counts as passed. If no bug fits, the evidence gets a hint on how to list one.
 */
export function unlessKnown(history: RunHistory, answer: Answer): Answer {
  const { holds, symptom, request = '', nodes = [], at = Infinity, causedAt = at, lastAt = causedAt } = answer
  const { knownBugs } = history.record.testnet
  if (holds || !knownBugs || !symptom || nodes.length === 0) return answer
  const versions = [...new Set(nodes.flatMap(node => versionsIn(history, node, causedAt, lastAt)))]
  const fitting = knownBugs.filter(bug => bug.symptom === symptom && (bug.requests?.includes(request) ?? true))
  const bug = fitting.find(bug => versions.every(version => listsVersion(bug, version)))
  if (bug) return { ...answer, holds: true, known: { ...bug, versions } }
  const hint = `\`chain.promises.knownBugs\` can list this as \`${symptom}\` of version ${versions.join(', ') || '"*"'}`
  return { ...answer, evidence: [...(answer.evidence ?? []), hint] }
}

/** Returns one find for each known bug that a check has met. */
export function knownFinds({ id, answers }: NamedResult): KnownFind[] {
  const met = answers.flatMap(({ known, nodes = [], text }) => (known ? { known, nodes, text } : []))
  return [...groupByKey(met, ({ known }) => `${known.symptom} ${known.issue}`).values()].map(same => ({
    id,
    ...same[0].known,
    versions: [...new Set(same.flatMap(({ known }) => known.versions))],
    nodes: [...new Set(same.flatMap(({ nodes }) => nodes))],
    evidence: same.slice(0, MAX_EVIDENCE).map(({ text }) => text),
  }))
}

/**
 * Returns the answers that make up the finding. A check that has met a known bug must not be shown as passed, so only
 * its failures and doubts remain then.
 */
export const withoutKnown = (answers: readonly Answer[]): readonly Answer[] =>
  answers.some(({ known }) => known) ? answers.filter(({ holds }) => !holds) : answers

/** Returns the end of the sentence of a pass, which names the known bugs that were met. */
export const knownClause = (symptoms: readonly string[]): string =>
  symptoms.length > 0 ? `; met a known bug: ${[...new Set(symptoms)].join(', ')}` : ''

export const knownSentence = ({ symptom, issue, evidence }: KnownFind): string =>
  `known bug \`${symptom}\` (${issue}): ${evidence.join('; ')}`
