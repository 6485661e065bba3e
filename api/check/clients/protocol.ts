// The rules of testnets whose nodes are clients of other projects. They refuse the parts of a Testnet that do not apply
// to its protocol.

import { describeApi, describeProtocol, familyFields, namesIn, protocolSpecs } from '../../../clients/families/specs.ts'
import { apiSettingsOf } from '../../client/client-api.ts'
import { sendsTransactions } from '../../client/exec.ts'
import type { Path, RuleViolation } from '../../parsing/errors.ts'
import { valueAt } from '../../parsing/explain.ts'
import { ownChainPromises, promisesOfProtocol } from '../../testnet/promises.ts'
import {
  type ClientName,
  type ClientSettings,
  clientNames,
  codePresetOf,
  type ForeignProtocol,
  knownClients,
  presetsFor,
} from '../../testnet/protocols.ts'
import { producerRoles, type Role } from '../../testnet/roles.ts'
import { blockIntervalOf, protocolOf, type Testnet } from '../../testnet/testnet.ts'
import { byteCount, fractionParts } from '../../values/units.ts'
import type { Rule } from '../cluster/rules.ts'

/** Returns whether a testnet of this protocol can have nodes of this role. */
function hasRole(protocol: ForeignProtocol, role: Role): boolean {
  const { hasSeeds, whyNoTwins } = describeProtocol(protocol)
  return [...producerRoles, 'full', 'load', hasSeeds && 'bootstrap', !whyNoTwins && 'twin'].includes(role)
}
const whyNoRole: Readonly<Partial<Record<Role, string>>> = {
  bootstrap: ': its clients start with a list of peers',
  twin: ': miners sign nothing, so a second copy is only one more miner',
}

/** The finality settings that the schema fills in by default. */
const usualFinality: Testnet['spec']['chain']['finality'] = { checkpointInterval: 8, quorum: '2/3' }

/** These fields of the spec configure the built-in node, so they do not apply to other clients. */
const ownFields: readonly string[] = [
  'chain.execution',
  'chain.consensus',
  'network.discovery',
  'network.limits',
  'network.gossipsub',
  'network.casper',
  'network.kademlia',
]
/** The same holds for these fields of `defaults`, groups and overrides. */
const ownLayerFields: readonly string[] = ['websocket', 'network']

/** Returns the line of `spec.chain` that a testnet of this client needs, such as `protocol: cometbft`. */
export const chainFieldOf = (client: ClientName | 'exec'): string =>
  knownClients[client].protocol === 'trellis' ? `execution: ${client}` : `protocol: ${knownClients[client].protocol}`

/** Refuses the fields, roles, promises and clients that do not fit the protocol of the testnet. */
export function checkProtocol({ spec }: Testnet): RuleViolation[] {
  const protocol = protocolOf(spec)
  return protocol === 'trellis' ? checkOwnChain(spec) : checkForeignChain(spec, protocol)
}

/** Refuses the promises and the clients that only a chain of another project can have. */
function checkOwnChain({ chain, groups }: Testnet['spec']): RuleViolation[] {
  const message = "does not apply to Trellis' own chain"
  const foreignPromises = Object.keys(chain.promises ?? {}).filter(name => !ownChainPromises.includes(name))
  if (foreignPromises.length > 0)
    return foreignPromises.map(name => ({
      path: ['spec', 'chain', 'promises', name],
      atKey: true,
      message,
      fix: 'remove it',
    }))
  if (chain.execution !== undefined) return []
  return groups.flatMap(({ client }, index) => {
    if (client === undefined) return []
    const fix = `write \`${chainFieldOf(codePresetOf(client) ?? clientNames[0])}\` in spec.chain, or remove it`
    return [{ path: ['spec', 'groups', index, 'client'], atKey: true, message, fix }]
  })
}

/** Refuses the settings of the built-in node, and whatever else the clients of this protocol cannot do. */
function checkForeignChain(spec: Testnet['spec'], protocol: ForeignProtocol): RuleViolation[] {
  const violation = (path: Path, fix = 'remove it'): RuleViolation => ({
    path,
    atKey: true,
    message: `does not apply to the protocol \`${protocol}\``,
    fix,
  })
  const refuseWritten = (at: Path, fields: readonly string[]): RuleViolation[] =>
    fields
      .map(field => [...at, ...field.split('.')])
      .filter(path => valueAt({ spec }, path) !== undefined)
      .map(path => violation(path))
  const { blockInterval, finality } = spec.chain
  const hasEpochs =
    spec.chain.promises?.blocks === 'duties' ||
    spec.groups.some(({ client }) => describeApi(apiSettingsOf(client?.exec?.api).standard).hasEpochs)
  const shortest = describeProtocol(protocol).blockInterval
  return [
    ...(!shortest || blockIntervalOf(spec) >= shortest.leastMs
      ? []
      : [
          {
            path: ['spec', 'chain', 'blockInterval'],
            message: `${blockInterval} is shorter than ${shortest.why}`,
            fix: `write at least ${shortest.leastMs}ms`,
          },
        ]),
    // Clients have their own rules of finality. A file may set only `checkpointInterval` on a chain with epochs, and
    // `quorum` with the protocol `exec`.
    ...(['checkpointInterval', 'quorum'] as const).flatMap(field =>
      finality[field] === usualFinality[field] || (field === 'quorum' ? protocol === 'exec' : hasEpochs)
        ? []
        : [violation(['spec', 'chain', 'finality', field])],
    ),
    ...(protocol === 'exec' ? checkQuorum(finality.quorum) : []),
    ...checkPromises(spec, protocol),
    ...checkTransactionSource(spec),
    ...checkSeeds(spec, protocol),
    ...refuseWritten(['spec'], ownFields),
    ...(spec.network.stack === 'gossipsub' ? [] : [violation(['spec', 'network', 'stack'])]),
    ...(spec.chain.genesis.accounts.length === 0 ? [] : [violation(['spec', 'chain', 'genesis', 'accounts'])]),
    ...refuseWritten(['spec', 'defaults'], ownLayerFields),
    ...spec.groups.flatMap(({ role, client, overrides }, index) => {
      const at: Path = ['spec', 'groups', index]
      return [
        ...checkClient(client, [...at, 'client'], protocol),
        ...(hasRole(protocol, role)
          ? []
          : [
              {
                path: [...at, 'role'],
                message: `the protocol \`${protocol}\` has no nodes of role \`${role}\`${whyNoRole[role] ?? ''}`,
                fix: 'write `role: validator` for nodes that produce blocks, `role: full` for others',
              },
            ]),
        ...refuseWritten(at, ownLayerFields),
        ...overrides.flatMap((_, position) => refuseWritten([...at, 'overrides', position], ownLayerFields)),
      ]
    }),
  ]
}

/** Refuses the settings of another protocol, and a payload that this one cannot carry. */
export function checkFamilyFields({ spec: { chain, load } }: Testnet): RuleViolation[] {
  const stray = namesIn(familyFields)
    .filter(name => chain[name] && name !== chain.protocol)
    .map(name => ({
      path: ['spec', 'chain', name],
      atKey: true,
      message: 'does not apply to this protocol',
      fix: `write \`protocol: ${name}\` in spec.chain, or remove it`,
    }))
  const { payload } = describeProtocol(chain.protocol)
  if (!load || !payload || byteCount(load.payload) <= payload.mostBytes) return stray
  const message = `${load.payload} is longer than ${payload.why}`
  return [...stray, { path: ['spec', 'load', 'payload'], message, fix: `write at most ${payload.mostBytes}B` }]
}

/** Refuses a quorum below one half. */
function checkQuorum(quorum: string): RuleViolation[] {
  const { numerator, denominator } = fractionParts(quorum)
  if (2 * numerator >= denominator) return []
  const message = `${quorum} would let two sides of a partition finalize different blocks`
  return [{ path: ['spec', 'chain', 'finality', 'quorum'], message, fix: 'write `1/2` for a majority' }]
}

/** Refuses `promises.finalityDistance` unless the finality is `checkpoints` or `reported`. */
function checkPromises({ chain: { promises = {} } }: Testnet['spec'], protocol: ForeignProtocol): RuleViolation[] {
  const { finality = promisesOfProtocol[protocol].finality, finalityDistance } = promises
  if (finalityDistance === undefined || finality === 'checkpoints' || finality === 'reported') return []
  const path = ['spec', 'chain', 'promises', 'finalityDistance']
  return [{ path, atKey: true, message: `does not apply with \`finality: ${finality}\``, fix: 'remove it' }]
}

/** Refuses `promises.emptyBlocks: false` if Trellis has no way to send the transactions that the blocks need. */
function checkTransactionSource({ chain, groups }: Testnet['spec']): RuleViolation[] {
  const canSubmit = chain.protocol !== 'exec' || groups.some(({ client }) => sendsTransactions(client?.exec))
  if (canSubmit || chain.promises?.emptyBlocks !== false) return []
  const message = 'the chain needs transactions for its blocks, and Trellis cannot create any'
  return [{ path: ['spec', 'chain', 'promises', 'emptyBlocks'], message, fix: 'give its clients `exec.submit`' }]
}

/** Refuses a static topology in a testnet with seed nodes, which have the role `bootstrap`. */
function checkSeeds({ groups, network }: Testnet['spec'], protocol: ForeignProtocol): RuleViolation[] {
  const hasSeeds = hasRole(protocol, 'bootstrap') && groups.some(({ role }) => role === 'bootstrap')
  if (!hasSeeds || network.topology.shape === 'discovered') return []
  const message = 'does not apply with seeds: the clients choose their peers'
  return [{ path: ['spec', 'network', 'topology'], message, fix: 'remove it, or the group with `role: bootstrap`' }]
}

/** Checks that the client speaks the protocol of the testnet, and that a client without a preset has `exec`. */
function checkClient(client: ClientSettings | undefined, at: Path, protocol: ForeignProtocol): RuleViolation[] {
  const name = codePresetOf(client)
  const presets = presetsFor(protocol)
  if (protocol === 'exec' && !client?.exec)
    return [
      {
        path: [...at, 'exec'],
        message: 'is missing: the protocol `exec` needs the commands of the client',
        fix: 'write `client: { exec: { command: [...], status: [...] } }`, or name a protocol in spec.chain',
      },
    ]
  if (name !== undefined && knownClients[name].protocol !== protocol)
    return [
      {
        path: at,
        message: `${name} runs the protocol \`${knownClients[name].protocol}\`, not \`${protocol}\``,
        fix: presets.length > 0 ? `write \`client: ${presets.join('` or `')}\`` : 'remove `preset`',
      },
    ]
  return []
}

/** A CEL expression, with the spec as `self`, that is true when the nodes are clients of other projects. */
const isForeignInCel = "self.chain.?protocol.orValue('trellis') != 'trellis'"
const published = namesIn(protocolSpecs).filter(name => describeProtocol(name).hasImage)
/** A CEL expression that is true when the release with which the nodes of `group` start names an image. */
const hasReleaseImageInCel =
  "(group.?release.orValue('previous') == 'next' ? self.?releases.?next.?image : self.?releases.?previous.?image).hasValue()"

/**
 * With these rules the API server demands an image for a client that has no published one. On one machine no image is
 * needed.
 */
export const protocolRules: readonly Rule[] = [
  {
    path: 'spec',
    rule: `!(${isForeignInCel}) || self.chain.protocol in ${JSON.stringify(published).replaceAll('"', "'")} || has(self.image) || self.groups.all(group, has(group.image) || has(group.pods) || ${hasReleaseImageInCel})`,
    message: 'is missing: in a cluster, this protocol needs an image with the client',
    fieldPath: '.image',
  },
]
