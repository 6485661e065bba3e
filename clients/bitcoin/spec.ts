// Declares what a Testnet can say about Bitcoin's clients, and what their chains promise.

import type { ApiSpec, ProtocolSpec, WithPromises } from '../spec/types.ts'
export const bitcoinProtocol = {
  promises: { blocks: 'lottery', finality: 'none', offersTransactionsOnce: true },
  whyNoTwins: 'Bitcoin miners sign nothing',
  // A header has whole seconds, and its time must be above the median of the last eleven blocks. Blocks that are much
  // faster than this would push the times ahead of the clock.
  blockInterval: { leastMs: 200, why: 'the times in block headers allow' },
  // These are the periods of btcd's simnet.
  periods: {
    halving: { field: 'every', usual: () => 210_000 },
    'coinbase-maturity': { field: 'lasts', usual: () => 100 },
  },
} as const satisfies WithPromises<ProtocolSpec>

/** Messages name this payer on a chain where Trellis has no coins of its own. */
export const NODE_WALLETS = 'the wallet of each node'

/** Describes the API of Bitcoin Core and its forks. spec/types.ts explains the fields. */
export const bitcoinApiSpec = {
  // After a reorg, Bitcoin Core takes back at most 25 transactions that build on each other. btcd takes all.
  promises: { ...bitcoinProtocol.promises, losesTransactionsOn: ['restart', 'full-mempool', 'reorg'] },
  fields: ['startingBlocks'],
  hasGenerator: true,
  payers: ({ startingBlocks }) => !startingBlocks && NODE_WALLETS,
  blockRequest: { rpc: 'getblock', params: ['$hash'] },
  statusRequest: { rpc: 'getblockchaininfo', params: [] },
  weakens: isMarked => ({ survivesCrash: 'unknown', ...(!isMarked && { blockTimes: 'other' }) }),
} as const satisfies WithPromises<ApiSpec>

export const btcdApiSpec: ApiSpec = { seedsChain: true, hasGenerator: true }

export const btcdPorts = { p2p: 18_555, api: 18_556 }
