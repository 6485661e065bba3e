// The addresses of a testnet's nodes inside a cluster, known before its pods exist.

import type { NodeAddress } from '../../local/record.ts'
import { nodeHost, ports } from '../../operator/build/names.ts'
import type { ExpandedTestnet } from '../../testnet/spec.ts'

export const podAddresses = ({ name, nodes }: ExpandedTestnet, namespace: string): ReadonlyMap<string, NodeAddress> =>
  new Map(nodes.map(node => [node.name, { host: nodeHost(name, node.name, namespace), ...ports }]))
