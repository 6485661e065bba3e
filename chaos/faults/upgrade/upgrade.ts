// `upgrade` demands that its targets halt at a height, and gives each its next release when it
// has (docs/guides/upgrades.md).

import { z } from 'zod'
import { planName, proposalVote } from '../../../api/control/governance.ts'
import { haltHeight } from '../../../api/testnet/releases.ts'
import { duration, milliseconds } from '../../../api/values/units.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import { restartPromises } from '../../model/traits.ts'
import { buildFields, namesBuild, needsOfBuild, withBuildPrograms } from '../families/builds.ts'
import { canGetRelease, hasNodesToChange } from '../families/releases.ts'
import type { FaultType } from '../fault-type.ts'
import { beginUpgrade, runUpgrade } from './act.ts'
import type { UpgradeAction } from './action.ts'
import { haltWithinMs, scheduleOf } from './action.ts'
import { upgradeEffect } from './effect.ts'

const USUAL_RETURN = '1m'

const schema = z.strictObject({
  height: haltHeight
    .optional()
    .describe(
      'The height at which the old release halts. Default: with `plan`, a few blocks after the voting period; otherwise that of the upgrade in `when.after`.',
    ),
  plan: planName
    .optional()
    .describe(
      'On a Cosmos SDK chain: proposes a software upgrade of this name, votes with all validators, and checks at the end that the plan was applied.',
    ),
  vote: proposalVote.optional().describe('How all validators vote on the `plan`. Default: `approve`.'),
  ...buildFields,
  within: duration({ min: '1s', max: '12h' })
    .optional()
    .describe(
      'Time limit for the vote and for the halt of all targets, after which the run is inconclusive. Default: twice the usual time to `height`, plus the time of the other faults, plus 128 block intervals or `2m`, whichever is longer.',
    ),
  backWithin: duration({ min: '1s', max: '12h' })
    .optional()
    .describe(
      `For nodes that restart by themselves: the time from its halt within which each must answer again, with the block at \`height\`. Not with \`command\`, \`image\` or \`args\`. Default: \`${USUAL_RETURN}\`.`,
    ),
})

/** Returns whether the upgrade takes both its halt and its build from `spec.releases` of the Testnet. */
const usesReleases = (fields: z.infer<typeof schema>): boolean =>
  !namesBuild(fields) && !(fields.height ?? fields.plan ?? fields.backWithin)

const isUpgrade = (compiled: CompiledFault): compiled is CompiledFault<UpgradeAction> =>
  compiled.fault.action.kind === 'upgrade'

const NO_DURATION = 'does not apply to an upgrade, which is not undone'

export const upgradeFault: FaultType<typeof schema, UpgradeAction> = {
  meaning:
    'Waits until each selected node has halted at the height of an upgrade, and restarts it with its next release (docs/guides/upgrades.md). `upgrade: {}` takes the release and the halt from `spec.releases` of the Testnet. With a `height` or a `plan` but no `command`, `image` or `args`, the nodes restart by themselves. If one does not halt, the run is inconclusive. Not with `duration`.',
  page: {
    title: 'upgrade at a halt height',
    finds:
      'A migration that fails or gives nodes different states, a chain that does not resume, and a late validator that cannot join again.',
    tookEffectWhen:
      'each target halted at the height, and then ran its next release or restarted by itself. With a `plan`, each target must also report at the end that the plan was applied at that height',
    example: { file: 'examples/cosmos/upgrade.yaml', on: 'examples/cosmos/upgrade.yaml' },
    notes: [
      'Trellis recognizes a halt by a clean exit at that height, or by a log message that names the halt and its height. Silence does not count, because a hang looks the same.',
      'With `spec.releases`, a node that joins later or that a later stage wipes syncs with the previous release, and gets the next one at its halt.',
      'The nodes keep the next release after the run. For a rolling upgrade without a halt, use [`replace`](replace.md).',
    ],
    forms: { 'With `command`': { height: 9, command: 'new' }, 'With `image`': { height: 9, image: 'new' } },
    onlyOn: 'clients',
    requires: 'It needs a client that halts at a height, and `plan` needs a Cosmos SDK chain.',
  },
  schema,
  resolve: ({ within, ...written }) => {
    const { backWithin = USUAL_RETURN, ...fields } = written
    const action = { kind: 'upgrade', ...fields, ...(within && { withinMs: milliseconds(within) }) } as const
    if (usesReleases(written)) return { ...action, release: 'next' }
    return namesBuild(fields) ? action : { ...action, backWithinMs: milliseconds(backWithin) }
  },
  canSelect: canGetRelease,
  mayLast: true,
  traits: action => ({
    tests: restartPromises,
    halt: { height: action.height, backWithinMs: action.backWithinMs },
    ends: 'never',
    needs: ['replace', ...needsOfBuild(action)],
    clientArguments: action.args,
    release: action.release,
    extraMs: (pace, faultsMs) => haltWithinMs(action, pace, faultsMs) + (action.backWithinMs ?? 0),
    ...(!action.backWithinMs && { process: 'replace' }),
  }),
  rules: (fields, { duration, when }) => [
    [duration, 'duration', NO_DURATION, 'remove it; `replace` tests a downgrade'],
    [
      !usesReleases(fields) && !(fields.height ?? fields.plan ?? when?.after),
      'upgrade',
      'does not say where the nodes halt',
      'add `height` or `plan`, or for a late node `when: { after: NAME }` with the name of the first upgrade',
    ],
    [fields.vote && !fields.plan, 'upgrade.vote', 'applies only to a `plan`', 'remove it, or add `plan: NAME`'],
    [
      fields.backWithin && namesBuild(fields),
      'upgrade.backWithin',
      'applies only to nodes that restart by themselves',
      'remove it; `heal.within` limits the time after a swap',
    ],
  ],
  serverRules: {
    rules: [
      {
        path: 'spec.faults[]',
        rule: '!has(self.upgrade) || !has(self.duration)',
        message: `${NO_DURATION}: remove it`,
        fieldPath: '.duration',
      },
    ],
  },
  testnetRules: (compiled, setting) => {
    const { action, when } = compiled.fault
    const { earlier } = setting
    return [
      hasNodesToChange(compiled, setting),
      [
        !(action.height ?? action.plan ?? action.release) &&
          !earlier.filter(isUpgrade).some(({ fault }) => fault.name === when?.after?.fault),
        'when.after',
        'names no upgrade above this fault, from which it could take its height',
        'name that upgrade, or add `upgrade.height`',
      ],
      [
        action.plan && earlier.filter(isUpgrade).some(({ fault }) => fault.action.plan === action.plan),
        'upgrade.plan',
        'is already proposed by a fault above',
        'remove it; for a late node, write `when: { after: NAME }` with the name of that fault',
      ],
    ]
  },
  whyNotOnChain: ({ fault }, testnet) =>
    scheduleOf(fault.action, testnet).plan && !testnet.takesProposals
      ? 'a `plan` needs the governance of a Cosmos SDK chain: write the `height` at which these clients halt'
      : undefined,
  payers: (action, testnet) => {
    const { plan } = scheduleOf(action, testnet)
    const validators = testnet.nodes.flatMap(({ name, weight }) => (weight > 0 ? name : []))
    return plan && `the operators of ${listed(validators)}, to pass the plan ${plan}`
  },
  withPrograms: withBuildPrograms,
  trigger: { adds: { halt: true }, wait: beginUpgrade },
  act: runUpgrade,
  effect: upgradeEffect,
}
