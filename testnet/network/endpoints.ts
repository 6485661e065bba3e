// The URLs at which applications reach a node, wherever it runs, and what they need to know of its chain. Pure.

import type { ApplicationAccount, ChainAccess, ChainParameters, Endpoints, ServedChain } from '../../api/access.ts'
import { apiSettingsOf } from '../../api/client/client-api.ts'
import { listedAccounts } from '../../api/client/exec.ts'
import { fill } from '../../api/client/placeholders.ts'
import { selectsPods } from '../../api/cluster/pod-members.ts'
import { hasListedNodes, listedNodeValues } from '../../api/testnet/attached.ts'
import { APPLICATION_ACCOUNTS, FUNDED_RUN_ACCOUNTS, seedOf, type Testnet } from '../../api/testnet/testnet.ts'
import { apiPassword, hasPort, portsIn } from '../../clients/presets/endpoints.ts'
import { required } from '../../foundation/required.ts'
import { secretsOfData } from '../../foundation/secrets/secret-values.ts'
import { chainIdOf } from '../configs/genesis.ts'
import { clientOf } from '../expand.ts'
import { derive } from '../identity.ts'
import { processGroupsOf } from '../services.ts'
import { applicationPorts } from './filter-ports.ts'

/** Where the ports of a node are reached. */
export interface NodePorts {
  readonly host: string
  readonly http: number
  /** The API of a selected pod, while it has an address. The other fields are then those of its observer. */
  readonly podUrl?: string | undefined
  readonly client?: Readonly<Record<string, number>> | undefined
}

export interface EndpointNode {
  readonly name?: string
  readonly group: string
  readonly closedPorts?: readonly string[] | undefined
  readonly parameters?: ChainParameters | undefined
}

/** Returns the client of the node's group; undefined for our own node without one. */
export function groupClient(testnet: Testnet, { group }: Pick<EndpointNode, 'group'>) {
  const found = processGroupsOf(testnet.spec).find(({ name }) => name === group)
  return found && clientOf(testnet, found)?.client
}

/** Returns the endpoints without those at closed ports. `trellis` is the API that Trellis serves for every node. */
export function nodeEndpoints(
  testnet: Testnet,
  node: EndpointNode,
  { host, http, client = {}, podUrl }: NodePorts,
): Endpoints {
  const trellis = `http://${host}:${http}`
  if (selectsPods(testnet.spec))
    return {
      ...(podUrl && { rpc: selectedUrl(testnet, required(node.name, 'the name of a selected pod'), podUrl) }),
      trellis,
    }
  const listed = testnet.spec.groups.flatMap(({ nodes = [] }) => nodes).find(({ name }) => name === node.name)
  if (listed)
    return {
      rpc: listed.source ? selectedUrl(testnet, listed.name, `http://${host}:${client.api}`) : listed.url,
      trellis,
    }
  if (testnet.spec.compose) return { trellis }
  const program = groupClient(testnet, node)
  const templates = program?.endpoints
  if (!templates) return { rpc: trellis, metrics: `${trellis}/metrics`, trellis }
  const values = {
    host,
    password: apiPassword(seedOf(testnet)),
    ...Object.fromEntries(
      Object.entries(applicationPorts(client)).map(([name, port]) => [`port.${name}`, String(port)]),
    ),
  }
  const isOpen = (port: string): boolean =>
    port in client && hasPort(program, port, node.parameters) && !node.closedPorts?.includes(port)
  const open = Object.entries(templates).filter(([, template]) => portsIn(template).every(isOpen))
  return { ...Object.fromEntries(open.map(([name, template]) => [name, fill(template, values)])), trellis }
}

/**
 * Returns the URL of a selected node's API. `origin` has the host and the port at which the node is reached, and they
 * are filled into the template `api.url`. Without a template, the URL is `origin` itself.
 */
function selectedUrl({ spec }: Testnet, name: string, origin: string): string {
  const group = spec.groups.find(({ nodes }) => nodes?.some(node => node.name === name))
  const { client, nodes = [] } = required(group, 'the group of node', name)
  const index = nodes.findIndex(node => node.name === name)
  return fill(apiSettingsOf(client?.exec?.api).url ?? origin, listedNodeValues({ name, url: origin }, index))
}

/**
 * Returns the id and the funded accounts of the chain. `reported` has the parameters from a node's status, and is empty
 * while no node answers.
 */
export async function chainAccess(testnet: Testnet, reported: ChainParameters): Promise<ChainAccess> {
  const { name } = testnet.metadata
  const client = groupClient(testnet, { group: required(testnet.spec.groups[0], 'the first group').name })
  // Trellis did not choose the id of an attached chain.
  const chosenId = hasListedNodes(testnet.spec) ? '' : (client?.chainId ?? chainIdOf(testnet))
  const { chainId = chosenId, ...parameters } = reported
  const listed = listedAccounts(testnet.spec.groups.map(group => group.client?.exec))
  const accounts = client ? (listed ?? (await client.accounts?.(reported)) ?? []) : ownAccounts(testnet)
  return { testnet: name, chainId, parameters, accounts }
}

/**
 * Returns the keys and passwords among the variables of `trellis env`, with those in the outputs of the given `nodes`.
 */
export const commandSecrets = (
  testnet: Testnet,
  { accounts, nodes = [] }: ChainAccess & Partial<ServedChain>,
): string[] => [
  apiPassword(seedOf(testnet)),
  ...accounts.flatMap(({ privateKey, mnemonic }) => [privateKey, ...(mnemonic ? [mnemonic] : [])]),
  ...secretsOfData(nodes.map(({ outputs }) => outputs)),
]

const ownAccounts = (testnet: Testnet): ApplicationAccount[] =>
  Array.from({ length: APPLICATION_ACCOUNTS }, (_, index) => {
    const { publicKey, seed } = derive(seedOf(testnet), `canary/${FUNDED_RUN_ACCOUNTS - APPLICATION_ACCOUNTS + index}`)
    return { address: publicKey, privateKey: seed }
  })
