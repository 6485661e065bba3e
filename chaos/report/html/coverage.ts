// How much of the clients' own code has run.
import type { Verdict } from '../../../api/results/verdict.ts'
import { coverageTables, coverageTexts } from '../coverage-text.ts'
import { element, tableOf, textElement } from './markup.ts'
import { section } from './sections.ts'

/** Returns the section, or none for a testnet without coverage. */
export function coverageSections({ coverage }: Verdict): string[] {
  if (!coverage) return []
  const tables = coverageTables(coverage).map(rows =>
    element('details', {}, textElement('summary', {}, 'By package'), tableOf(rows)),
  )
  return [section('Coverage', ...coverageTexts(coverage).map(text => textElement('p', {}, `${text}.`)), ...tables)]
}
