import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js'
import { type ApplicationAccount, DEVELOPER_MNEMONIC } from '../../../api/access.ts'
import type { ClientNode } from '../../presets/client.ts'
import { LATER_FORKS } from '../spec.ts'
import { COUNTER_CODE, deriveEthereumAccounts, ethereumAddress, ethereumKeyPath } from './accounts.ts'
import { systemContracts } from './contracts.ts'
import { developerKeys } from './keys.ts'

export const CHAIN_ID = 7_777
/** The limit is that of mainnet. */
export const BLOCK_GAS_LIMIT = 60_000_000
/** 10,000 ether, as in Anvil and Hardhat. */
const BALANCE_WEI = 10n ** 22n
const ADDRESS_BYTES = 20

/** All forks of mainnet are active from the first block on, unless the calendar puts them off. Later ones need other engine calls. */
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
  // It changes nothing, but geth v1.17.4 refuses a genesis without it.
  osaka: { target: 6, max: 9, baseFeeUpdateFraction: 5_007_716 },
  bpo1: { target: 10, max: 15, baseFeeUpdateFraction: 8_346_193 },
  bpo2: { target: 14, max: 21, baseFeeUpdateFraction: 11_684_671 },
}

const keyBytes = (key: string): Uint8Array => hexToBytes(key.replace(/^0x/, ''))

export const developerAccounts = (): ApplicationAccount[] =>
  developerKeys.map((privateKey, index) => ({
    address: ethereumAddress(keyBytes(privateKey)),
    privateKey,
    mnemonic: DEVELOPER_MNEMONIC,
    hdPath: ethereumKeyPath(index),
  }))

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

export const quantity = (value: number | bigint): string => `0x${value.toString(16)}`

/** A validator's address: blocks name it as the recipient of their fees. */
export const feeRecipient = (publicKey: string): string =>
  `0x${bytesToHex(sha256(hexToBytes(publicKey)).subarray(0, ADDRESS_BYTES))}`
