// The schema of a Testnet refuses more than this, and the chain's encoding has room for no more.

/** Accounts in genesis, the testnet's own included. */
export const MAX_GENESIS_ACCOUNTS = 65_536
export const MAX_VALIDATORS = 4_096
