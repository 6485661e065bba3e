// Draws the testnet of a run, as the generator of CometBFT's end-to-end tests does: many bugs need a certain size, load
// or setting.

import { overrideClient } from '../../api/client/preset.ts'
import { firstSnapshotHeight } from '../../api/client/state-sync.ts'
import {
  type Alternative,
  type BuiltInVariation,
  hasAlternatives,
  type Variation,
  type Variations,
  type VariedValue,
} from '../../api/experiment/variations.ts'
import { valueAt } from '../../api/parsing/explain.ts'
import { mergeLayers } from '../../api/testnet/config-layers.ts'
import { isProducer } from '../../api/testnet/roles.ts'
import { builtInSettings } from '../../api/testnet/settings.ts'
import { fractionParts, percentage } from '../../api/values/units.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import { required } from '../../foundation/required.ts'
import { isOlder } from '../../foundation/text/versions.ts'
import type { WrittenTestnet } from './candidate.ts'
import type { Levels } from './combinations.ts'

type Spec = WrittenTestnet['spec']
type Group = Spec['groups'][number]

/**
 * A change of the testnet, and the value by which a report names it. Changes with the same `level` count as alike in
 * the pairs of combinations.ts, and a change without a level is in no pair.
 */
type Change = { readonly value: VariedValue; readonly level?: string; readonly spec: Spec } | undefined

/** With more validators than this, few runs fit on a machine. Seven validators can spare two. */
const MOST_VALIDATORS = 7
/** With fewer validators than this, a quorum of two thirds needs every one of them. */
const FEWEST_WITH_SPARE = 4
/** This is the longest name of a group, minus the suffix that a part of a split group gets. */
const PART_NAME_CHARS = 18

/** Each level of load has a range of transactions per second. */
const LOADS = [
  ['low', 2, 10],
  ['high', 20, 50],
] as const

/**
 * This share of the runs gets each variation, once all pairs have occurred. Most get a load, because a chain without
 * transactions hides many bugs.
 */
const shares: Readonly<Record<BuiltInVariation, number>> = { size: 0.4, weights: 0.35, load: 0.75, lateNode: 0.4 }

const countOf = (groups: readonly Group[]): number => groups.reduce((sum, { count = 1 }) => sum + count, 0)

/**
 * Returns the testnet with `count` nodes in its first group of validators. The reported value counts all validators.
 */
export function resized(spec: Spec, count: number): NonNullable<Change> {
  const first = spec.groups.find(isProducer)
  const groups = spec.groups.map(group => (group === first ? { ...group, count } : group))
  return { value: countOf(groups.filter(isProducer)), spec: { ...spec, groups } }
}

const hasLateGroup = ({ groups }: Spec): boolean => groups.some(({ joins }) => joins)

/** Adds a full node with the program of the first validator. */
function withLateGroup(spec: Spec, fields: Pick<Group, 'joins' | 'sync'>): Spec {
  const { client, image, pod } = spec.groups.find(isProducer) ?? {}
  const late: Group = { name: 'late', role: 'full', ...fields, ...(image && { image }), ...(pod && { pod }) }
  if (client !== undefined) late.client = client
  return { ...spec, groups: [...spec.groups, late] }
}

/**
 * Returns the testnet with a node that joins from the first snapshot; undefined if the file has late nodes of its own.
 */
export function withSnapshotNode(spec: Spec): Change {
  if (hasLateGroup(spec)) return undefined
  const late = withLateGroup(spec, { joins: { height: 1 }, sync: 'snapshot' })
  return { value: 'snapshot on a late node', spec: withJoinAfterSnapshot(late) }
}

/** These are the built-in variations. Apart from `size`, each leaves alone what the file has already chosen. */
const builtIns: Readonly<Record<BuiltInVariation, (spec: Spec, chance: Chance) => Change>> = {
  size(spec, chance) {
    const most = MOST_VALIDATORS - countOf(spec.groups.filter(isProducer).slice(1))
    if (most < 1) return undefined
    // A sole validator has its own code paths in most clients, so a third of the sizes are 1, as in CometBFT's
    // generator. That size gets no level, because it has its own theme, and most faults of the other themes need peers.
    if (most === 1 || chance.is(1 / 3)) return resized(spec, 1)
    const count = chance.whole(2, most)
    return { ...resized(spec, count), level: count < FEWEST_WITH_SPARE ? 'few' : 'many' }
  },
  lateNode(spec, chance) {
    if (hasLateGroup(spec)) return undefined
    const height = chance.whole(10, 40)
    return { value: `at height ${height}`, level: 'joins', spec: withLateGroup(spec, { joins: { height } }) }
  },
  load(spec, chance) {
    const [level, lowest, highest] = chance.pick(LOADS)
    const rate = Math.round(chance.logarithmic(lowest, highest))
    return spec.load ? undefined : { value: `${rate}/s`, level, spec: { ...spec, load: { rate } } }
  },
  weights(spec, chance) {
    const count = countOf(spec.groups.filter(isProducer))
    const layers = spec.groups.flatMap(group => [group, ...(group.overrides ?? [])])
    if (count < 2 || layers.some(({ weight }) => weight !== undefined)) return undefined
    const usual = spec.defaults?.weight ?? builtInSettings.weight
    const { numerator, denominator } = fractionParts(spec.chain?.finality?.quorum ?? '2/3')
    const quorum = numerator / denominator
    // Returns the weight with which the first validator has this share of all, while the others keep the usual one.
    const heavy = (share: number): number[] => [Math.ceil((usual * (count - 1) * share) / (1 - share))]
    const [level, drawWeights] = chance.pick(
      Object.entries({
        uneven: () => Array.from({ length: count }, () => Math.ceil(usual * chance.logarithmic(1 / 4, 2))),
        'one blocks the quorum': () => heavy(1 - quorum + chance.between(0, 0.1)),
        'one has the quorum': () => heavy(Math.min(0.99, quorum + chance.between(0.01, 0.1))),
      }),
    )
    const drawn = drawWeights()
    const left = [...drawn]
    const groups = spec.groups.map(group => {
      const own = isProducer(group) ? left.splice(0, group.count ?? 1) : []
      if (own.length === 0) return group
      const { overrides = [] } = group
      const weighted = own.map((weight, index) => ({ ...overrides.find(it => it.index === index), index, weight }))
      return { ...group, overrides: [...weighted, ...overrides.filter(({ index }) => index >= own.length)] }
    })
    const value = Array.from({ length: count }, (_, at) => drawn[at] ?? usual).join(':')
    return { value, level, spec: { ...spec, groups } }
  },
}

/**
 * Returns the testnet with some of the variations, and their values and levels by their names. It leaves out a change
 * that is not valid.
 */
export function drawTestnet(
  written: WrittenTestnet,
  variations: Variations,
  chance: Chance,
  isValid: (testnet: WrittenTestnet) => boolean,
): { readonly testnet: WrittenTestnet; readonly values: Record<string, VariedValue>; readonly levels: Levels } {
  let { spec } = written
  const values: Record<string, VariedValue> = {}
  const levels: Record<string, string> = {}
  const apply = (name: string, share: number, draw: () => Change): void => {
    const change = chance.is(share) ? draw() : undefined
    const changed = change && (values.lateNode ? withJoinAfterSnapshot(change.spec) : change.spec)
    if (changed && isValid({ ...written, spec: changed })) {
      spec = changed
      values[name] = change.value
      if (change.level) levels[name] = change.level
    }
  }
  const applyBuiltIn = (name: BuiltInVariation): void =>
    apply(name, variations[name] ? shares[name] : 0, () => builtIns[name](spec, chance))
  for (const name of ['size', 'lateNode', 'load'] as const) applyBuiltIn(name)
  for (const [name, variation] of Object.entries(variations))
    if (hasAlternatives(variation))
      apply(name, percentage(variation.share ?? '50%'), () => drawAlternative(spec, variation, chance))
  // The weights come last, because they name single nodes, which a split of their group would renumber.
  applyBuiltIn('weights')
  if (values.lateNode) {
    const { height } = required(spec.groups.find(({ joins }) => joins)?.joins, 'the group that joins late')
    values.lateNode = `at height ${height}`
  }
  return { testnet: { ...written, spec }, values, levels }
}

/**
 * Moves a node that starts from a snapshot to a height at which the first snapshot exists, if it would join earlier.
 * The last digit of its old height is added, so that the moment still varies.
 */
function withJoinAfterSnapshot(spec: Spec): Spec {
  const first = firstSnapshotHeight(spec) ?? 0
  const groups = spec.groups.map(group => {
    const height = group.joins?.height ?? first
    return group.sync === 'snapshot' && height < first ? { ...group, joins: { height: first + (height % 10) } } : group
  })
  return { ...spec, groups }
}

/**
 * Picks one alternative of the variation, and applies it to the nodes that `nodes` names. For `some` it may split a
 * group in two. Returns undefined if the variation does not suit the testnet.
 */
function drawAlternative(spec: Spec, { oneOf, nodes, since }: Variation, chance: Chance): Change {
  if (since && spec.groups.some(group => isOlder(valueAt(group, ['client', 'version']), since))) return undefined
  const [name, alternative] = chance.pick(Object.entries(oneOf))
  if (nodes === 'late' && !spec.groups.some(({ joins }) => joins)) return undefined
  if (nodes !== 'some') return { value: name, level: name, spec: withAlternative(spec, alternative, nodes) }
  // At least one node that runs from the start gets the setting. A client that refuses it then stops the start of the
  // testnet, and does not look like a late node that crashes.
  const surely = chance.pick(spec.groups.filter(({ joins, role }) => !joins && role !== 'twin'))
  const taken = new Set(spec.groups.map(group => group.name))
  let changed = 0
  const groups = spec.groups.flatMap(group => {
    const { count = 1 } = group
    const least = group === surely ? 1 : 0
    const most = spec.groups.length === 1 ? Math.max(1, count - 1) : count
    // `part` nodes of the group get the setting. A group that cannot be split gets it on all its nodes or on none.
    const part = canSplit(group, spec) ? chance.whole(least, most) : count * chance.whole(least, 1)
    changed += part
    if (part === 0 || part === count) return part === 0 ? group : changedGroup(group, alternative)
    const names = [...'bcdefghijklmnopqrstuvwxyz'].map(letter => `${group.name.slice(0, PART_NAME_CHARS)}-${letter}`)
    const free = names.find(each => !taken.has(each)) ?? group.name
    taken.add(free)
    return [{ ...group, count: count - part }, changedGroup({ ...group, name: free, count: part }, alternative)]
  })
  return {
    value: `${name} on ${changed} of ${countOf(groups)} nodes`,
    level: name,
    spec: { ...withChainOf(alternative, spec), groups },
  }
}

export const withAlternative = (spec: Spec, alternative: Alternative, nodes: Variation['nodes']): Spec => ({
  ...withChainOf(alternative, spec),
  groups: spec.groups.map(group => (nodes === 'late' && !group.joins ? group : changedGroup(group, alternative))),
})

const withChainOf = ({ chain }: Alternative, spec: Spec): Spec =>
  chain === undefined ? spec : { ...spec, ...mergeLayers({ chain: spec.chain }, { chain }) }

/** Returns the group with the fields and the client settings of the alternative. */
function changedGroup(group: Group, { client, chain: _, ...fields }: Alternative): Group {
  const settings = (written: unknown) => {
    if (typeof written === 'string') return { preset: written }
    return typeof written === 'object' ? { ...written } : {}
  }
  return {
    ...group,
    ...fields,
    ...(client !== undefined && { client: overrideClient(settings(group.client), settings(client)) }),
  }
}

/**
 * Returns whether the group may be split. It stays whole if the file names it or its nodes, as in `peers`, `twinOf`,
 * `overrides` or a placeholder.
 */
const canSplit = ({ name, overrides, role }: Group, { groups }: Spec): boolean =>
  !overrides &&
  role !== 'twin' &&
  !groups.some(
    ({ peers, twinOf, client }) =>
      peers?.includes(name) || twinOf === name || JSON.stringify(client ?? '').includes(`.${name}}`),
  )
