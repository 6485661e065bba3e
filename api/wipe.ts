// The requests to a node to delete its chain or its addresses, on all platforms.

/**
 * A node with this file in its data directory deletes its chain at the next start. Keys and configuration are stored elsewhere
 * and stay.
 */
export const WIPE_FILE = 'wipe'

/** With this one it forgets the addresses of its peers. Its data are from another testnet, which may still run with the same keys. */
export const MOVED_FILE = '.moved'
