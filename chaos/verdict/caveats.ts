// Builds the caveats of a passed run, which the judge appends to the verdict's one-sentence reason.

import type { Verdict } from '../../api/results/verdict.ts'
import { listed } from '../../foundation/text/listed.ts'
import { acceptedClause } from './gaps.ts'
import { knownClause } from './known-bugs.ts'
import { releaseClause } from './releases.ts'

/**
 * Returns clauses that each begin with a semicolon: on the releases that ran, the known bugs that the run met, and the
 * promises and nodes that it has not tested. The text is empty if there is nothing to say.
 */
export function caveatsOf({ known = [], gaps = [], untestedNodes = [], releases = [] }: Partial<Verdict>): string {
  const absent = untestedNodes.length > 0 ? `; not tested: ${listed(untestedNodes.map(({ node }) => node))}` : ''
  return releaseClause(releases) + knownClause(known.map(({ symptom }) => symptom)) + acceptedClause(gaps) + absent
}
