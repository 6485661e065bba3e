/**
 * CPU time of a simulated node's work in milliseconds, rounded from profiles of real nodes. The table is fixed, because
 * measured times would differ from run to run.
 */
export const costMs = {
  /** Verifying one signature, and decoding, hashing and executing what it signs. */
  signature: 0.1,
  /** One write to a connection, or one read. */
  message: 0.1,
  /** Encrypting or decrypting one KiB, and copying and hashing it. */
  kibibyte: 0.01,
  /** All handshakes of a new connection, at each end. */
  connection: 10,
} as const

export const messageCostMs = (bytes: number): number => costMs.message + (costMs.kibibyte * bytes) / 1_024

/**
 * The time of a packet from one host to another. Nodes add the delays of the testnet's links themselves, as in
 * real runs.
 */
export const WIRE_MS = 1
