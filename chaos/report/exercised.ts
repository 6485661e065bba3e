// Words which types of generated transactions succeeded in a run ("were exercised"). All formats of reports use
// these texts.

import type { ExercisedType, Verdict } from '../../api/results/verdict.ts'
import { plural } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'

type Exercising = Pick<Verdict, 'exercised'>

const isLeftOut = ({ whyLeftOut }: ExercisedType): boolean => whyLeftOut !== undefined

/**
 * Returns `31 of 38 types of transactions succeeded, and 9 more were left out`, or no text for a run that
 * generated none.
 */
export function exercisedSummary({ exercised }: Exercising): string[] {
  if (!exercised) return []
  const leftOut = exercised.filter(isLeftOut).length
  const count = exercised.filter(({ succeeded }) => succeeded > 0).length
  const more = leftOut > 0 ? `, and ${leftOut} more ${leftOut === 1 ? 'was' : 'were'} left out` : ''
  return [`${count} of ${plural(exercised.length - leftOut, 'type')} of transactions succeeded${more}`]
}

/** Returns a text for each type that never succeeded, and one for the types that are left out for each reason. */
export function unexercisedTexts({ exercised = [] }: Exercising): string[] {
  const failing = exercised.filter(type => type.succeeded === 0 && !isLeftOut(type))
  const leftOut = Map.groupBy(exercised.filter(isLeftOut), ({ whyLeftOut }) => whyLeftOut)
  return [
    ...failing.map(({ name, sent, usualError }) => {
      const what = sent > 0 ? `never succeeded in ${sent} ${sent === 1 ? 'try' : 'tries'}` : 'was never sent'
      return `${name} ${what}${usualError === undefined ? '' : `: ${usualError}`}`
    }),
    ...[...leftOut].map(([why, types]) => {
      const names = types.map(({ name }) => name)
      return `left out (${why}): ${listed(names, Infinity)}`
    }),
  ]
}
