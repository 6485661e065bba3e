// The *gate* is a set of nftables rules that keeps the packets of peers from a client while it starts
// (runtime/network/nftables/gate.ts). The sidecar in a pod closes and opens the gate by sending UDP datagrams to
// loopback, so it needs no privileges. The gate drops these datagrams, and the resulting send error shows the sidecar
// that a gate is installed.

export const GATE = {
  host: '127.0.0.1',
  port: 17_400,
  /** The content of a datagram that closes the gate, and of one that opens it. */
  close: 'x',
  open: '',
  /** The gate opens by itself this long after the last datagram that closed it. */
  closedForMs: 5_000,
} as const
