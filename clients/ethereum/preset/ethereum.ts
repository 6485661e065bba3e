// Builds the genesis of an Ethereum execution chain, with the accounts that it funds. Pure.
import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js'
import { type ApplicationAccount, DEVELOPER_MNEMONIC } from '../../../api/access.ts'
import type { ClientNode } from '../../presets/client.ts'
import { LATER_FORKS } from '../spec.ts'
import { COUNTER_CODE, deriveEthereumAccounts, ethereumAddress, ethereumKeyPath } from './accounts.ts'
import { systemContracts } from './contracts.ts'
import { developerKeys } from './keys.ts'

export const CHAIN_ID = 7_777
/** The gas limit is that of mainnet. */
export const BLOCK_GAS_LIMIT = 60_000_000
/** Each account gets 10,000 ether, as in Anvil and Hardhat. */
const BALANCE_WEI = 10n ** 22n
const ADDRESS_BYTES = 20

/**
 * All forks of mainnet are active from the first block on, unless the calendar puts them off. Later forks would need
 * other engine calls.
 */
const blockForks = [
  'homestead',
  'eip150',
  'eip155',
  'eip158',
  'eip170',
  'byzantium',
  'constantinople',
  'petersburg',
  'istanbul',
  'muirGlacier',
  'berlin',
  'london',
  'arrowGlacier',
  'grayGlacier',
  'mergeNetsplit',
]
const timeForks = ['shanghai', 'cancun', ...LATER_FORKS]
const blobSchedule = {
  cancun: { target: 3, max: 6, baseFeeUpdateFraction: 3_338_477 },
  prague: { target: 6, max: 9, baseFeeUpdateFraction: 5_007_716 },
  // This entry changes nothing, but geth v1.17.4 refuses a genesis without it.
  osaka: { target: 6, max: 9, baseFeeUpdateFraction: 5_007_716 },
  bpo1: { target: 10, max: 15, baseFeeUpdateFraction: 8_346_193 },
  bpo2: { target: 14, max: 21, baseFeeUpdateFraction: 11_684_671 },
}

const keyBytes = (key: string): Uint8Array => hexToBytes(key.replace(/^0x/, ''))

/** Returns the accounts of Hardhat, which the genesis funds for applications. */
export const developerAccounts = (): ApplicationAccount[] =>
  developerKeys.map((privateKey, index) => ({
    address: ethereumAddress(keyBytes(privateKey)),
    privateKey,
    mnemonic: DEVELOPER_MNEMONIC,
    hdPath: ethereumKeyPath(index),
  }))

/**
 * Returns the content of geth's genesis.json. It funds the applications and the workload, and already has the
 * workload's contract.
 */
export function ethereumGenesis(chain: ClientNode['chain']) {
  const { senders, contract } = deriveEthereumAccounts()
  const funded = [...developerAccounts(), ...senders, ...deriveEthereumAccounts('', chain.loadKeys).senders]
  const contracts = { ...systemContracts, [contract]: COUNTER_CODE }
  return {
    config: {
      chainId: CHAIN_ID,
      ...Object.fromEntries(blockForks.map(name => [`${name}Block`, 0])),
      terminalTotalDifficulty: 0,
      ...Object.fromEntries(timeForks.map(name => [`${name}Time`, 0])),
      blobSchedule,
    },
    difficulty: '0x0',
    gasLimit: quantity(BLOCK_GAS_LIMIT),
    timestamp: quantity(Math.floor(chain.genesisTime / 1_000)),
    alloc: Object.fromEntries([
      ...Object.entries(contracts).map(([address, code]) => [address, { balance: '0x0', nonce: '0x1', code }]),
      ...funded.map(({ address }) => [address, { balance: quantity(BALANCE_WEI) }]),
    ]),
  }
}

/** Writes a number in hex, as Ethereum's JSON-RPC does. */
export const quantity = (value: number | bigint): string => `0x${value.toString(16)}`

/** Returns a validator's address, which its blocks name as the recipient of their fees. */
export const feeRecipient = (publicKey: string): string =>
  `0x${bytesToHex(sha256(hexToBytes(publicKey)).subarray(0, ADDRESS_BYTES))}`
