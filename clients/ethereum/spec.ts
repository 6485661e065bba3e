// What a Testnet can say of Ethereum's clients, and what follows from it.

import type { ApiSpec, ExecutionSpec, WithPromises } from '../spec/types.ts'
/** In a snap sync, geth downloads the state so many blocks below its target (eth/downloader, `fsMinFullBlocks`). */
export const GETH_PIVOT_BLOCKS = 64

export const gethExecution: ExecutionSpec = {
  oldest: { version: 'v1.17.1', why: 'this release lacks `testing_buildBlockV1`, with which Trellis builds blocks' },
  // At about this height, a block above `GETH_PIVOT_BLOCKS` is final.
  firstSnapshotHeight: 80,
  // A final block is up to three intervals old, and geth asks for an older state still. Its peers keep 128.
  maxCheckpointInterval: 16,
}

export const ethereumApiSpec = {
  promises: {
    blocks: 'unknown',
    finality: 'reported',
    survivesCrash: 'unknown',
    blockTimes: 'other',
    losesTransactionsOn: ['restart', 'full-mempool'],
  },
  blockRequest: { rpc: 'eth_getBlockByHash', params: ['$hash', false] },
  statusRequest: { rpc: 'eth_syncing', params: [] },
  readsKeyFile: true,
  validatorChanges: { join: 'all', leave: 'all' },
  paysFromAccounts: true,
  payers: ({ addresses }) =>
    addresses.length > 0
      ? `${addresses.length > 1 ? 'the richest of ' : ''}${addresses.join(', ')}`
      : 'the richest account that the client has unlocked, or that a setup hands over',
} as const satisfies WithPromises<ApiSpec>

/** The API of consensus clients. It does not say from which block a client continues after a restart. */
export const beaconApiSpec = {
  promises: { blocks: 'duties', finality: 'checkpoints', survivesCrash: 'unknown', prunes: true },
  blockRequest: { get: '/eth/v2/beacon/blocks/0x{hash}' },
  statusRequest: { get: '/eth/v1/node/syncing' },
  isReadOnly: true,
  hasEpochs: true,
} as const satisfies WithPromises<ApiSpec>

export const gethPorts = { p2p: 30_303, api: 8_545, websocket: 8_546, engine: 8_551, metrics: 6_060 }
