// The limits of the chain: the sizes of messages, and what the node keeps in memory.
import { MAX_VALIDATORS } from '../../api/testnet/genesis-limits.ts'

/** Largest integer a uint64 field may carry: beyond it a JavaScript number is no longer exact. */
export const MAX_UINT = Number.MAX_SAFE_INTEGER

export const MAX_PARENTS = 16
/** The most blocks that one block merges, including the ancestors of its merged parents. */
export const MAX_MERGE_SET = 64
export const MAX_PAYLOAD_BYTES = 65_536
/** An empty transaction takes 164 bytes of a body, so 4 MiB (the largest Genesis.maxBlockBytes) hold 25,575. */
export const MAX_TRANSACTIONS_PER_BLOCK = 32_768
export const MAX_BODY_BYTES = 4_194_304
export const MAX_CHAIN_ID_BYTES = 252
/** The most headers in one answer of the `headers` method. */
export const MAX_HEADERS = 2_048

/** A signed header has a fixed part of 256 bytes, and 32 bytes for each parent. */
export const MAX_HEADER_BYTES = 256 + 32 * MAX_PARENTS
export const MAX_HEADERS_BYTES = MAX_HEADERS * (MAX_HEADER_BYTES + 4)
export const MAX_BLOCK_BYTES = 8 + MAX_HEADER_BYTES + MAX_BODY_BYTES
/** The size of a signed transaction without a payload. */
export const MIN_TRANSACTION_BYTES = 160
export const MAX_TRANSACTION_BYTES = MIN_TRANSACTION_BYTES + MAX_PAYLOAD_BYTES
export const VOTE_BYTES = 176
export const MAX_CERTIFICATE_BYTES = 84 + 96 * MAX_VALIDATORS

/** A header that is further ahead of our clock has to wait. The clock error of hosts with NTP is far below this. */
export const MAX_CLOCK_DRIFT_MS = 2_000

/** The limits of what a `Chain` keeps in memory. Tests can lower each of them. */
export interface ChainBounds {
  /** The most block records on all branches. Beyond it, the side branch with the least work loses its tip. */
  readonly maxRecords: number
  /** Records are kept for this many heights below the finalized checkpoint, for peers that are behind. */
  readonly maxFinalizedRecords: number
  /** The state is kept for every block that is this close to the head. */
  readonly recentStates: number
  /**
   * Below `recentStates`, every n-th main-chain state since finality is kept; n doubles while there are more than 64.
   */
  readonly stateSpacing: number
  /** The most states in memory. States share structure, so each costs only what its block changed. */
  readonly maxStates: number
  /** Encoded bytes of the latest bodies, which a DAG keeps for the blocks that merge them. */
  readonly maxBodyBytes: number
}

export const defaultChainBounds: ChainBounds = {
  maxRecords: 65_536,
  maxFinalizedRecords: 1_024,
  recentStates: 128,
  stateSpacing: 32,
  maxStates: 512,
  maxBodyBytes: 33_554_432,
}

/** The most votes that are remembered of one validator. Those with the highest targets stay. */
export const MAX_VOTES_PER_VALIDATOR = 64
/** The most hashes in a locator. Their gaps grow exponentially, so 64 are enough for a chain of any length. */
export const MAX_LOCATOR = 64
