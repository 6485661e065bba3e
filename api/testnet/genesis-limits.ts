// The schema of a Testnet refuses more than this, and the chain's encoding has room for no more.

/** The most accounts in a genesis, including those that Trellis funds for itself. */
export const MAX_GENESIS_ACCOUNTS = 65_536
export const MAX_VALIDATORS = 4_096
