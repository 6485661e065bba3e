// Gives the clients and services of a testnet the variables of the other testnets that they use. Pure.
// These are the variables of `trellis env` with the testnet's name in them, such as TRELLIS_HUB_RPC_URL.

import { environmentAt, nodeVariables, type ServedBy, type ServedChain, toVariables } from '../../api/access.ts'
import { fillFirst, placeholdersIn } from '../../api/client/placeholders.ts'
import { presetAlone } from '../../api/testnet/protocols.ts'
import { variablesToSuggest } from '../../api/testnet/service.ts'
import {
  type ForeignName,
  foreignNamesIn,
  isOfDependency,
  type UsedProcess,
  variablesOfOther,
} from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { required } from '../../foundation/required.ts'

/**
 * A Cosmos SDK chain has the funded accounts 0 to 9. The transfers of a run use the last, and relayers count down from
 * this one.
 */
const FIRST_RELAYER_ACCOUNT = 8

/** Returns what another testnet gets of this node or service. */
export function usedProcessOf(chain: ServedChain, node: ServedBy): UsedProcess {
  const withoutUrls = (each: ServedBy) => ({ ...each, endpoints: {} })
  const variables = environmentAt({ ...chain, nodes: chain.nodes.map(withoutUrls) }, withoutUrls(node))
  const { trellis: _, ...endpoints } = node.endpoints
  return { testnet: chain.testnet, name: node.name, endpoints, variables }
}

/** Returns the error for a client that names a variable which the other testnet does not have. */
export function whyUnknownVariable(
  testnet: Testnet,
  used: readonly UsedProcess[],
): [what: string, fix: string] | undefined {
  const { spec } = withUsedTestnets(testnet, used)
  for (const { name, client } of spec.groups) {
    const unknown = placeholdersIn(client).find(each => isOfDependency(each, spec))
    if (!unknown) continue
    const known = variablesToSuggest(required(client, 'the client of group', name).env).filter(each =>
      isOfDependency(each, spec),
    )
    return [
      `group ${name} of ${testnet.metadata.name}: {${unknown}} is not a variable`,
      `write one of ${known.join(', ')}`,
    ]
  }
  return undefined
}

/**
 * Returns the testnet with the variables in the environment and the texts of each program that uses another testnet.
 * The relayers of the `earlier` testnets get their accounts first.
 */
export function withUsedTestnets(
  testnet: Testnet,
  used: readonly UsedProcess[],
  earlier: readonly Testnet[] = (testnet.others ?? []).filter(({ metadata }) => metadata.name < testnet.metadata.name),
): Testnet {
  if (used.length === 0) return testnet
  const { spec } = testnet
  const ofNodes = variablesOfAll(used, foreignNamesIn(spec.dependsOn))
  const groups = spec.groups.map(group =>
    spec.dependsOn ? { ...group, client: withVariables(group.client ?? presetAlone, ofNodes) } : group,
  )
  // Two relayers with one account would compete for its sequence.
  const relayers = [...earlier, testnet].flatMap(each =>
    (each.spec.services ?? []).filter(({ uses }) => foreignNamesIn(uses).length > 0),
  )
  const services = spec.services?.map(service => {
    const names = foreignNamesIn(service.uses)
    const account = FIRST_RELAYER_ACCOUNT - relayers.indexOf(service)
    if (!names[0]) return service
    return withVariables(service, {
      ...variablesOfAll(used, names),
      // A preset cannot know the name of the other testnet, so the first one is also called `other`.
      ...variablesOfOther('other', variablesAt(used, names, names[0].testnet)),
      ...(account >= 0 && { TRELLIS_RELAYER_ACCOUNT: String(account) }),
    })
  })
  return { ...testnet, spec: { ...spec, groups, services } }
}

/** Returns the client or service with the variables added to its `env`, and filled into its placeholders. */
function withVariables<Program extends { env?: object | undefined }>(
  program: Program,
  variables: Record<string, string>,
): Program {
  const filled = fillFirst(program, variables)
  return { ...filled, env: { ...variables, ...filled.env } }
}

const variablesOfAll = (used: readonly UsedProcess[], names: readonly ForeignName[]): Record<string, string> =>
  Object.assign({}, ...names.map(({ testnet }) => variablesOfOther(testnet, variablesAt(used, names, testnet))))

/** Returns the variables of one testnet. Those that name no node, such as RPC_URL, point to the first used node. */
function variablesAt(used: readonly UsedProcess[], names: readonly ForeignName[], testnet: string) {
  const own = names
    .filter(each => each.testnet === testnet)
    .map(({ name }) => {
      const found = used.find(each => each.testnet === testnet && each.name === name)
      return required(found, 'the used node or service', name)
    })
  const first = required(own[0], 'a used node of testnet', testnet)
  return { ...first.variables, ...toVariables('', first.endpoints, ' url'), ...nodeVariables(own) }
}
