// `attack` orders all attackers to act against the selected nodes.

import { z } from 'zod'
import type { AttackOrder, AttackTally, StrategyName, Tactic } from '../../api/control/attack.ts'
import { attackStrategies, floodRate, isHonest, strategyOfTactic, tacticSchema } from '../../api/control/attack.ts'
import { isProducer } from '../../api/testnet/roles.ts'
import { duration, milliseconds, percent, percentage } from '../../api/values/units.ts'
import { plural } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import type { RunHistory, Window } from '../history/history.ts'
import type { CompiledFault } from '../model/network/link-rules.ts'
import { consensusPromises } from '../model/traits.ts'
import { faultOn } from './choices.ts'
import type { FaultEffect } from './effect.ts'
import type { FaultType } from './fault-type.ts'

/** The times in an attacker's report may differ from the runner's by this much. */
const REPORT_TOLERANCE_MS = 1_000

const schema = z.strictObject({
  strategy: z
    .enum(attackStrategies)
    .describe(
      "What the attackers do. `eclipse`: take the victims' connection slots and show them an old chain. `sybil`: stay connected and relay nothing. `flood`: send many requests. `censor`: do not relay the victims' blocks. `withhold`: build a private branch and publish it at the end, which needs a `weight`. `lie`: claim a better chain and serve corrupt data.",
    ),
  tactic: tacticSchema.optional().describe(
    `A variant that replaces what the strategy does: ${Object.entries(strategyOfTactic)
      .map(([tactic, strategy]) => `\`${tactic}\` for \`${strategy}\``)
      .join(', ')}.`,
  ),
  requestsPerSecond: floodRate
    .default(100)
    .describe('For a `flood`: requests, transactions or connections per second from each identity to each victim.'),
  recoverWithin: duration({ min: '1s', max: '1h' })
    .default('20s')
    .describe('Longest time for which a victim may be off the honest chain.'),
  dropWithin: duration({ min: '1s', max: '1h' })
    .optional()
    .describe('Time limit for each victim to drop an identity that attacks it. Default: no limit.'),
  timelyBlocks: percent()
    .optional()
    .describe('Share of the deliveries of blocks between honest nodes that must stay timely. Default: `99%`.'),
})

/** This is the default of `timelyBlocks`. */
export const USUAL_TIMELY_SHARE = 0.99

export interface AttackAction {
  readonly kind: 'attack'
  readonly strategy: StrategyName
  readonly tactic?: Tactic | undefined
  readonly requestsPerSecond: number
  readonly recoverWithinMs: number
  readonly dropWithinMs?: number
  /** This is a share from 0 to 1. Default: `USUAL_TIMELY_SHARE`. */
  readonly timelyShare?: number
}

export const attackFault: FaultType<typeof schema, AttackAction> = {
  meaning:
    'All nodes of role `attacker` attack the selected nodes (docs/guides/byzantine.md). An experiment may have one attack.',
  page: {
    title: 'eclipse, Sybil, flood and other attacks',
    finds:
      'Weak defences of the peer-to-peer layer: a victim that leaves the honest chain, gets blocks late, or never drops its attackers.',
    tookEffectWhen: 'every attacker reports that it attacked for the whole time, and each victim was attacked',
    example: { file: 'examples/attacks/flood.yaml', on: 'examples/attacks/loaded.yaml' },
    notes: [
      'Give the links of the testnet a delay and a rate in `network.links`. On links without limits, most attacks do no visible harm.',
    ],
    onlyOn: 'built-in node',
    requires:
      'Attackers speak only the protocols of the built-in node. To test another client against Byzantine validators, use [`twins`](twins.md).',
  },
  schema,
  resolve: ({ recoverWithin, dropWithin, timelyBlocks, ...fields }) => ({
    kind: 'attack',
    ...fields,
    recoverWithinMs: milliseconds(recoverWithin),
    ...(dropWithin && { dropWithinMs: milliseconds(dropWithin) }),
    ...(timelyBlocks && { timelyShare: percentage(timelyBlocks) }),
  }),
  traits: () => ({ tests: [...consensusPromises, 'attack'], standsAlone: true }),
  rules: ({ strategy, tactic }, { repeat, select }) => [
    [
      tactic && strategyOfTactic[tactic] !== strategy,
      'attack.tactic',
      `\`${tactic}\` is not a tactic of \`${strategy}\``,
      `remove it, or write \`strategy: ${tactic && strategyOfTactic[tactic]}\``,
    ],
    [repeat, 'repeat', 'an experiment has at most one attack', 'remove it, and make the attack longer'],
    [select?.pick, 'select.pick', 'the victims of an attack must be known before the run', 'remove it'],
  ],
  serverRules: {
    rules: [
      ...Object.entries(strategyOfTactic).map(([tactic, strategy]) => ({
        path: 'spec.faults[].attack',
        rule: `!has(self.tactic) || self.tactic != '${tactic}' || self.strategy == '${strategy}'`,
        message: `${tactic} is a tactic of the strategy ${strategy}`,
        fieldPath: '.tactic',
      })),
      {
        path: 'spec',
        rule: "self.faults.filter(f, has(f.attack)).size() <= (self.expect == 'apart' ? 0 : 1)",
        message: 'an experiment has at most one attack, and none with expect: apart',
        fieldPath: '.faults',
      },
    ],
  },
  testnetRules: ({ fault: { action }, selected }, { nodes, earlier, staysApart }) => [
    [staysApart, 'attack', 'an attack is judged only in a network that should heal', 'remove `expect: apart`'],
    [nodes.every(isHonest), 'attack', 'the testnet has no attackers', 'add a group with `role: attacker`'],
    [
      action.strategy === 'withhold' && nodes.every(node => isHonest(node) || !node.weight),
      'attack',
      'the attackers make no blocks',
      'give their group a `weight`',
    ],
    [earlier.some(isAttack), 'attack', 'an experiment has at most one attack', 'move it into another experiment'],
    [
      action.strategy === 'censor' && nodes.some(({ name, role }) => selected.has(name) && !isProducer({ role })),
      'attack',
      'only validators have blocks to censor',
      'write `select: { roles: [validator], count: 1 }`',
    ],
  ],
  act: ({ fault, targets }, { net, target, id, report: addEvidence, keepInForce, leased }) => {
    const { strategy, tactic, requestsPerSecond } = fault.action
    return keepInForce(
      leased<AttackOrder, never>({
        targets: target.testnet.attackers ?? [],
        item: (_, endsAt) => ({ id, strategy, tactic, requestsPerSecond, victims: [...targets], endsAt }),
        store: {
          put: (node, order, options) => net.clientOf(node).putAttack(order, options),
          end: async (node, _, options) => {
            const report = await net.clientOf(node).deleteAttack(id, options)
            if (report) addEvidence({ attacks: [{ node, ...report }] })
            return undefined
          },
        },
      }),
    )
  },
  effect: attackEffect,
  search: {
    variants: [
      {
        kind: 'attack',
        weight: 2,
        // The attack lasts this long because the judge needs twenty blocks to measure the share that came late.
        draw: faultOn(['one'], [27, 36], ({ chance }) => ({
          attack: { strategy: chance.pick(['flood', 'sybil', 'lie'] as const) },
        })),
      },
    ],
  },
}

export const isAttack = (compiled: CompiledFault): compiled is CompiledFault<AttackAction> =>
  compiled.fault.action.kind === 'attack'

/** Returns the counters of every identity that the attackers used during the fault. */
export const talliesOf = ({ record }: Window): AttackTally[] =>
  (record.attacks ?? []).flatMap(({ identities }) => identities)
/** Returns the sum of one counter over all tallies. */
export const sumOfTallies = (tallies: readonly AttackTally[], field: 'acts' | 'sentBytes' | 'servedBytes'): number =>
  tallies.reduce((sum, tally) => sum + tally[field], 0)

/** Judges the attack. It took effect if every attacker reports the whole time, and each victim was attacked. */
function attackEffect({ record }: RunHistory, window: Window): FaultEffect {
  const tallies = talliesOf(window)
  const acts = sumOfTallies(tallies, 'acts')
  const effect = (holds: boolean | null, text: string): FaultEffect => ({
    holds,
    text,
    lines: [],
    figures: { attackActs: acts },
  })
  const complete = (window.record.attacks ?? []).filter(
    ({ from, to }) => from <= window.from + REPORT_TOLERANCE_MS && to >= window.to - REPORT_TOLERANCE_MS,
  )
  const absent = (record.testnet.attackers ?? []).filter(name => !complete.some(({ node }) => node === name))
  if (absent.length > 0) return effect(null, `no report of the whole attack from ${listed(absent)}`)
  const { targets } = window.compiled
  const missed = targets.filter(victim => !tallies.some(({ reached }) => reached.includes(victim)))
  if (missed.length > 0) return effect(false, `no attacker acted against ${listed(missed)}`)
  return effect(true, `attackers acted ${plural(acts, 'time')} against ${listed(targets)}`)
}
