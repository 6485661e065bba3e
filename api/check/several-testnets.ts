// Rules of `dependsOn` and `bridges`, and those between the Testnets of one file.
// One file may describe several chains. With `dependsOn` or a service's `uses`, one of them names nodes of another. A
// bridge describes transfers between two of them.

import { describeProtocol } from '../../clients/families/specs.ts'
import { listedAccounts } from '../client/exec.ts'
import { placeholdersIn } from '../client/placeholders.ts'
import type { Path, RuleViolation } from '../parsing/errors.ts'
import { didYouMean } from '../parsing/explain.ts'
import { hasListedNodes } from '../testnet/attached.ts'
import { type BridgeSettings, bridgeQueries, bridgeService, MAX_TESTNETS } from '../testnet/bridge.ts'
import { isVariableName } from '../testnet/service.ts'
import { foreignUses, orderTestnets } from '../testnet/several-testnets.ts'
import { runsClients, type Testnet } from '../testnet/testnet.ts'
import { checkRequest } from './clients/client-api.ts'
import { usableNodeNames } from './clients/services.ts'
import { when } from './when.ts'

const hasIbcAccount = ({ spec }: Testnet): boolean =>
  describeProtocol(spec.chain.protocol).fundsIbc ??
  listedAccounts(spec.groups.map(({ client }) => client?.exec)) !== undefined

/**
 * Checks the uses and the bridges of a testnet against `all` testnets of its file. If `all` is omitted, every name of
 * another testnet is an error.
 */
export function checkAmong(testnet: Testnet, all: readonly Testnet[] = [testnet]): RuleViolation[] {
  const { metadata, spec } = testnet
  const earlier = all.slice(0, all.indexOf(testnet))
  const others = new Map(all.filter(each => each !== testnet).map(each => [each.metadata.name, each]))
  const unknown = (path: Path, name: string): RuleViolation[] =>
    when(
      !others.has(name),
      path,
      `this file has no other Testnet \`${name}\``,
      didYouMean(name, [...others.keys()]) ?? 'add it to the file, after a line with `---`',
    )
  const { cycle = [] } = orderTestnets(all)
  const ofUses = foreignUses(testnet).flatMap(({ testnet: other, name, by }) => {
    const path =
      by && spec.services
        ? ['spec', 'services', spec.services.findIndex(it => it.name === by), 'uses']
        : ['spec', 'dependsOn']
    const used = others.get(other)?.spec
    if (!used) return unknown(path, other)
    const names = [...usableNodeNames(used), ...(used.services ?? []).map(service => service.name)]
    // Only a run finds the containers or pods that a group selects.
    const isKnown = names.includes(name) || hasListedNodes(used)
    const fix = didYouMean(name, names) ?? `write for example ${other}/${names[0]}`
    return [
      ...when(!isKnown, path, `${other} has no node or service \`${name}\` that runs from its start`, fix),
      ...when(
        cycle[0] === metadata.name && cycle[1] === other,
        path,
        `no testnet can start first, because ${cycle.join(' needs ')}`,
        'move the services that use both chains into one of them',
      ),
    ]
  })
  const ofBridges = (spec.bridges ?? []).flatMap(({ name, from, to, ibc }, index, own) => {
    const path = ['spec', 'bridges', index]
    const before = [...earlier.flatMap(each => each.spec.bridges ?? []), ...own.slice(0, index)]
    const ends = Object.entries({ from, to }).flatMap(([field, end]) =>
      end === undefined || end === metadata.name ? [] : [{ field, end }],
    )
    const isTaken = before.some(other => other.name === name)
    const chains = [from, to].flatMap(end => all.find(each => each.metadata.name === (end ?? metadata.name)) ?? [])
    const unfunded = ibc && chains.find(each => !hasIbcAccount(each))
    return [
      ...when(isTaken, [...path, 'name'], 'is the name of another bridge', 'choose another one'),
      ...when(ends.length === 0 || from === to, path, 'needs two testnets', 'name the other one in `from` or `to`'),
      ...ends.flatMap(({ field, end }) => unknown([...path, field], end)),
      ...when(
        unfunded,
        [...path, 'ibc'],
        `needs an account on ${unfunded?.metadata.name}`,
        'write a funded one in `client.exec.accounts` of one of its groups',
      ),
    ]
  })
  const isTaken = earlier.some(each => each.metadata.name === metadata.name)
  return [
    ...when(
      earlier.length >= MAX_TESTNETS,
      ['kind'],
      `at most ${MAX_TESTNETS} Testnets can run together`,
      'remove one',
    ),
    ...when(isTaken, ['metadata', 'name'], 'is the name of another Testnet in this file', 'choose another one'),
    ...ofUses,
    ...ofBridges,
  ]
}

/** Checks that only a Testnet with clients depends on other chains. */
export const checkDependsOn = ({ spec }: Testnet): RuleViolation[] =>
  when(
    spec.dependsOn && !runsClients(spec),
    ['spec', 'dependsOn'],
    'the built-in node uses no other chain',
    'remove it, or give the groups a `client`',
  )

/** Checks the bridges of a Testnet, as far as that needs no other Testnet. */
export const checkBridgeSettings = ({ spec }: Testnet): RuleViolation[] =>
  (spec.bridges ?? []).flatMap((bridge, index) => [
    ...checkBridgeFields(bridge, ['spec', 'bridges', index]),
    ...when(
      [...spec.groups, ...(spec.services ?? [])].some(({ name }) => name === bridgeService(index)),
      ['spec', 'bridges', index],
      `needs the name \`${bridgeService(index)}\` for its pod`,
      'rename the group or the service that has it',
    ),
  ])

/** Checks that a bridge has either `ibc`, or its own commands and requests to send and follow transfers. */
function checkBridgeFields(bridge: BridgeSettings, path: Path): RuleViolation[] {
  if (bridge.ibc)
    return (['send', ...bridgeQueries] as const).flatMap(field =>
      when(bridge[field], [...path, field], 'does not apply with `ibc`', 'remove one of them'),
    )
  // Only a run knows which variables exist.
  const known = placeholdersIn(bridge).filter(isVariableName)
  return [
    ...(['send', 'sent', 'arrived'] as const).flatMap(field =>
      when(!bridge[field], path, `needs \`${field}\``, 'add it, or write `ibc: {}`'),
    ),
    ...when(!bridge.locked !== !bridge.issued, path, 'has only one of `locked` and `issued`', 'add the other'),
    ...bridgeQueries.flatMap(field => {
      const { command, ...request } = bridge[field] ?? { command: [] }
      if (!command) return checkRequest([...path, field], request, known, known)
      return Object.keys(request).flatMap(other =>
        when(true, [...path, field, other], 'does not apply with `command`', 'keep one'),
      )
    }),
  ]
}
