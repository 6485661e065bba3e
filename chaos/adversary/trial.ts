// One seed: a simulated run, the truth about it, and the verdict on its record.
import type { RunRecord } from '../../api/run.ts'
import type { Result, Verdict } from '../../api/verdict.ts'
import { shuffled } from '../../foundation/random.ts'
import { judge } from '../verdict/judge.ts'
import { Chance } from './chance.ts'
import { damage, damageKinds } from './corrupt.ts'
import { SimulatedRun } from './run.ts'
import { stories, storyKinds } from './stories.ts'
import { type Truth, truthOf } from './truth.ts'

export interface Trial extends Truth {
  readonly seed: number
  readonly kind: TrialKind
  readonly result: Result
  readonly reason: string
}

/** `damaged`: a passed run whose record is changed afterwards. */
export const trialKinds = [...storyKinds, 'damaged'] as const
export type TrialKind = (typeof trialKinds)[number]

export const disagrees = ({ allowed, result }: Pick<Trial, 'allowed' | 'result'>): boolean => !allowed.includes(result)

/** The default kind of a seed. */
export const kindOf = (seed: number): TrialKind => trialKinds[seed % trialKinds.length]!

/** The record of a seed, the same on every machine, and the truth about it. */
export function caseOf(
  seed: number,
  kind: TrialKind = kindOf(seed),
): { readonly record: RunRecord; readonly truth: Truth } {
  const chance = new Chance(`${kind}/${seed}`)
  const story = stories[kind === 'damaged' ? chance.pick(['heals', 'cut-heals'] as const) : kind](chance)
  const run = new SimulatedRun(story, chance).play()
  const { record } = run
  const truth = truthOf(run)
  if (kind !== 'damaged' || truth.allowed.join() !== 'passed') return { record, truth }
  for (const how of shuffled(damageKinds, chance.rng)) {
    const allowed = damage(record, how, chance)
    if (allowed) return { record, truth: { allowed, why: how } }
  }
  return { record, truth }
}

export function trial(
  seed: number,
  kind: TrialKind = kindOf(seed),
  verdictOf: (record: RunRecord) => Verdict = judge,
): Trial {
  const { record, truth } = caseOf(seed, kind)
  const { result, reason } = verdictOf(record)
  return { seed, kind, ...truth, result, reason }
}
