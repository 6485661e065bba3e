// The rules of a Testnet for the API server. Only the operator checks, and reports in a condition: regions and mesh degrees of
// overrides, delays between regions without coordinates, duplicate link entries, whether the load's transactions fit into a
// block, whether the miners that do not join later have the quorum, and static peerings between nodes behind NAT.

import { familyRules } from '../../clients/families/specs.ts'
import { MAX_GENESIS_ACCOUNTS, MAX_VALIDATORS } from '../genesis-limits.ts'
import { ONLY_PODS } from '../pod-members.ts'
import { builtInSettings } from '../settings.ts'
import {
  builtInLoad,
  DAG_STACK,
  FUNDED_RUN_ACCOUNTS,
  linkEntrySchema,
  MAX_NODES,
  MAX_STATIC_PEERS,
} from '../testnet.ts'
import { attackerRules } from './attackers.ts'
import { joinRules } from './joins.ts'
import { lightRules } from './light.ts'
import { MAX_BOOTSTRAP_NODES } from './network.ts'
import { isForeignInCel, protocolRules } from './protocol.ts'
import { reachableRules } from './reachable.ts'
import { isGiven, isProducerInCel, type KindRules, type Rule } from './rules.ts'
import { serviceRules } from './services.ts'
import { stackRules } from './stack.ts'
import { syncRules } from './sync.ts'
import { twinRules } from './twins.ts'
import { unchangeableRules } from './unchangeable.ts'

const sum = (role?: string): string =>
  role === undefined
    ? 'self.groups.map(g, g.count).sum()'
    : `self.groups.filter(g, g.role == '${role}').map(g, g.count).sum()`
const nodes = sum()
/** Light nodes are not part of the topology. */
const peered = "self.groups.filter(g, g.role != 'light').map(g, g.count).sum()"
const SELECTS = 'has(self.groups[0].pods)'
const SHAPE = 'self.network.topology.shape'
const OWN_ACCOUNTS = `(${sum('load')} * self.?load.?accounts.orValue(${builtInLoad.accounts}) + ${FUNDED_RUN_ACCOUNTS})`

const groups: readonly Rule[] = [
  ...['nodes', 'commands', 'containers', 'compose'].map(field => ({
    path: field === 'compose' ? 'spec' : 'spec.groups[]',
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
  {
    path: 'spec.groups[]',
    rule: `${isProducerInCel('self')} || self.role == 'attacker' || !has(self.weight)`,
    message: 'applies to role miner or validator only, or to attackers',
    fieldPath: '.weight',
  },
  {
    path: 'spec.groups[]',
    rule: `${isProducerInCel('self')} || self.overrides.all(o, !has(o.weight))`,
    message: 'weight applies to role miner or validator only',
    fieldPath: '.overrides',
  },
  {
    path: 'spec.groups[]',
    rule: 'self.overrides.all(o, o.index < self.count)',
    message: 'an index is out of range: write 0 to count - 1, or raise the count',
    fieldPath: '.overrides',
  },
  {
    path: 'spec',
    rule: 'self.groups.all(g, !has(g.region) || self.network.regions.exists(r, r.name == g.region))',
    message: 'spec.network.regions lacks the region of a group',
    fieldPath: '.groups',
  },
  {
    path: 'spec',
    rule: '!has(self.defaults.region) || self.network.regions.exists(r, r.name == self.defaults.region)',
    message: 'spec.network.regions has no such region',
    fieldPath: '.defaults.region',
  },
  { path: 'spec', rule: `${nodes} <= ${MAX_NODES}`, message: `more than ${MAX_NODES} nodes`, fieldPath: '.groups' },
  {
    path: 'spec',
    rule: `${SELECTS} || self.groups.exists(g, ${isProducerInCel('g')})`,
    message: 'no group produces blocks: add a group of role miner or validator',
    fieldPath: '.groups',
  },
  {
    path: 'spec',
    rule: `self.groups.filter(g, ${isProducerInCel('g')}).map(g, g.count).sum() <= ${MAX_VALIDATORS}`,
    message: `more than ${MAX_VALIDATORS} validators`,
    fieldPath: '.groups',
  },
]

/** True when the request of these layers does not exceed their limit. The first layer with a value counts. */
const withinLimit = (field: 'cpu' | 'memory', ...layers: readonly string[]): string => {
  const first = (name: string, nothing: string): string =>
    layers.reduceRight(
      (below, layer) => `(${isGiven(layer, name)} ? quantity(string(${layer}.${name})) : ${below})`,
      `quantity('${nothing}')`,
    )
  const request = first(`resources.requests.${field}`, '0')
  const limit = first(`resources.limits.${field}`, '1E')
  return `${request}.compareTo(${limit}) <= 0`
}

const resources: readonly Rule[] = (['cpu', 'memory'] as const).flatMap(field => [
  {
    path: 'spec.defaults',
    rule: withinLimit(field, 'self'),
    message: `requests more ${field} than its limit: lower requests.${field}, or raise limits.${field}`,
    fieldPath: '.resources',
  },
  {
    path: 'spec',
    rule: `self.groups.all(g, ${withinLimit(field, 'g', 'self.defaults')})`,
    message: `a group requests more ${field} than its limit: lower requests.${field}, or raise limits.${field}`,
    fieldPath: '.groups',
  },
])

/** The order of mesh degrees that `checkDegrees` requires, in a layer and the layers below it. */
const degreesInOrder = (...layers: readonly string[]): string => {
  const degree = (name: 'd' | 'dLow' | 'dHigh' | 'dOut' | 'dScore') =>
    layers.reduceRight(
      (below, layer) => `${layer}.?gossipsub.?${name}.orValue(${below})`,
      String(builtInSettings.gossipsub[name]),
    )
  const d = degree('d')
  const low = degree('dLow')
  const high = degree('dHigh')
  const out = degree('dOut')
  const score = degree('dScore')
  return [
    `${low} <= ${d} && ${d} <= ${high}`,
    `(${out} == 0 || (${out} < ${low} && ${out} * 2 <= ${d}))`,
    `${score} <= ${d}`,
  ].join(' && ')
}
const DEGREES_MESSAGE = 'keep dLow <= d <= dHigh, dOut < dLow, dOut <= d/2, dScore <= d'

/** The properties that an entry of `links` can have. */
const linkFields = Object.keys(linkEntrySchema.omit({ from: true, to: true }).shape)

const network: readonly Rule[] = [
  { path: 'spec', rule: degreesInOrder('self.network'), message: DEGREES_MESSAGE, fieldPath: '.network.gossipsub' },
  {
    path: 'spec',
    rule: `self.groups.all(g, !has(g.network) || !has(g.network.gossipsub) || (${degreesInOrder('g.network', 'self.network')}))`,
    message: `mesh degrees of a group are out of order: ${DEGREES_MESSAGE}`,
    fieldPath: '.groups',
  },
  {
    path: 'spec.network.regions[]',
    rule: 'has(self.latitude) == has(self.longitude)',
    message: 'give both latitude and longitude, or a place',
  },
  {
    path: 'spec.network.regions[]',
    rule: '!has(self.place) || !has(self.latitude)',
    message: 'cannot be combined with coordinates: keep one of the two',
    fieldPath: '.place',
  },
  ...(['from', 'to'] as const).map(end => ({
    path: 'spec.network',
    rule: `self.links.all(l, !has(l.${end}) || self.regions.exists(r, r.name == l.${end}))`,
    message: `spec.network.regions lacks the region that \`${end}\` names`,
    fieldPath: '.links',
  })),
  {
    path: 'spec.network.links[]',
    rule: 'has(self.from) == has(self.to)',
    message: 'give both from and to, or none so that the entry applies to all links',
  },
  {
    path: 'spec.network.links[]',
    rule: `[${linkFields.map(name => `has(self.${name})`).join(', ')}].exists(given, given)`,
    message: 'sets no property of the links: add for example a delay',
  },
  {
    path: 'spec.network.topology',
    rule: "!has(self.degree) || self.shape == 'random'",
    message: 'applies to shape random only',
    fieldPath: '.degree',
  },
  {
    path: 'spec.network.topology',
    rule: "has(self.degree) || self.shape != 'random'",
    message: 'shape random needs a degree, for example 4',
  },
  {
    path: 'spec',
    rule: `${SHAPE} != 'random' || self.network.topology.?degree.orValue(0) < ${peered}`,
    message: 'must be below the number of nodes',
    fieldPath: '.network.topology.degree',
  },
  {
    path: 'spec',
    rule: `${SHAPE} != 'ring' || ${SELECTS} || ${peered} >= 3`,
    message: 'a ring needs 3 nodes: add nodes or write full',
    fieldPath: '.network.topology.shape',
  },
  {
    path: 'spec',
    rule: `!(${SHAPE} in ['full', 'star']) || ${peered} <= ${MAX_STATIC_PEERS + 1}`,
    message: `gives a node more than ${MAX_STATIC_PEERS} static peers: write random with a degree, or lower the counts`,
    fieldPath: '.network.topology.shape',
  },
  {
    path: 'spec',
    rule: `${sum('bootstrap')} <= ${MAX_BOOTSTRAP_NODES}`,
    message: `more than ${MAX_BOOTSTRAP_NODES} bootstrap nodes`,
    fieldPath: '.groups',
  },
  {
    path: 'spec',
    rule: `${SHAPE} != 'discovered' || ${isForeignInCel} || has(self.chain.execution) || ${nodes} == 1 || self.groups.exists(g, g.role == 'bootstrap')`,
    message:
      'nodes cannot find each other: add a group of role bootstrap, or a static topology; if a group names a preset file, apply what `trellis plan FILE --resolved` prints',
    fieldPath: '.groups',
  },
  {
    path: 'spec.network',
    rule: "self.topology.shape != 'discovered' || self.?discovery.?bootstrap.orValue(true)",
    message: 'nodes cannot find each other: write true, or a static topology',
    fieldPath: '.discovery',
  },
]

const chain: readonly Rule[] = [
  {
    path: 'spec',
    rule: `self.chain.?consensus.orValue('chain') != 'dag' || self.network.stack == '${DAG_STACK}'`,
    message: `the stack synchronises chains only: write chain, or set network.stack to ${DAG_STACK}`,
    fieldPath: '.chain.consensus',
  },
  ...(['load', 'groups'] as const).map(blamed => ({
    path: 'spec',
    rule: `${blamed === 'load' ? '!' : ''}has(self.load) || ${OWN_ACCOUNTS} + size(self.chain.genesis.accounts) <= ${MAX_GENESIS_ACCOUNTS}`,
    message: `more than ${MAX_GENESIS_ACCOUNTS} accounts in genesis: lower load.accounts or the count of load nodes`,
    fieldPath: `.${blamed}`,
  })),
  {
    path: 'spec',
    rule: `${OWN_ACCOUNTS} * self.chain.genesis.balance + self.chain.genesis.accounts.map(a, a.balance).sum() <= ${Number.MAX_SAFE_INTEGER}`,
    message: `the balances of all accounts add up to more than ${Number.MAX_SAFE_INTEGER}: lower the balances`,
    fieldPath: '.chain.genesis',
  },
]

export const testnetRules: KindRules = {
  rules: [
    ...groups,
    ...joinRules,
    ...resources,
    ...network,
    ...stackRules,
    ...lightRules,
    ...syncRules,
    ...attackerRules,
    ...twinRules,
    ...reachableRules,
    ...chain,
    ...protocolRules,
    ...serviceRules,
    ...familyRules,
    ...unchangeableRules,
  ],
  listKeys: {
    'spec.groups': ['name'],
    'spec.groups[].overrides': ['index'],
    'spec.services': ['name'],
    'spec.network.regions': ['name'],
    'spec.chain.genesis.accounts': ['address'],
    'status.conditions': ['type'],
  },
}
