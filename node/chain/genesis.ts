// Derives the first block, its state and its hash from the genesis configuration. The block's body root is the root of
// the whole configuration, so two testnets that differ in any field have different hashes and never mix.
import type { Genesis } from '../../api/configs/node-config.ts'
import { MAX_UINT } from './bounds.ts'
import { GenesisError } from './genesis-error.ts'
import { fromHex } from './hex.ts'
import { blockRoot } from './roots.ts'
import { genesisType, variantGenesisType } from './ssz.ts'
import { emptyState, getAccount, type State, setAccount, stateRoot } from './state/accounts.ts'
import { recordOf } from './tree.ts'
import type { Address, BlockRecord, Header } from './types.ts'

export interface GenesisBlock {
  readonly record: BlockRecord
  readonly state: State
  /** The genesis hash as bytes, which is part of everything that is signed. */
  readonly root: Uint8Array
  readonly weights: ReadonlyMap<Address, number>
  readonly totalWeight: number
}

/** Returns the difficulty, in weight·ms, at which all validators together make one block per interval. */
const genesisDifficulty = (totalWeight: number, blockIntervalMs: number): number =>
  Math.min(totalWeight * blockIntervalMs, MAX_UINT)

/**
 * This is a part of the genesis hash, so nodes with other rules for valid blocks refuse each other immediately. Stored
 * chains have that hash too, so never raise it: new rules need a field of the genesis that old chains lack (ADR 9).
 */
const RULES_VERSION = 2

function configurationRoot(genesis: Genesis): Uint8Array {
  const configuration = {
    rules: RULES_VERSION,
    chainId: new TextEncoder().encode(genesis.chainId),
    time: genesis.time,
    blockIntervalMs: genesis.blockIntervalMs,
    checkpointInterval: genesis.checkpointInterval,
    quorum: genesis.quorum,
    maxBlockBytes: genesis.maxBlockBytes,
    validators: genesis.validators.map(({ publicKey, weight }) => ({ publicKey: fromHex(publicKey), weight })),
    accounts: genesis.accounts.map(({ address, balance }) => ({ address: fromHex(address), balance })),
  }
  const variant = genesis.execution ? 'execution' : genesis.consensus
  if (variant === undefined) return genesisType.hashTreeRoot(configuration)
  return variantGenesisType.hashTreeRoot({ variant: new TextEncoder().encode(variant), configuration })
}

/** Builds the genesis block. @throws GenesisError for contradictions that the schema cannot see field by field. */
export function genesisBlock(genesis: Genesis): GenesisBlock {
  const { numerator, denominator } = genesis.quorum
  if (numerator > denominator)
    throw new GenesisError(`quorum: ${numerator}/${denominator} is more than the whole weight`)
  const weights = new Map(genesis.validators.map(({ publicKey, weight }) => [publicKey, weight]))
  if (weights.size !== genesis.validators.length) throw new GenesisError('validators: a public key is listed twice')
  const totalWeight = genesis.validators.reduce((sum, { weight }) => sum + weight, 0)

  let state: State = emptyState
  let supply = 0
  for (const { address, balance } of genesis.accounts) {
    const bytes = fromHex(address)
    if (getAccount(state, bytes).balance > 0) throw new GenesisError(`accounts: ${address} is listed twice`)
    state = setAccount(state, bytes, { balance, nonce: 0 })
    supply += balance
  }
  if (supply > MAX_UINT) throw new GenesisError('accounts: the balances sum to more than 2^53-1')

  const header: Header = {
    parents: [],
    height: 0,
    timestamp: genesis.time,
    producer: new Uint8Array(32),
    difficulty: genesisDifficulty(totalWeight, genesis.blockIntervalMs),
    ticket: new Uint8Array(64),
    stateRoot: stateRoot(state),
    bodyRoot: configurationRoot(genesis),
  }
  const record = recordOf({ message: header, signature: new Uint8Array(64) }, 0n)
  const root = blockRoot(header)
  return { record, state, root, weights, totalWeight }
}
