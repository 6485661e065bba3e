// A trial is the work for one seed: it simulates a run, determines the results that would be correct, and compares them
// with the judge's verdict.

import type { Result } from '../../api/results/verdict.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { Chance } from '../../foundation/math/chance.ts'
import { shuffled } from '../../foundation/math/random.ts'
import { type ChainKind, chainKinds, chains, onChain } from './chains.ts'
import { damage, damageKinds } from './corrupt.ts'
import { withIdleFault } from './noise.ts'
import { SimulatedRun } from './run.ts'
import { stories, storyKinds } from './stories.ts'
import { type Truth, truthOf } from './truth.ts'

export interface Trial extends Truth {
  readonly seed: number
  readonly kind: TrialKind
  readonly chain: ChainKind
  readonly result: Result
  readonly reason: string
}

/** `damaged`: a passed run whose record is changed afterwards. */
export const trialKinds = [...storyKinds, 'damaged'] as const
export type TrialKind = (typeof trialKinds)[number]

export const disagrees = ({ allowed, result }: Pick<Trial, 'allowed' | 'result'>): boolean => !allowed.includes(result)

/** Two stories that were added later do not take turns with the others, so that existing seeds keep their kinds. */
const kindsInTurn = trialKinds.filter(kind => kind !== 'mishandles-one' && kind !== 'has-silent-stake')

/** The default kind of a seed. */
export const kindOf = (seed: number): TrialKind => kindsInTurn[seed % kindsInTurn.length]!

/** The record of a seed, the same on every machine, and the truth about it. It runs on the `wanted` chain if its story fits that. */
export function caseOf(
  seed: number,
  kind: TrialKind = kindOf(seed),
  wanted?: ChainKind,
): { readonly record: RunRecord; readonly truth: Truth; readonly chain: ChainKind } {
  const chance = new Chance(`${kind}/${seed}`)
  const story = stories[kind === 'damaged' ? chance.pick(['heals', 'cut-heals'] as const) : kind](chance)
  // The chain is drawn from a separate random sequence, so that a seed has the same story on every chain.
  const ofChain = new Chance(`chain/${kind}/${seed}`)
  const fitting = chainKinds.filter(name =>
    kind === 'damaged' ? name === 'lottery-checkpoints' : (story.fits?.(chains[name]) ?? true),
  )
  const drawn = ofChain.pick(fitting)
  const chain = fitting.find(name => name === wanted) ?? drawn
  const run = new SimulatedRun(withIdleFault(onChain(story, chain, ofChain), ofChain), chance).play()
  const { record } = run
  const truth = truthOf(run)
  if (kind !== 'damaged' || truth.allowed.join() !== 'passed') return { record, truth, chain }
  for (const how of shuffled(damageKinds, chance.rng)) {
    const allowed = damage(record, how, chance)
    if (allowed) return { record, truth: { allowed, why: how }, chain }
  }
  return { record, truth, chain }
}

export function trial(seed: number, kind: TrialKind = kindOf(seed), wanted?: ChainKind): Trial {
  const { record, truth, chain } = caseOf(seed, kind, wanted)
  const { result, reason } = judge(record)
  return { seed, kind, chain, ...truth, result, reason }
}
