// The interface to a client's connections with its peers. They are either direct, in the namespaces of a testnet
// (direct.ts), or go through relays (relays.ts).
import type { ClientPeer } from '../../observer/chain-api.ts'

/** Returns the `dialFailure` for a client that ignores the address that it was given. */
export const notListening = ({ host, p2p }: { readonly host: string; readonly p2p: number }): string =>
  `its client does not listen for peers on ${host}:${p2p}; make it listen at {host}:{port.p2p}`

export interface ClientConnections {
  /**
   * Opens the sidecar's own ports, if it needs any.
   * @throws the system's error if a port cannot be opened
   */
  start(): Promise<void>
  /** Lets the peers reach the client; until then they wait. */
  open(): void
  /** This is true if there is no way to make the peers wait. */
  readonly cannotHold?: boolean
  /** Whether the client and a peer have begun to talk, so that one of them waits for `open`. */
  readonly hasTraffic: boolean
  /** Returns the identity of the peer at an address that the client reports, as `host:port` or a multiaddress. */
  peerAt(address: string): string | undefined
  /** There is one connection for each peer. This is undefined if they cannot be seen from outside of the client. */
  readonly connections: readonly ClientPeer[] | undefined
  /** Why the client has no connections, as far as that is known. */
  readonly dialFailure: string | undefined
  stop(): Promise<void>
}
