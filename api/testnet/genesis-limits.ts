// The limits of a genesis. The checks of a Testnet enforce them, and the built-in chain's encoding has room for no
// more.

/** The most accounts in a genesis, including those that Trellis funds for itself. */
export const MAX_GENESIS_ACCOUNTS = 65_536
export const MAX_VALIDATORS = 4_096
