// `partition` cuts the links between sets of nodes, in one of the shapes of shapes/.

import { z } from 'zod'
import { can } from '../../../api/abilities.ts'
import { namesSchema } from '../../../api/experiment/criteria.ts'
import { pluralIs } from '../../../foundation/text/format.ts'
import { directions } from '../../model/network/grudge.ts'
import { consensusPromises } from '../../model/traits.ts'
import type { FaultDraft } from '../choices.ts'
import { faultOn } from '../choices.ts'
import { keepLinkRules } from '../families/links.ts'
import type { FaultRule, FaultType, SimplerFault } from '../fault-type.ts'
import { partitionEffect } from './effect.ts'
import { observedPartitionEffect } from './observed-effect.ts'
import type { PartitionAction, Shape } from './shapes/index.ts'
import { cutOf, fewestNodes, namedNodes, shapes, togetherness } from './shapes/index.ts'

const MAX_GROUP_LISTS = 16
/** These shapes do not have two sides, so a direction has no meaning for them. */
const UNDIRECTED: readonly Shape[] = ['bridge', 'majorities-ring']
/**
 * The Kubernetes API server compares only the names at these positions of each side, because comparing all would exceed
 * its cost limit. The operator compares all.
 */
const COMPARED_NAMES = '[0, 1]'
/** For a shape without sides, shrinking tries to isolate at most this many of the nodes, one at a time. */
const MAX_ISOLATED = 3

const schema = z.strictObject({
  shape: z
    .enum(shapes)
    .describe(
      'Which links are cut. `halves`: the selected nodes form two sides, with each group divided evenly. `random-halves`: two sides chosen by the seed. `isolate`: the selected nodes are cut from all others; if all are selected, the seed picks one. `minority-third`: fewer than a third of the nodes are cut from all others. `bridge`: two halves, and one node that reaches both. `majorities-ring`: every node reaches a different majority. `groups`: the sides listed in `groups`.',
    ),
  direction: z
    .enum(directions)
    .default('both')
    .describe(
      'Which traffic of the first side is dropped: what it would receive (`in`), what it sends (`out`), or `both`. One direction needs exactly two sides.',
    ),
  groups: z
    .array(namesSchema)
    .min(2)
    .max(MAX_GROUP_LISTS)
    .optional()
    .describe(
      'For the shape `groups`: the sides, each a list of groups or nodes by name. `[[NODE-A], [NODE-B]]` cuts only the link between these two nodes, and `[[NODE], [NODE/PROCESS]]` cuts a node from one of its processes. Not with `select`.',
    ),
  each: z
    .enum(togetherness)
    .optional()
    .describe(
      'For the shape `isolate`: the selected nodes still reach each other (`together`), or each is `alone`. Default: `together`.',
    ),
})

/** The action, as a file has it, that cuts the selected nodes from all others. */
export const isolation = { partition: { shape: 'isolate' } } as const

/** Returns the simplest partition of these nodes, for shrinking. */
export const isolated = (names: Iterable<string>): SimplerFault => [
  `isolate ${[...names]}`,
  { select: { names: [...names] }, ...isolation },
]

export const partitionFault: FaultType<typeof schema, PartitionAction> = {
  meaning: 'Cuts the links between sets of nodes.',
  page: {
    title: 'network partition',
    finds:
      'Conflicting final blocks, a chain that stays halted or forked when the network is whole again, peers that never reconnect, and transactions that are lost in a reorg.',
    tookEffectWhen:
      'it blocked traffic or attempts to connect, its sides could not reach each other, and no bytes and no new block crossed the cut',
    example: { file: 'examples/chaos/halves.yaml', on: 'examples/quickstart.yaml' },
    notes: [
      '`trellis plan` shows the sides before the run, and which of them keep the quorum.',
      'Where the kernel injects the fault, packets are dropped. Elsewhere Trellis holds the bytes back and delivers them afterwards, so a connection can survive a cut that would end it in a real network. The verdict says which way was used.',
    ],
    forms: { 'Separate sides': { shape: 'halves' }, 'One direction, a bridge or a ring': { shape: 'bridge' } },
  },
  schema,
  resolve: fields => ({ kind: 'partition', ...fields }),
  suitsServices: true,
  traits: ({ shape, direction }) => ({
    tests: consensusPromises,
    link: { drop: true },
    splitsNetwork: true,
    // The effect of a full split shows in the blocks, so any site that can split the nodes will do. With one direction,
    // a bridge or a ring, blocks still get through, and only the counters of link rules show the effect.
    needs: direction === 'both' && !UNDIRECTED.includes(shape) ? ['split'] : ['linkRules'],
    isolates: shape === 'isolate',
    mayFork: direction === 'both',
  }),
  cut: cutOf,
  onOneProcess: 'cut',
  rules: ({ shape, direction, groups, each }, { select }) => [
    [
      shape === 'groups' && !groups,
      'partition',
      'shape `groups` needs its sides',
      'add `groups: [[a], [b]]` with names of groups',
    ],
    [
      shape !== 'groups' && groups,
      'partition.groups',
      `does not apply to shape \`${shape}\``,
      'remove it or write `shape: groups`',
    ],
    [
      shape !== 'isolate' && each,
      'partition.each',
      `does not apply to shape \`${shape}\``,
      'remove it or write `shape: isolate`',
    ],
    [
      shape !== 'isolate' && select?.pick,
      'select.pick',
      `does not apply to shape \`${shape}\``,
      'write `shape: isolate`',
    ],
    [
      shape === 'groups' && select,
      'select',
      'does not apply to shape `groups`, which lists its sides itself',
      'remove it',
    ],
    [
      direction !== 'both' && (each === 'alone' || UNDIRECTED.includes(shape) || (groups?.length ?? 2) > 2),
      'partition.direction',
      `\`${direction}\` needs exactly two sides`,
      'write `both`',
    ],
    ...repeatedIn(groups ?? []).map(
      ({ name, side, position, first }): FaultRule => [
        true,
        `partition.groups.${side}.${position}`,
        `group \`${name}\` is already on side ${first + 1}`,
        'a node can be on one side only: remove one of the two',
      ],
    ),
  ],
  serverRules: {
    listKeys: { 'spec.faults[].partition.groups[]': [] },
    rules: [
      {
        path: 'spec.faults[].partition',
        rule: "(self.shape == 'groups') == has(self.groups)",
        message: 'shape groups lists its sides under groups, and no other shape does',
        fieldPath: '.groups',
      },
      {
        path: 'spec.faults[].partition',
        rule: `!has(self.groups) || self.groups.all(side, ${COMPARED_NAMES}.all(i, i >= size(side) || self.groups.exists_one(other, ${COMPARED_NAMES}.exists(j, j < size(other) && other[j] == side[i]))))`,
        message: 'a node can be on one side only: name each group once',
        fieldPath: '.groups',
      },
      {
        path: 'spec.faults[]',
        rule: "!has(self.partition) || self.partition.shape != 'groups' || !has(self.select)",
        message: 'does not apply to shape groups, which lists its sides itself',
        fieldPath: '.select',
      },
      {
        path: 'spec.faults[].partition',
        rule: "self.direction == 'both' || (!(self.shape in ['bridge', 'majorities-ring']) && (!has(self.groups) || size(self.groups) == 2))",
        message: 'a direction needs exactly two sides: write both',
        fieldPath: '.direction',
      },
    ],
  },
  nodeNames: ({ groups = [] }) =>
    groups.flatMap((names, side) =>
      names.map((name, position) => [`partition.groups.${side}.${position}`, name] as const),
    ),
  testnetRules: ({ fault, selected: { size }, isOnServices }, { nodes }) => {
    const { shape, groups = [] } = fault.action
    return [
      // This finds a node that is named once by itself and once by its group.
      ...repeatedIn(groups.map(names => namedNodes(names, nodes))).map(
        ({ name, side, first }): FaultRule => [
          true,
          `partition.groups.${side}`,
          `\`${name}\` is already on side ${first + 1}`,
          'a node can be on one side only: name it, or its group, once',
        ],
      ),
      [
        !isOnServices && size > 0 && size < fewestNodes[shape],
        'select',
        `${pluralIs(size, 'node')} too few for shape \`${shape}\`, which needs ${fewestNodes[shape]}`,
        'select more nodes or choose another shape',
      ],
    ]
  },
  act: keepLinkRules,
  effect: (history, window) =>
    (can(history.record.testnet, 'linkRules') ? partitionEffect : observedPartitionEffect)(history, window),
  search: {
    variants: [
      { kind: 'partition', weight: 3, draw: faultOn(['one', 'one', 'spare'], [8, 26], () => isolation) },
      { kind: 'partition', weight: 2, draw: faultOn(['half', 'half', 'blocking'], [6, 26], () => isolation) },
      {
        kind: 'partition',
        draw: faultOn(['one', 'blocking', 'half'], [4, 24], ({ chance }) => ({
          partition: { shape: 'isolate', direction: chance.pick(['in', 'out'] as const) },
        })),
      },
      {
        kind: 'partition',
        draw: choose => ({
          durationMs: choose.duration(4, 24),
          ...choose.chance.pick<FaultDraft>([
            { action: { partition: { shape: 'bridge' } } },
            { action: { partition: { shape: 'majorities-ring' } } },
            { action: { partition: { shape: 'isolate', each: 'alone' } }, nodes: choose.nodes('blocking', 'half') },
          ]),
        }),
      },
    ],
    extras: ['direction', 'each'],
    simpler: ({ fault, sides, selected }) => {
      if (fault.action.shape === 'isolate') return []
      const smallest = sides?.toSorted((a, b) => a.length - b.length)[0]
      return (smallest ? [smallest] : [...selected].slice(0, MAX_ISOLATED).map(name => [name])).map(isolated)
    },
    shrinkableTargets: ({ fault: { action }, sides, selected }) => {
      if (action.shape !== 'isolate') return []
      return action.each === 'alone' ? [...selected] : (sides?.[0] ?? [])
    },
  },
}

/** Returns each repeated name with its place, and the side on which it came first. */
function repeatedIn(sides: readonly (readonly string[])[]) {
  const sideOf = new Map<string, number>()
  return sides.flatMap((names, side) =>
    names.flatMap((name, position) => {
      const first = sideOf.get(name)
      sideOf.set(name, first ?? side)
      return first === undefined ? [] : [{ name, side, position, first }]
    }),
  )
}
