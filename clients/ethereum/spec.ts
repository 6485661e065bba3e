// Declares what a Testnet can say about Ethereum's clients, and what their chains promise.

import { fieldAt, type PeriodSpec } from '../spec/periods.ts'
import type { ApiSpec, ExecutionSpec, WithPromises } from '../spec/types.ts'
/** In a snap sync, geth downloads the state this many blocks below its target (eth/downloader, `fsMinFullBlocks`). */
export const GETH_PIVOT_BLOCKS = 64

/**
 * These are the forks of mainnet after Cancun, which is the first fork whose blocks Trellis' node can exchange with
 * geth.
 */
export const LATER_FORKS = ['prague', 'osaka', 'bpo1', 'bpo2'] as const

/**
 * Returns a fork that a calendar can postpone, together with all later forks. geth knows forks only by time. So a fork
 * at height H gets the time of the genesis plus H seconds, and the node dates the blocks below it one second apart (ADR
 * 21).
 */
const fork = (name: (typeof LATER_FORKS)[number], short?: number): PeriodSpec => ({
  field: 'at',
  ...(short && { short }),
  setting: {
    name: `${name}Time`,
    file: 'genesis.json',
    units: ['blocks', 'ms'],
    read({ client }) {
      const seconds = fieldAt(client, ['files', 'genesis.json', 'config', `${name}Time`])
      if (seconds === undefined) return undefined
      return (Number(seconds) > 0 && new Date(Number(seconds) * 1_000).toJSON()) || 0
    },
    write(amount, unit, genesisTime) {
      const seconds = unit === 'ms' ? Math.ceil(amount / 1_000) : Math.floor(genesisTime / 1_000) + amount
      const forks = LATER_FORKS.slice(LATER_FORKS.indexOf(name))
      return { file: { config: Object.fromEntries(forks.map(each => [`${each}Time`, seconds])) } }
    },
  },
})

export const gethExecution: ExecutionSpec = {
  hasGenerator: true,
  oldest: { version: 'v1.17.1', why: 'this release lacks `testing_buildBlockV1`, with which Trellis builds blocks' },
  // At about this height, a block above `GETH_PIVOT_BLOCKS` is final.
  firstSnapshotHeight: 80,
  // A snap sync downloads the state 64 blocks below a final block, which is up to three intervals old. Peers keep only
  // 128 states, and 64 + 3 * 16 stays within that.
  maxCheckpointInterval: 16,
  // The faults of a run begin at about height 30, so the short heights 48 and 64 put these forks after their start.
  periods: { prague: fork('prague', 48), osaka: fork('osaka', 64), bpo1: fork('bpo1'), bpo2: fork('bpo2') },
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
  readsRootFromHeader: true,
  validatorChanges: { join: 'all', leave: 'all' },
  paysFromAccounts: true,
  hasGenerator: true,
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
