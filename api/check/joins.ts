// Rules of groups that join later: the other groups must find each other, produce blocks and finalize them alone.

import type { RuleViolation } from '../parsing/errors.ts'
import { defaultPromises } from '../testnet/default-promises.ts'
import { isProducer } from '../testnet/roles.ts'
import { builtInSettings } from '../testnet/settings.ts'
import { protocolOf, type Testnet, type TestnetGroup } from '../testnet/testnet.ts'
import { fractionParts } from '../values/units.ts'

/** Checks each `joins`, and that the validators which run from the start hold the quorum. */
export function checkJoins({ spec }: Testnet): RuleViolation[] {
  const violations = spec.groups.flatMap(({ joins, role }, index): RuleViolation[] => {
    const path = ['spec', 'groups', index, 'joins']
    if (!joins) return []
    return [
      ...((joins.height === undefined) === (joins.after === undefined)
        ? [{ path, message: 'needs either `height` or `after`', fix: 'for example `{ height: 100 }`' }]
        : []),
      ...(role === 'bootstrap'
        ? [
            {
              path,
              atKey: true,
              message: 'bootstrap nodes cannot join later: the others find each other through them',
              fix: 'remove it, or write another role',
            },
          ]
        : []),
    ]
  })
  return [...violations, ...checkQuorum(spec)]
}

/** Refuses `joins` if the validators that run from the start have too little weight to finalize a block. */
function checkQuorum({ groups, defaults, chain }: Testnet['spec']): RuleViolation[] {
  const weightOf = ({ count, weight, overrides }: TestnetGroup): number => {
    const usual = weight ?? defaults.weight ?? builtInSettings.weight
    return overrides.reduce((sum, own) => sum + (own.weight ?? usual) - usual, count * usual)
  }
  const sum = (list: readonly TestnetGroup[]): number => list.reduce((total, group) => total + weightOf(group), 0)
  const miners = groups.filter(isProducer)
  const totalWeight = sum(miners)
  const startingWeight = sum(miners.filter(({ joins }) => !joins))
  const { numerator, denominator } = fractionParts(chain.finality.quorum)
  const isMajority = protocolOf({ chain }) !== 'trellis' && 2 * numerator === denominator
  const needsMore =
    isMajority || (chain.promises?.finality ?? defaultPromises({ chain, groups }).finality) === 'instant'
  const spare = startingWeight * denominator - totalWeight * numerator
  if (startingWeight === totalWeight || (needsMore ? spare > 0 : spare >= 0)) return []
  const lack = isMajority
    ? 'which is no majority'
    : `${needsMore ? 'not more' : 'less'} than the quorum of ${chain.finality.quorum}`
  const late = groups.findIndex(({ role, joins }) => isProducer({ role }) && joins)
  return [
    {
      path: ['spec', 'groups', late, 'joins'],
      atKey: true,
      message:
        startingWeight === 0
          ? 'all validators join later, so no node would produce the first block'
          : `the other validators have ${startingWeight} of ${totalWeight} of the weight, ${lack}: nothing would be finalized before this group joins`,
      fix: 'have more validators, or more weight, in groups without `joins`',
    },
  ]
}
