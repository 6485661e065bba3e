// What the first sentence of a pass must not leave out.

import type { Verdict } from '../../api/results/verdict.ts'
import { listed } from '../../foundation/text/listed.ts'
import { acceptedClause } from './gaps.ts'
import { knownClause } from './known-bugs.ts'
import { releaseClause } from './releases.ts'

/** Returns the end of that sentence: the known bugs that the run met, and what it has not tested. */
export function caveatsOf({ known = [], gaps = [], untestedNodes = [], releases = [] }: Partial<Verdict>): string {
  const absent = untestedNodes.length > 0 ? `; not tested: ${listed(untestedNodes.map(({ node }) => node))}` : ''
  return releaseClause(releases) + knownClause(known.map(({ symptom }) => symptom)) + acceptedClause(gaps) + absent
}
