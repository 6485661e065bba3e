// The endpoints, chain id and funded accounts of a testnet: for people, and as variables for a shell.
import type { Endpoints } from '../../api/access.ts'
import { defaultNode, type TestnetAccess } from '../../sdk/model/access.ts'
import { shellLine } from '../../sdk/shell-line.ts'

/** A few lines with one node and one account. `envCommand`: the command that prints all of them, as it is shown. */
export function accessLines(access: TestnetAccess, envCommand: string): string[] {
  const { chainId, parameters, accounts } = access
  const node = defaultNode(access)
  const [account] = accounts
  const rows = Object.entries({
    'chain id': chainId,
    ...parameters,
    ...node?.endpoints,
    ...(account && { 'funded account': account.address, 'its private key': account.privateKey }),
  })
  const width = Math.max(...rows.map(([label]) => label.length))
  return [
    `applications use ${node?.name ?? 'it'} like this; ${envCommand} prints all nodes${account ? ' and accounts' : ''}`,
    // Text from nodes must not move the cursor.
    ...rows.map(([label, value]) => `  ${label.padEnd(width)}  ${value}`.replace(/\p{Control}+/gu, ' ')),
  ]
}

/** `validator-0` is VALIDATOR_0, and `hdPath` is HD_PATH. */
const variableName = (words: string): string =>
  `TRELLIS_${words.replace(/(?<=[a-z])(?=[A-Z])|[^A-Za-z0-9]/g, '_').toUpperCase()}`

/** Lines for a POSIX shell. `node` gives the endpoints that have no node in their names. */
export function exportLines(access: TestnetAccess, node: TestnetAccess['nodes'][number]): string[] {
  const prefixed = (prefix: string, values: object) =>
    Object.entries(values).map(([name, value]) => [`${prefix}${name}`, String(value)] as const)
  const urls = (prefix: string, endpoints: Endpoints) =>
    prefixed(prefix, endpoints).map(([name, url]) => [`${name} url`, url] as const)
  const variables = [
    ...prefixed('', { testnet: access.testnet, node: node.name }),
    // With a prefix, so that a client cannot set a variable that Trellis reads, such as TRELLIS_HOME.
    ...prefixed('chain ', { id: access.chainId, ...access.parameters }),
    ...urls('', node.endpoints),
    ...access.accounts.flatMap((account, index) => prefixed(`account ${index} `, account)),
    ...access.nodes.flatMap(({ name, endpoints }) => urls(`${name} `, endpoints)),
  ]
  return variables.map(([name, value]) => `export ${variableName(name)}=${shellLine(value)}`)
}
