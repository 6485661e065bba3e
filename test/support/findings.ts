// Reads the findings and remarks of a verdict, for assertions.

import type { Finding, Verdict } from '../../api/results/verdict.ts'

/** Returns a finding that the run must have. @throws Error when its check did not apply, or could not measure anything */
export function findingIn(verdict: Pick<Verdict, 'findings' | 'gaps'>, id: Finding['id']): Finding {
  const finding = verdict.findings.find(each => each.id === id)
  if (!finding) throw new Error(`the verdict has no finding \`${id}\`. ${JSON.stringify(verdict.gaps)}`)
  return finding
}

/** Returns the remarks of one check as one text. */
export const remarksOn = ({ remarks }: Pick<Verdict, 'remarks'>, id: Finding['id']): string =>
  remarks.flatMap(remark => (remark.id === id ? remark.text : [])).join('; ')

/** Returns by id whether each finding has passed. */
export const passedById = ({ findings }: Pick<Verdict, 'findings'>): Partial<Record<Finding['id'], boolean | null>> =>
  Object.fromEntries(findings.map(({ id, passed }) => [id, passed]))

/** Returns all that a finding says: its value names only the first reason. */
export const linesOfFinding = ({ value, evidence }: Finding): string => [value, ...evidence].join('\n')
