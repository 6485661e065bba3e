// Chooses the wallet of each node for a run, in every world.
import type { Wallet } from '../api/wallet.ts'
import type { NodeEndpoint } from '../chaos/target/node-client.ts'
import { remoteWallet } from '../chaos/target/remote-wallet.ts'
import type { ExpandedTestnet } from './spec.ts'

/** Returns `ChaosTarget.wallet`. A service has no wallet. */
export function walletsOf(
  expanded: ExpandedTestnet,
  endpoints: readonly NodeEndpoint[],
): (node: string) => Wallet | undefined {
  const nodes = new Map(expanded.nodes.map(node => [node.name, node]))
  const wallets = new Map<string, Wallet>()
  for (const endpoint of endpoints)
    if (nodes.get(endpoint.name)?.client) wallets.set(endpoint.name, remoteWallet(endpoint))
  return node => wallets.get(node)
}
