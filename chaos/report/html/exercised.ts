// The types of transactions that a run has generated.
import type { Verdict } from '../../../api/results/verdict.ts'
import { exercisedSummary, unexercisedTexts } from '../exercised.ts'
import { element, textElement } from './markup.ts'
import { section } from './sections.ts'

/** Returns the section, or none for a run that generated nothing. */
export function exercisedSections(verdict: Verdict): string[] {
  const list = (texts: readonly string[]): string =>
    element('ul', {}, ...texts.map(text => textElement('li', {}, text)))
  const successes = (verdict.exercised ?? []).flatMap(({ name, sent, succeeded }) =>
    succeeded > 0 ? `${name}: ${succeeded} of ${sent}` : [],
  )
  return exercisedSummary(verdict).map(summary =>
    section(
      'Generated transactions',
      textElement('p', {}, `${summary}.`),
      list(unexercisedTexts(verdict)),
      element('details', {}, textElement('summary', {}, 'The types that succeeded'), list(successes)),
    ),
  )
}
