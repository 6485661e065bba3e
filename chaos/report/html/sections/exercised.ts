// The section that lists the types of transactions that a run has generated.

import { h } from 'preact'
import type { Verdict } from '../../../../api/results/verdict.ts'
import { exercisedSummary, unexercisedTexts } from '../../exercised.ts'
import { Folded, Section, TextList } from './elements.ts'

/** Renders nothing for a run that generated no transactions. */
export function ExercisedSection({ verdict }: { verdict: Verdict }) {
  const [summary] = exercisedSummary(verdict)
  if (summary === undefined) return null
  const successes = (verdict.exercised ?? [])
    .filter(({ succeeded }) => succeeded > 0)
    .map(({ name, sent, succeeded }) => `${name}: ${succeeded} of ${sent}`)
  return h(
    Section,
    { title: 'Generated transactions' },
    h('p', null, `${summary}.`),
    h(TextList, { texts: unexercisedTexts(verdict) }),
    h(Folded, { summary: 'The types that succeeded' }, h(TextList, { texts: successes })),
  )
}
