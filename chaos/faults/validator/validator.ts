// `validator` makes its targets join the validator set, leave it, change their weight or return from
// jail (docs/guides/validators.md).

import { z } from 'zod'
import { MAX_WEIGHT, validatorChange } from '../../../api/experiment/validator-changes.ts'
import { isProducer } from '../../../api/testnet/roles.ts'
import { duration, milliseconds } from '../../../api/values/units.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { consensusPromises, resyncPromises } from '../../model/traits.ts'
import type { FaultType } from '../fault-type.ts'
import { runChange } from './act.ts'
import { changeWithinMs, type ValidatorAction } from './action.ts'
import { changeEffect } from './effect.ts'
import { whyNoChange } from './refusals.ts'

/** A plan shows this as the fault's length. The real time limit is `within`. */
const USUAL_LENGTH = '10s'
const NO_DURATION = 'does not apply to a change of the validators, which is not undone'
const NO_WEIGHT = 'applies only to the changes `join` and `weight`'

/** The further traits of a `leave` in a cluster such as etcd, which kills and wipes the node (replace-member.ts). */
const REPLACES_MEMBER = { tests: resyncPromises, process: 'kill', loses: 'chain', standsAlone: true } as const

const schema = z.strictObject({
  change: validatorChange.describe(
    'What the selected nodes do. `join`: they become validators. `leave`: they leave the set. `weight`: they get another weight. `unjail`: they return from jail, as soon as the chain has jailed them and allows it.',
  ),
  weight: z
    .int()
    .min(1)
    .max(MAX_WEIGHT)
    .optional()
    .describe(
      "With `join` and `weight`: the new weight, in the units of the Testnet's `weight`. Default: the node's weight in the Testnet, or for a full node the median of the validators.",
    ),
  within: duration({ min: '1s', max: '12h' })
    .optional()
    .describe(
      "Time limit until the chain's set shows the change, after which the run is inconclusive. Default: 64 block intervals or `1m`, whichever is longer, plus the time of the other faults, plus twice the longest period of the calendar that takes at most 30 minutes. For `unjail` its waits count as periods.",
    ),
})

export const validatorFault: FaultType<typeof schema, ValidatorAction> = {
  meaning:
    "Makes the selected nodes join the validator set, leave it, change their weight, or return from jail (docs/guides/validators.md). It is over when the chain's own set shows the change, and it is not undone. Not with `duration`.",
  page: {
    title: 'a change of the validators',
    finds:
      'Nodes that count votes with an old set, a new validator that never signs, and a set that is lost in a crash or differs after a sync.',
    tookEffectWhen: 'the validator set that the nodes report showed the change of each target',
    example: { fault: '{ name: leaves, select: { roles: [validator], count: 1 }, validator: { change: leave } }' },
    notes: [
      'All selected nodes send their changes at the same moment, so that these can land in one block.',
      '`heal.validators` accepts each change that a fault has asked for.',
    ],
    onlyOn: 'clients',
    requires:
      "It needs CometBFT's kvstore, a Cosmos SDK chain, etcd, the voting API of Clique or QBFT, or the commands in `client.exec.validators`.",
  },
  schema,
  resolve: ({ within, ...fields }) => ({
    kind: 'validator',
    ...fields,
    ...(within && { withinMs: milliseconds(within) }),
  }),
  timeLimit: { of: () => USUAL_LENGTH, inCel: `'${USUAL_LENGTH}'` },
  traits: (action, _, selected = []) => ({
    tests: consensusPromises,
    ...(action.change === 'leave' && selected.some(({ changes }) => changes?.leave === 'member') && REPLACES_MEMBER),
    changesValidators: { change: action.change, weight: action.weight },
    searchKind: action.change,
    ends: 'when-done',
    extraMs: (pace, faultsMs) => changeWithinMs(action, pace, faultsMs),
  }),
  canSelect: node => isProducer(node) || node.role === 'full',
  rules: ({ change, weight }, fault) => [
    [fault.duration, 'duration', NO_DURATION, 'remove it; `validator.within` limits the time'],
    [weight && change !== 'join' && change !== 'weight', 'validator.weight', NO_WEIGHT, 'remove it'],
  ],
  serverRules: {
    rules: [
      {
        path: 'spec.faults[]',
        rule: '!has(self.validator) || !has(self.duration)',
        message: `${NO_DURATION}: remove it`,
        fieldPath: '.duration',
      },
      {
        path: 'spec.faults[].validator',
        rule: "!has(self.weight) || self.change in ['join', 'weight']",
        message: `${NO_WEIGHT}: remove it`,
        fieldPath: '.weight',
      },
    ],
  },
  whyNotOnChain: whyNoChange,
  payers: (_, { takesProposals, nodes }) =>
    takesProposals &&
    `the operators of ${listed(nodes.flatMap(({ name, weight }) => (weight > 0 ? name : [])))}, to change the validators`,
  act: runChange,
  effect: changeEffect,
}
