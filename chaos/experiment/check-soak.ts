// Checks the rules of a soak test: those between its fields, and those for its testnet.

import type { RuleViolation } from '../../api/parsing/errors.ts'
import type { LoadFacts } from '../model/load.ts'
import { type ChaosExperiment, MAX_SERIES_NAME } from './schema.ts'

export function checkSoak({ metadata: { name }, spec }: ChaosExperiment): RuleViolation[] {
  if (!spec.soak) return []
  return violationsOf([
    [
      spec.faults.length > 0,
      ['spec', 'faults'],
      'must be empty, because a soak chooses its own faults',
      'write `faults: []`, or remove `soak`',
    ],
    [spec.expect === 'apart', ['spec', 'expect'], 'cannot be `apart` in a soak', 'remove it'],
    [spec.heal.observe !== undefined, ['spec', 'heal', 'observe'], 'follows from `soak.for`', 'remove it'],
    [
      name.length > MAX_SERIES_NAME,
      ['metadata', 'name'],
      `has ${name.length} characters, and the names of its rounds are longer`,
      `choose a name of at most ${MAX_SERIES_NAME} characters`,
    ],
  ])
}

/** Returns the reasons why the soak test cannot run on its testnet. `others` names the other testnets of the run. */
export function checkSoakOn({ spec }: ChaosExperiment, load: LoadFacts, others: readonly string[]): RuleViolation[] {
  if (!spec.soak) return []
  const path = ['spec', 'soak']
  return violationsOf([
    [
      others.length > 0,
      path,
      'works only for a testnet that is linked with no other',
      'soak one of the chains by itself',
    ],
    [
      load.limit !== undefined && load.whyNoSending === undefined,
      path,
      'would spend `spec.load.limit` of the testnet again in each round',
      'remove that limit; for nodes that Trellis has not started, remove `spec.load`',
    ],
  ])
}

type SoakRule = readonly [isBroken: boolean, path: readonly string[], message: string, fix: string]

const violationsOf = (rules: readonly SoakRule[]): RuleViolation[] =>
  rules.flatMap(([isBroken, path, message, fix]) => (isBroken ? { path, message, fix } : []))
