// The section that shows how much of the clients' own code has run.

import { h } from 'preact'
import type { Verdict } from '../../../../api/results/verdict.ts'
import { coverageTables, coverageTexts } from '../../coverage-text.ts'
import { Folded, ReportTable, Section } from './elements.ts'

/** Renders nothing for a testnet without coverage. */
export function CoverageSection({ verdict: { coverage } }: { verdict: Verdict }) {
  if (!coverage) return null
  return h(
    Section,
    { title: 'Coverage' },
    coverageTexts(coverage).map(text => h('p', null, `${text}.`)),
    coverageTables(coverage).map(rows => h(Folded, { summary: 'By package' }, h(ReportTable, { rows }))),
  )
}
