// Reads the figures of an attack from the finding `attack`.
import { type AttackFigures, attackFiguresSchema } from '../../api/control/attack.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import { figureOf } from './outcome.ts'

/** Returns the figures as whole numbers, or undefined for a run without an attack. */
export function attackFiguresOf(verdict: Pick<Verdict, 'findings'>): AttackFigures | undefined {
  const entries = Object.keys(attackFiguresSchema.shape).flatMap(name => {
    const value = figureOf(verdict, 'attack', name)
    return value === undefined ? [] : [[name, Math.round(value)]]
  })
  return entries.length > 0 ? Object.fromEntries(entries) : undefined
}
