// The addresses of a testnet's nodes inside a cluster, known before its pods exist.

import type { NodeAddress } from '../../local/record.ts'
import { nodeHost, ports } from '../../operator/build/names.ts'
import { processesIn } from '../../testnet/services.ts'
import type { ExpandedTestnet } from '../../testnet/spec.ts'

export const podAddresses = (testnet: ExpandedTestnet, namespace: string): ReadonlyMap<string, NodeAddress> =>
  new Map(
    processesIn(testnet).map(node => [node.name, { host: nodeHost(testnet.name, node.name, namespace), ...ports }]),
  )
