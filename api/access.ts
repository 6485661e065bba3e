// What an application needs to use a testnet: the URLs of its nodes, and accounts with funds
// (docs/guides/applications.md).

import type { FamilyAccount } from '../clients/families/specs.ts'
/** The test tools of many chains use this mnemonic. */
export const DEVELOPER_MNEMONIC = 'test test test test test test test test test test test junk'

/** An account that has funds from the start, and from which Trellis itself spends only for IBC transfers. */
export interface ApplicationAccount extends FamilyAccount {
  readonly address: string
  /** The key as the chain's own tools import it: hex, or WIF for Bitcoin. */
  readonly privateKey: string
  /** If the key derives from a mnemonic, these are its words and the path of the key. */
  readonly mnemonic?: string
  readonly hdPath?: string
  /** If the chain has coins instead of balances, this is the account's coin, as `TXID:INDEX`. */
  readonly outpoint?: string
}

/** URLs by name. The usual names are `rpc`, `websocket`, `grpc`, `rest` and `metrics`. */
export type Endpoints = Readonly<Record<string, string>>

/** What only a running client knows of its chain, such as `chainId`, `denom` or `prefix`. */
export type ChainParameters = Readonly<Record<string, string>>

/** What is the same at all nodes of a testnet. */
export interface ChainAccess {
  readonly testnet: string
  /** The id is empty when it is unknown. */
  readonly chainId: string
  /** Further facts of the chain, such as its denomination. */
  readonly parameters: ChainParameters
  readonly accounts: readonly ApplicationAccount[]
}

/**
 * Returns the values as environment variables. With the prefix `validator-0 `, the field `hdPath`
 * becomes TRELLIS_VALIDATOR_0_HD_PATH.
 */
export const toVariables = (prefix: string, values: object, suffix = ''): Record<string, string> =>
  Object.fromEntries(
    Object.entries(values).map(([name, value]) => [toVariableName(prefix + name + suffix), String(value)]),
  )

const toVariableName = (words: string): string =>
  `TRELLIS_${words.replace(/(?<=[a-z])(?=[A-Z])|[^A-Za-z0-9]/g, '_').toUpperCase()}`

/** A node or a service, with the URLs that it serves. Only a service has `outputs`. */
export interface ServedBy {
  readonly name: string
  readonly endpoints: Endpoints
  readonly parameters?: ChainParameters | undefined
  readonly outputs?: ChainParameters | undefined
}

/** A chain with its nodes and services. */
export interface ServedChain extends ChainAccess {
  readonly nodes: readonly ServedBy[]
}

/** Returns the URLs of single nodes, such as TRELLIS_VALIDATOR_0_RPC_URL, and the outputs of services. */
export const nodeVariables = (nodes: readonly ServedBy[]): Record<string, string> =>
  Object.assign(
    {},
    ...nodes.map(({ name, outputs = {} }) => toVariables(`${name} `, outputs)),
    ...nodes.map(({ name, endpoints }) => toVariables(`${name} `, endpoints, ' url')),
  )

/** Returns the environment of an application that uses these endpoints. */
export const accessVariables = (chain: ChainAccess, endpoints: Endpoints): Record<string, string> => ({
  ...toVariables('', { testnet: chain.testnet }),
  // With a prefix, so that a client cannot set a variable that Trellis reads, such as TRELLIS_HOME.
  ...toVariables('chain ', { ...(chain.chainId && { id: chain.chainId }), ...chain.parameters }),
  ...toVariables('', endpoints, ' url'),
  ...Object.assign({}, ...chain.accounts.map((account, index) => toVariables(`account ${index} `, account))),
})

/** Returns the parameters of the chain at this node. Some differ between nodes, such as their folders. */
export function parametersAt(access: ServedChain, node: ServedBy): ChainAccess['parameters'] {
  const { chainId: _, ...parameters } = node.parameters ?? access.parameters
  return parameters
}

/** Returns the variables of `trellis env`. Those without a node's name, such as TRELLIS_RPC_URL, lead to `node`. */
export const environmentAt = (access: ServedChain, node: ServedBy): Record<string, string> => ({
  ...toVariables('', { testnet: access.testnet, node: node.name }),
  ...accessVariables({ ...access, parameters: parametersAt(access, node) }, node.endpoints),
  ...nodeVariables(access.nodes),
})
