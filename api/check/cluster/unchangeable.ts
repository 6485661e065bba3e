// The fields that cannot change in a live testnet: its identities, genesis, protocol and volumes. One table gives both
// the API server's rules (CEL with `oldSelf`) and the list on the reference page.
import { builtInLoad } from '../../testnet/testnet.ts'
import { isGiven, isProducerInCel, type Rule } from './rules.ts'

interface Unchangeable {
  readonly at: 'spec' | 'spec.network' | 'spec.defaults' | 'spec.groups[]' | 'spec.services[]'
  readonly field: string
  /** With `presence`, the value may change, but the field cannot be added or removed. */
  readonly compare?: 'value' | 'presence'
  /** The value of an absent field. */
  readonly fallback?: number
  /** A CEL expression that is true when two different spellings mean the same. */
  readonly isSynonym?: string
  readonly message: string
  readonly fix: string
}

const NEW_TESTNET = 'create a new testnet'
const PART_OF_GENESIS = 'is part of the genesis and cannot change'
const VOLUMES = 'because the volumes of a group cannot change'
// A group of validators cannot be replaced, because the validators of a new group would have no weight.
const NEW_GROUP = `${NEW_TESTNET}, or replace a group without validators with a group of another name`

/** Returns the entries that fix the presence and the size of `storage` at this place of the spec. */
const storageOf = (at: Unchangeable['at'], fix = NEW_GROUP): readonly Unchangeable[] => [
  { at, field: 'storage', compare: 'presence', message: `cannot be added or removed, ${VOLUMES}`, fix },
  { at, field: 'storage.size', message: `cannot change, ${VOLUMES}`, fix },
]

const unchangeable: readonly Unchangeable[] = [
  { at: 'spec', field: 'seed', message: 'determines all identities and cannot change', fix: NEW_TESTNET },
  { at: 'spec', field: 'chain', message: PART_OF_GENESIS, fix: NEW_TESTNET },
  { at: 'spec', field: 'load.accounts', fallback: builtInLoad.accounts, message: PART_OF_GENESIS, fix: NEW_TESTNET },
  {
    at: 'spec.network',
    field: 'stack',
    message: 'is the protocol that all nodes share and cannot change',
    fix: NEW_TESTNET,
  },
  { at: 'spec.defaults', field: 'weight', message: PART_OF_GENESIS, fix: NEW_TESTNET },
  {
    at: 'spec.groups[]',
    field: 'role',
    isSynonym: `${isProducerInCel('self')} && ${isProducerInCel('oldSelf')}`,
    message: 'cannot change',
    fix: 'add a group of the other role',
  },
  { at: 'spec.groups[]', field: 'weight', message: PART_OF_GENESIS, fix: NEW_TESTNET },
  ...storageOf('spec.defaults'),
  ...storageOf('spec.groups[]'),
  ...storageOf('spec.services[]', 'give the service another name'),
]

/** The weight in an override has a rule of its own, because overrides can be added and removed with their nodes. */
const overrideWeight = {
  message: `the weight of a node ${PART_OF_GENESIS}`,
  fix: NEW_TESTNET,
}

/** The unchangeable fields as the reference lists them. */
export const unchangeableFields: readonly { readonly path: string; readonly message: string; readonly fix: string }[] =
  [
    ...unchangeable.map(({ at, field, message, fix }) => ({ path: `${at}.${field}`, message, fix })),
    { path: 'spec.groups[].overrides[].weight', ...overrideWeight },
  ]

/** The API server enforces the unchangeable fields with these rules. */
export const unchangeableRules: readonly Rule[] = [
  ...unchangeable.map(
    (entry): Rule => ({
      path: entry.at,
      rule: entry.isSynonym ? `(${entry.isSynonym}) || (${sameInBoth(entry)})` : sameInBoth(entry),
      message: `${entry.message}: ${entry.fix}`,
      fieldPath: `.${entry.field}`,
    }),
  ),
  {
    path: 'spec.groups[]',
    rule: `${weightsOf('self')} == ${weightsOf('oldSelf')}`,
    message: `${overrideWeight.message}: ${overrideWeight.fix}`,
    fieldPath: '.overrides',
  },
]

/** Returns CEL that is true when the field is the same in the new and the old object. */
function sameInBoth({ field, compare = 'value', fallback }: Unchangeable): string {
  const isPresent = isGiven('self', field)
  const wasPresent = isGiven('oldSelf', field)
  const newValue = `self.${field}`
  const oldValue = `oldSelf.${field}`
  const samePresence = `(${isPresent}) == (${wasPresent})`
  if (compare === 'presence') return samePresence
  if (fallback !== undefined)
    return `(${isPresent} ? ${newValue} : ${fallback}) == (${wasPresent} ? ${oldValue} : ${fallback})`
  // CEL's optional values would be shorter, but the API server cannot bound the cost of comparing them.
  return `${samePresence} && (!(${isPresent}) || !(${wasPresent}) || ${newValue} == ${oldValue})`
}

/** Returns CEL for the index and weight of the overrides of nodes that exist before and after. */
function weightsOf(object: 'self' | 'oldSelf'): string {
  const stays = 'o.index < self.count && o.index < oldSelf.count && has(o.weight)'
  return `${object}.overrides.filter(o, ${stays}).map(o, [o.index, o.weight])`
}
