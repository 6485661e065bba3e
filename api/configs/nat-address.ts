// A node behind NAT marks the address that it announces, so that peers ask a relay before they dial it (docs/how-it-works/built-in-node.md).

/** To other libp2p clients this is a circuit without a relay's id, which they cannot dial either. */
const MARK = '/p2p-circuit'

/** `address` has no peer id, as in `/ip4/10.0.0.1/tcp/4001`. */
export const withNatMark = (address: string): string => `${address}${MARK}`

/** The address to dial once a hole is open. Others are returned unchanged. */
export const withoutNatMark = (address: string): string => address.replace(MARK, '')

/** One marked address is enough: a DHT also passes on the address at which a punched connection was made. */
export const isBehindNat = ({ addresses }: { readonly addresses: readonly string[] }): boolean =>
  addresses.some(address => address.includes(MARK))
