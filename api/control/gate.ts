// How the sidecar in a pod controls the kernel's gate, which keeps the packets of peers from a starting client
// (runtime/network/nftables/gate.ts). It sends datagrams to loopback, so it needs no privileges. The gate drops them,
// and the error shows the sidecar that it exists.

export const GATE = {
  host: '127.0.0.1',
  port: 17_400,
  /** The content of a datagram that closes the gate, and of one that opens it. */
  close: 'x',
  open: '',
  /** The gate opens by itself this long after the last datagram that closed it. */
  closedForMs: 5_000,
} as const
