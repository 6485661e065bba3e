// `twins` runs a second copy of validators, with the same keys, on the other side of a partition.

import { z } from 'zod'
import { namesSchema } from '../../../api/experiment/criteria.ts'
import { isProducer } from '../../../api/testnet/roles.ts'
import { duration, milliseconds } from '../../../api/values/units.ts'
import { required } from '../../../foundation/required.ts'
import { percentText } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { isSafeWith, votingPower } from '../../model/chain/quorum.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import { matchingNodes } from '../../model/select.ts'
import { plannedSpan } from '../../model/timeline.ts'
import { consensusPromises } from '../../model/traits.ts'
import { linkActuator } from '../families/links.ts'
import type { FaultRule, FaultSetting, FaultType } from '../fault-type.ts'
import { isolated } from '../partition/partition.ts'
import { namedNodes } from '../partition/shapes/index.ts'
import type { TwinsAction } from './act.ts'
import { stopAllTwins, withTwins } from './act.ts'
import { twinsEffect } from './effect.ts'
import { twinsCut } from './sides.ts'

const schema = z.strictObject({
  with: namesSchema
    .optional()
    .describe(
      'The groups or nodes on the side of the twins. Default: half of the other nodes, and enough validators to give this side more than two thirds of them.',
    ),
  together: duration({ max: '1h' })
    .default('5s')
    .describe('How long the twins still run after the partition, so that nodes hear both copies.'),
  catchUpWithin: duration({ min: '1s', max: '1h' })
    .default('2m')
    .describe('Time limit for the twins to start and follow the chain. The partition begins when they do.'),
})

export const twinsFault: FaultType<typeof schema, TwinsAction> = {
  meaning:
    'Starts the twins of the selected validators, which sign with the same keys, and puts the two copies of each on different sides of a partition for the `duration`. The testnet needs a group of role `twin` (docs/guides/byzantine.md).',
  page: {
    title: 'a validator that signs twice',
    finds:
      'Safety violations with less than a third of Byzantine weight, and nodes that crash or halt when they see double signing (equivocation).',
    tookEffectWhen:
      'the cut took effect like a partition, and both copies of each validator signed, or a node has a proof of the double signing',
    example: { file: 'examples/chaos/twins.yaml', on: 'examples/twins.yaml' },
    notes: [
      'A twin is a second node with the key of a validator. It syncs before the partition begins. After the partition, both copies keep running for the time in `together`, and then the twin stops.',
      'If a third of the weight or more has twins, no chain with a quorum of two thirds is safe, and `trellis plan` warns.',
      'Double signing by a validator with a twin does not fail the run. To demand that the chain punishes it, set `heal.validators.leave` or `loseWeight` to `expected`.',
    ],
    requires: 'It needs validators that sign, so it does not work with proof of work.',
  },
  schema,
  resolve: ({ together, catchUpWithin, ...side }) => ({
    kind: 'twins',
    ...side,
    togetherMs: milliseconds(together),
    catchUpWithinMs: milliseconds(catchUpWithin),
  }),
  traits: ({ catchUpWithinMs, togetherMs }) => ({
    tests: consensusPromises,
    link: { drop: true },
    splitsNetwork: true,
    mayFork: true,
    ends: 'when-done',
    standsAlone: true,
    extraMs: catchUpWithinMs + togetherMs,
  }),
  canSelect: ({ twin }) => twin !== undefined,
  cut: (action, selected, all) => twinsCut(selected, all, action.with && namedNodes(action.with, all)),
  nodeNames: action => (action.with ?? []).map((name, position) => [`twins.with.${position}`, name]),
  testnetRules,
  warnings: ({ selected, sides }, { testnet }) => [
    !isSafeWith(selected, testnet) &&
      `${percentText(votingPower(selected, testnet).weight)} of the weight has twins, and with so much even a sound chain is not safe`,
    testnet.finality === 'instant' &&
      !votingPower(selected.union(new Set(required(sides, 'the list of sides')[1])), testnet).hasQuorum &&
      'the side of the twins has no quorum, so no block will show that they sign: name more validators in `twins.with`',
  ],
  act: (compiled, run) =>
    run.keepInForce(linkActuator(compiled, run), { around: work => withTwins(compiled, run, work) }),
  cleanUp: stopAllTwins,
  effect: twinsEffect,
  search: {
    variants: [
      {
        kind: 'twins',
        draw: choose => ({
          action: { twins: {} },
          nodes: [
            (
              choose.chance.pick(choose.present.filter(({ twin }) => twin)) ??
              required(choose.present[0], 'the first node')
            ).name,
          ],
          durationMs: choose.longDuration(12, 26),
        }),
      },
    ],
    whyNotSurvived: (_, __, { testnet, keepers }) => {
      if (keepers) return 'a node that lacks old blocks cannot check a proof of double signing in them'
      return (
        testnet.quorum.isMajority &&
        'a chain whose quorum is a majority survives crashes, but no validator that signs twice'
      )
    },
    simpler: ({ selected }) => [isolated(selected)],
  },
}

/** Returns the rules that the targets have twins, that these are not alone, and that no two such faults overlap. */
function testnetRules(compiled: CompiledFault, { nodes, earlier }: FaultSetting): FaultRule[] {
  const { fault, sides } = compiled
  const { names = [], count = 1, pick } = fault.select
  const twinned = nodes.filter(({ twin }) => twin)
  const twinnedNames = twinned.map(({ name }) => name)
  const group = nodes.find(isProducer)?.group
  const { from, to } = plannedSpan(compiled)
  const other = earlier.find(
    each =>
      each.twinNodes &&
      !each.fault.when &&
      each.fault.stage?.number === fault.stage?.number &&
      plannedSpan(each).from < to &&
      from < plannedSpan(each).to,
  )
  return [
    [
      twinned.length === 0,
      'twins',
      'the testnet has no twins',
      `add the group \`{ name: twins, role: twin, twinOf: ${group} }\` to it`,
    ],
    [
      matchingNodes(twinned, fault.select).length < count || names.some(name => !twinnedNames.includes(name)),
      'twins',
      `selects validators without a twin; these have one: ${listed(twinnedNames)}`,
      'select among them, or raise the `count` of the group of twins',
    ],
    [pick, 'twins', 'cannot pick its targets, because a twin needs time to start', 'remove `select.pick`'],
    [
      sides?.[1]?.length === 0,
      'twins',
      'leaves the twins alone on their side',
      'select fewer validators, or name other nodes in `with`',
    ],
    [
      other && !fault.when,
      'twins',
      `overlaps with the twins of \`${other?.fault.name}\``,
      'begin it later, or select all in one fault',
    ],
  ]
}
