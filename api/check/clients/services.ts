// Rules of `spec.services`. A service is a program beside the chain, such as an indexer.

import { dependencyOrder } from '../../../foundation/dependency-order.ts'
import { placeholdersIn } from '../../client/placeholders.ts'
import { needsImage } from '../../experiment/commands.ts'
import { MAX_CLIENT_PORTS } from '../../observing/observation.ts'
import type { RuleViolation } from '../../parsing/errors.ts'
import { didYouMean } from '../../parsing/explain.ts'
import {
  isNodeName,
  isPinned,
  isVariableName,
  progressFields,
  requestPortOf,
  type ServiceSettings,
  usedNodesOf,
  usedServicesOf,
} from '../../testnet/service.ts'
import type { Testnet } from '../../testnet/testnet.ts'
import type { Rule } from '../cluster/rules.ts'
import { checkResources } from '../groups.ts'
import { when } from '../when.ts'
import { checkAlarmSettings } from './alarms.ts'
import { checkExpression, checkRequest } from './client-api.ts'
import { checkPortNumbers } from './exec.ts'
import { checkTexts } from './placeholders.ts'

type Spec = Testnet['spec']

/** With this rule the Kubernetes API server demands an image for each service. */
export const serviceRules: readonly Rule[] = [
  { ...needsImage('spec.services[]'), message: 'is missing: in a cluster, name the image in which the service runs' },
]

/** Checks the name, the command, the used nodes, the ports and the requests of each service. */
export const checkServiceSettings = ({ spec }: Testnet): RuleViolation[] =>
  (spec.services ?? []).flatMap((service, index) =>
    [
      ...checkName(service, index, spec),
      ...when(service.from, ['from'], 'names a preset, which only `trellis` can read', 'see `trellis plan --resolved`'),
      ...when(!service.command && !service.prepare, [], 'has nothing to run', 'add `command`, or `prepare`'),
      ...checkUses(service, spec),
      ...checkPorts(service),
      ...checkRequests(service),
      ...checkAlarmSettings(service.alarms).map(each => ({ ...each, path: each.path.slice(1) })),
      ...(service.resources ? checkResources([], spec.defaults, service) : []),
    ].map(each => ({
      ...each,
      path: ['spec', 'services', index, ...each.path],
      fix: each.fix.replace('`exec.ports`', '`ports`'),
    })),
  )

function checkName({ name }: ServiceSettings, index: number, { groups, services = [] }: Spec): RuleViolation[] {
  const isTaken = [...groups, ...services.slice(0, index), { name: 'supervisor' }].some(other => other.name === name)
  return [
    ...when(isTaken, ['name'], `\`${name}\` is already a name in this testnet`, 'choose another one'),
    ...when(isNodeName(name), ['name'], 'ends with a number, as the names of nodes do', 'leave out the last dash'),
  ]
}

const namesIn = (groups: Spec['groups']): string[] =>
  groups.flatMap(({ name, count }) => Array.from({ length: count }, (_, index) => `${name}-${index}`))

/** Returns the names of the nodes that run from the start, and serve applications. */
export const usableNodeNames = ({ groups }: Spec): string[] =>
  namesIn(groups.filter(({ role, joins }) => role !== 'twin' && role !== 'attacker' && !joins))

/** Checks that a service uses only nodes and services that run from the start, and that the uses form no cycle. */
function checkUses(service: ServiceSettings, spec: Spec): RuleViolation[] {
  const { services = [] } = spec
  const needs = new Map(services.map(each => [each.name, usedServicesOf(each)]))
  const all = namesIn(spec.groups)
  const names = [...usableNodeNames(spec), ...needs.keys()]
  const other = `name a node such as \`${names[0]}\``
  const ofNames = [service.uses].flat().flatMap((node, position, used) => {
    const path = Array.isArray(service.uses) ? ['uses', position] : ['uses']
    if (names.includes(node) || node.includes('/'))
      return when(used.indexOf(node) < position, path, `names ${node} twice`, 'remove one')
    return all.includes(node)
      ? when(true, path, `${node} is a twin or an attacker, or joins later`, other)
      : when(true, path, `the testnet has no node \`${node}\``, didYouMean(node, names) ?? other)
  })
  if (ofNames.length > 0) return ofNames
  const { cycle = [] } = dependencyOrder(needs)
  return [
    ...when(usedNodesOf(service).length === 0, ['uses'], 'has no node of this testnet', other),
    ...when(
      cycle[0] === service.name,
      ['uses'],
      `it cannot start: ${cycle.join(' needs ')}`,
      'remove one of these uses',
    ),
  ]
}

function checkPorts({ ports = {} }: ServiceSettings): RuleViolation[] {
  const all = Object.entries(ports).map(([name, number]) => [name, { number, isUdp: false }] as const)
  return [
    ...when(all.length > MAX_CLIENT_PORTS, ['ports'], `has more than ${MAX_CLIENT_PORTS} ports`, 'remove some'),
    ...checkPortNumbers(['ports'], all, Object.keys(ports)),
  ]
}

/** Returns the placeholders that these texts of the service may contain. */
export function servicePlaceholders({ ports = {} }: ServiceSettings, texts: unknown): string[] {
  // The variables are checked with the other Testnets of the file (testnet/network/check-variables.ts).
  const variables = placeholdersIn(texts).filter(isVariableName)
  return ['name', 'home', 'host', ...Object.keys(ports).map(name => `port.${name}`), ...variables]
}

/** Checks the placeholders in the service's texts, and the requests of `progress` and `compare`. */
function checkRequests(service: ServiceSettings): RuleViolation[] {
  const { command, env, files, prepare, progress, compare } = service
  const known = servicePlaceholders(service, service)
  const hasRequest = compare || (progress && !progress.command)
  const hasHeight = progress && (progress.height ?? progress.hash ?? !progress.pending)
  return [
    ...checkTexts([], { command, env, files, prepare }, known),
    ...(progress ? checkProgress(progress, known) : []),
    ...Object.entries(compare ?? {}).flatMap(([side, request]) =>
      checkRequest(['compare', side], request, [...known, 'height'], [...known, 'height']),
    ),
    ...when(
      hasRequest && !requestPortOf(service),
      ['ports'],
      'has no port `api`, to which the requests of `progress` and `compare` go',
      'write for example `ports: { api: 8000 }`, and let the service listen at {host} and {port.api}',
    ),
    ...when(
      isPinned(compare) && !hasHeight,
      ['compare'],
      'uses `height`, which comes from `progress`',
      'add `progress.height`',
    ),
  ]
}

/** Checks `progress`, which is either a request or a command, with expressions that read the result. */
function checkProgress(
  { command, ...request }: NonNullable<ServiceSettings['progress']>,
  known: readonly string[],
): RuleViolation[] {
  if (!command) return checkRequest(['progress'], request, known, known)
  return [
    ...checkTexts(['progress', 'command'], command, known),
    ...Object.entries(request).flatMap(([field, text]) =>
      progressFields.some(name => name === field)
        ? checkExpression(['progress', field], String(text), known)
        : when(true, ['progress', field], 'does not apply with `command`', 'keep one'),
    ),
  ]
}
