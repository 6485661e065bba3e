// A node behind NAT marks the address that it announces, so that peers ask a relay before they dial it
// (docs/how-it-works/built-in-node.md).

/** To other libp2p clients this is a circuit without a relay's id, which they cannot dial either. */
const MARK = '/p2p-circuit'

/** Returns the address with the mark. `address` must have no peer id, as in `/ip4/10.0.0.1/tcp/4001`. */
export const withNatMark = (address: string): string => `${address}${MARK}`

/** Returns the address to dial once a hole is open. An address without the mark is returned unchanged. */
export const withoutNatMark = (address: string): string => address.replace(MARK, '')

/**
 * Returns whether a peer is behind NAT. One marked address is enough, because a DHT also passes on the unmarked address
 * at which a punched connection was made.
 */
export const isBehindNat = ({ addresses }: { readonly addresses: readonly string[] }): boolean =>
  addresses.some(address => address.includes(MARK))
