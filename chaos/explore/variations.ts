// Draws the testnet of a run, as the generator of CometBFT's end-to-end tests does: many bugs need a certain size, load or setting.

import type { MatrixValue } from '../../api/experiment-matrix.ts'
import type { ClientSettings } from '../../api/protocols.ts'
import { isProducer } from '../../api/roles.ts'
import type { Chance } from '../../foundation/chance.ts'
import type { WrittenTestnet } from './candidate.ts'

type WrittenSpec = WrittenTestnet['spec']
type Group = Omit<WrittenSpec['groups'][number], 'client'> & { readonly client?: Partial<ClientSettings> }
type Spec = Omit<WrittenSpec, 'groups'> & { readonly groups: Group[] }

/** A change of the testnet, and the value by which a report names it. */
type Change = { readonly value: MatrixValue; readonly spec: Spec } | undefined
type Variation = (spec: Spec, validators: Group, chance: Chance) => Change

/** Each variation is drawn for this share of the runs, so that any two meet soon and some runs have none. */
const DRAWN_SHARE = 0.4
/** With more, few runs fit on a machine. Seven validators can spare two. */
const MOST_VALIDATORS = 7
const USUAL_WEIGHT = 100

const withGroup = (spec: Spec, group: Group): Spec => ({ ...spec, groups: [...spec.groups, group] })

/** Each leaves alone what the file has chosen already, apart from the size. */
const variations: Readonly<Record<string, Variation>> = {
  validators: (spec, validators, chance) => {
    const { count = 1 } = validators
    if (count >= MOST_VALIDATORS) return undefined
    const value = chance.whole(count + 1, MOST_VALIDATORS)
    return {
      value,
      spec: { ...spec, groups: spec.groups.map(it => (it === validators ? { ...it, count: value } : it)) },
    }
  },
  // It has from a fifth to two fifths of the weight, so that the chain can spare it in some runs and not in others.
  'a heavy validator': (spec, validators, chance) => {
    if (spec.groups.some(({ weight }) => weight !== undefined)) return undefined
    const weight = Math.ceil(
      (spec.defaults?.weight ?? USUAL_WEIGHT) * (validators.count ?? 1) * chance.between(1 / 4, 2 / 3),
    )
    return { value: weight, spec: withGroup(spec, { ...validators, name: 'heavy', count: 1, weight }) }
  },
  load: (spec, _, chance) => {
    const rate = Math.round(chance.logarithmic(2, 50))
    return spec.load ? undefined : { value: rate, spec: { ...spec, load: { rate } } }
  },
  'a node that joins at height': (spec, { client }, chance) => {
    if (spec.groups.some(({ joins }) => joins)) return undefined
    const height = chance.whole(10, 40)
    const late = { name: 'late', role: 'full', joins: { height }, ...(client && { client }) } as const
    return { value: height, spec: withGroup(spec, late) }
  },
}

/**
 * Returns the testnet with some of the variations, and their values by their names. `argumentsByName`: the further arguments of the
 * clients that may be drawn too. The result may not be valid.
 */
export function drawTestnet(
  written: WrittenTestnet,
  argumentsByName: Readonly<Record<string, readonly string[]>>,
  chance: Chance,
): { readonly testnet: WrittenTestnet; readonly values: Record<string, MatrixValue> } {
  const ofClients = Object.entries(argumentsByName).map(([name, args]) => [name, withArguments(args)] as const)
  let spec = written.spec as Spec
  const values: Record<string, MatrixValue> = {}
  for (const [name, variation] of [...Object.entries(variations), ...ofClients]) {
    const change = chance.is(DRAWN_SHARE) ? variation(spec, spec.groups.find(isProducer)!, chance) : undefined
    if (change) [spec, values[name]] = [change.spec, change.value]
  }
  return { testnet: { ...written, spec }, values }
}

/** The first of `args` is an option. A file that sets it keeps its value. */
const withArguments =
  (args: readonly string[]): Variation =>
  spec => {
    if (JSON.stringify(spec.groups).includes(args[0]!.replace(/^-+/, ''))) return undefined
    const groups = spec.groups.map(group => ({
      ...group,
      client: { ...group.client, args: [...(group.client?.args ?? []), ...args] },
    }))
    return { value: args.join(' '), spec: { ...spec, groups } }
  }
