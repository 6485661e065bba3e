// Chooses the *wallet* of each node, through which a run sends transactions to the node and reads from it. The wallet
// of a client runs in its sidecar, and that of a built-in node runs in this process.

import { isTwin } from '../../api/testnet/roles.ts'
import { APPLICATION_ACCOUNTS } from '../../api/testnet/testnet.ts'
import type { Wallet } from '../../api/workload/wallet.ts'
import { NodeClient, type NodeEndpoint } from '../../chaos/target/node-client.ts'
import { remoteWallet } from '../../chaos/target/remote-wallet.ts'
import { signingKey } from '../../foundation/secrets/ed25519.ts'
import { genesisBlock } from '../../node/chain/genesis.ts'
import { toHex } from '../../node/chain/hex.ts'
import { encodeTransaction } from '../../node/chain/ssz.ts'
import { BuiltInWallet, type WalletNode } from '../../node/chain/wallet.ts'
import type { ExpandedTestnet } from '../spec.ts'

/** Returns `ChaosTarget.wallet`. Services, twins and attackers have no wallet, because they owe users nothing. */
export function walletsOf(
  expanded: ExpandedTestnet,
  endpoints: readonly NodeEndpoint[],
): (node: string) => Wallet | undefined {
  const nodes = new Map(expanded.nodes.map(node => [node.name, node]))
  const wallets = new Map<string, Wallet>()
  let builtIn: ReturnType<typeof builtInWallets> | undefined
  for (const endpoint of endpoints) {
    const node = nodes.get(endpoint.name)
    if (!node || isTwin(node) || node.role === 'attacker') continue
    if (node.client) wallets.set(node.name, remoteWallet(endpoint))
    else {
      builtIn ??= builtInWallets(expanded)
      wallets.set(node.name, builtIn(overHttp(new NodeClient(endpoint), node.role === 'light')))
    }
  }
  return node => wallets.get(node)
}

/** Returns a function that makes wallets with the same keys. */
function builtInWallets({ runAccounts, genesis }: ExpandedTestnet): (node: WalletNode) => Wallet {
  const signers = runAccounts.slice(0, -APPLICATION_ACCOUNTS).map(({ seed }) => signingKey(seed))
  const { root } = genesisBlock(genesis)
  return node => new BuiltInWallet(node, signers, root)
}

/** Returns the calls that a `BuiltInWallet` makes to its node, as requests to the node's HTTP API. */
function overHttp(client: NodeClient, isLight: boolean): WalletNode {
  // The signal never aborts, because `NodeClient` gives each call a deadline of its own.
  const options = () => ({ signal: new AbortController().signal })
  return {
    isLight,
    submit: transactions => client.batch('submissions', transactions.map(encodeTransaction).map(toHex), options()),
    accounts: addresses => client.batch('accounts', addresses, options()),
    transactions: ids => client.batch('transactions', ids, options()),
    transfers: hash => client.transfers(hash, options()),
  }
}
