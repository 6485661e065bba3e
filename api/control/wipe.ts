// The marker files that tell a node to delete its chain (a *wipe*) or its peers' addresses at its next start. This file
// also has the limits with which a built-in validator waits for its peers after a wipe.
import type { Genesis, NodeConfig } from '../configs/node-config.ts'

/**
 * A node with this file in its data directory deletes its chain at the next start. Keys and configuration are stored
 * elsewhere and stay.
 */
export const WIPE_FILE = 'wipe'

/**
 * A node with this file forgets the addresses of its peers. Its data are from another testnet, which may still run with
 * the same keys.
 */
export const MOVED_FILE = '.moved'

/**
 * A wiped validator stops waiting for its peers once its head is this old. A missing peer may have the only copy of the
 * chain, but it may also never return.
 */
export const MISSING_PEERS_MS = 300_000

/** Returns the number of peers below which a validator assumes that it is cut off. */
export function expectedPeers(
  network: Pick<NodeConfig['network'], 'limits'> & Readonly<Record<'static' | 'bootstrap', readonly unknown[]>>,
  { validators }: Pick<Genesis, 'validators'>,
): number {
  if (network.static.length > 0) return network.static.length
  return Math.min(network.limits.outbound, Math.max(validators.length - 1, Math.min(network.bootstrap.length, 1)))
}

/** This file exists in a client's folder once the commands that prepare it have run, and a wipe deletes it. */
export const PREPARED_FILE = '.prepared'
