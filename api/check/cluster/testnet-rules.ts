// The rules of a Testnet that the Kubernetes API server enforces: which fields cannot change, how a Testnet may select
// existing pods, and which fields only a cluster needs. The operator checks all other rules with the functions of
// api/check/, and reports violations in a condition (ADR 29).

import { familyRules } from '../../../clients/families/specs.ts'
import { ONLY_PODS } from '../../cluster/pod-members.ts'
import { protocolRules } from '../clients/protocol.ts'
import { serviceRules } from '../clients/services.ts'
import { CLIENTS_IN_CEL, resolvedValidations } from '../resolved.ts'
import type { KindRules, PolicyValidation, Rule } from './rules.ts'
import { unchangeableRules } from './unchangeable.ts'

/** These fields work only on one machine, so a cluster refuses them. */
const localFields = [
  { path: 'spec', field: 'compose' },
  ...['nodes', 'commands', 'containers'].map(field => ({ path: 'spec.groups[]', field })),
]

/** This CEL expression is true when the testnet selects pods that others have started. */
const SELECTS = 'has(self.groups[0].pods)'

const selectionRules: readonly Rule[] = [
  ...localFields.map(({ path, field }) => ({
    path,
    rule: `!has(self.${field})`,
    message: `${ONLY_PODS.message}: ${ONLY_PODS.fix}`,
    fieldPath: `.${field}`,
  })),
  {
    path: 'spec.groups[].pods',
    rule: 'size(self.labels) > 0',
    message: 'would select every pod: name at least one label',
    fieldPath: '.labels',
  },
  {
    path: 'spec',
    rule: `self.groups.all(g, has(g.pods) == ${SELECTS})`,
    message: 'either all groups have `pods`, or none',
    fieldPath: '.groups',
  },
  {
    path: 'spec',
    rule: `${SELECTS} == has(oldSelf.groups[0].pods)`,
    message: '`pods` cannot be added or removed: create a new testnet',
    fieldPath: '.groups',
  },
  {
    path: 'spec',
    rule: `!${SELECTS} || self.chain.?protocol.orValue('') == 'exec'`,
    message: 'must be exec with `pods`: write that, or apply what `trellis plan FILE --resolved` prints',
    fieldPath: '.chain.protocol',
  },
]

/**
 * `client` is a name or an object, so it has no type in the definition. The API server would otherwise store
 * `client: 5`.
 */
const clientTypeValidation: PolicyValidation = {
  expression: `${CLIENTS_IN_CEL}.all(client, type(client) == map || type(client) == string)`,
  messageExpression:
    "'spec.groups[].client must be the name of a preset or an object: write for example `client: cometbft`'",
}

export const testnetRules: KindRules = {
  rules: [...selectionRules, ...protocolRules, ...serviceRules, ...familyRules, ...unchangeableRules],
  validations: [clientTypeValidation, ...resolvedValidations],
  localFields: localFields.map(({ path, field }) => `${path}.${field}`),
  listKeys: {
    'spec.groups': ['name'],
    'spec.groups[].overrides': ['index'],
    'spec.services': ['name'],
    'spec.network.regions': ['name'],
    'spec.chain.genesis.accounts': ['address'],
    'status.conditions': ['type'],
  },
}
